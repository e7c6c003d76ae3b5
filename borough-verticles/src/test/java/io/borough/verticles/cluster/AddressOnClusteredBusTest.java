package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.HandlerException;
import io.borough.impl.node.AbstractNode;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.bus.OwnVertx;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An address that three nodes and a client expose, on a bus that also joins a Vert.x without Borough. */
@NodeTest
class AddressOnClusteredBusTest {
  private static final String ADDRESS = "all";
  private static final Map<String, List<String>> SEEN = new ConcurrentHashMap<>();

  @TempDir
  private static Path folder;
  private static LocalCluster cluster;
  private static OwnVertx plain;
  private static Borough client;
  private static Vertx plainVertx;

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder).onDefaultTransport().withoutFailOver().withShards(1).start(3);
    cluster.nodes().forEach(node -> await(FunctionHandler.deploy(node, AddressOnClusteredBusTest::handle)));
    cluster.nodes().forEach(node -> node.turns("turn/*", turn -> {
      seen(turn.partition()).add(turn.payload().body());
      turn.put(Buffer.buffer("last"), Buffer.buffer(turn.payload().<String>body()));
      return Future.succeededFuture(Payload.of(Integer.toString(seen(turn.partition()).size())));
    }));
    cluster.nodes().forEach(node -> await(node.expose(ADDRESS, "*")));
    client = cluster.client();
    await(client.expose(ADDRESS, "*"));
    await(client.expose("front", "turn/front")); // served from its start
    await(client.start());
    var first = await(cluster.node(0).ring()).nodes().get(0);
    plain = new OwnVertx(new BoroughOptions());
    plainVertx = await(plain.open(0, 0, List.of(first.host() + ":" + first.port())));
    cluster.awaitSettled();
  }

  @AfterAll
  static void stop() {
    if (plain != null) {
      await(plain.close());
    }
    cluster.close();
  }

  private static Future<Payload> handle(Request request) {
    String partition = request.partition().name();
    seen(partition).add(request.payload().body());
    Vertx vertx = Vertx.currentContext().owner();
    return switch (partition) {
      case "slow" -> vertx.timer(5_300).map(Payload.of("late"));
      case "many" -> vertx.timer(200).map(Payload.of(null));
      case "refuses" -> Future.failedFuture(new HandlerException(409, "TAKEN", "the seat is taken"));
      case "stream" -> Future.succeededFuture(Payload.of(null).stream("body", Channel.<Buffer>create().reader()));
      case "both" -> Future.succeededFuture(Payload.of("head").stream("rest", Channel.<Buffer>create().reader()));
      default -> Future.succeededFuture(Payload.of(request.payload().headers().getAll("tag").toString()));
    };
  }

  private static List<String> seen(String partition) {
    return SEEN.computeIfAbsent(partition, name -> Collections.synchronizedList(new ArrayList<>()));
  }

  private static EventBus busOf(Borough node) {
    return ((AbstractNode) node).messenger().context().owner().eventBus();
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().addHeader("partition", partition);
  }

  private static List<String> send(EventBus bus, String partition, int count) {
    List<String> bodies = IntStream.range(0, count).mapToObj(Integer::toString).toList();
    bodies.forEach(body -> bus.send(ADDRESS, body, to(partition)));
    return bodies;
  }

  private static void awaitCount(String partition, int count) {
    Awaitility.await().atMost(Futures.PATIENCE)
        .untilAsserted(() -> assertThat(seen(partition).size()).isEqualTo(count));
  }

  @Test
  void fiveThousandSendsArriveBesideARequestThatWaitsForItsSendTimeout() {
    await(cluster.node(0).expose("brief", "slow", new BusOptions().setTimeoutMs(5_000)));
    Future<Message<String>> slow = busOf(cluster.node(0)).request("brief", "", to("slow").setSendTimeout(60_000));
    send(busOf(cluster.node(0)), "many", 2_500);
    send(plainVertx.eventBus(), "many", 2_500); // together its servers overload the leader, and retry

    Assertions.assertAll(() -> awaitCount("many", 5_000), () -> assertThat(await(slow).body()).isEqualTo("late"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"handler/", "turn/"})
  void theSendsOfANodesOrAClientsVertxArriveInOrderAndBeforeItsNextRequest(String prefix) {
    for (Borough sender : List.of(cluster.node(0), cluster.node(1), cluster.node(2), client)) {
      String partition = prefix + sender.nodeId();
      List<String> sent = new ArrayList<>(send(busOf(sender), partition, 200));
      await(busOf(sender).request(ADDRESS, "end", to(partition).addHeader("timeoutMs", "20s")));

      sent.add("end");
      assertThat(List.copyOf(seen(partition))).isEqualTo(sent);
    }
  }

  @Test
  void aPublishTakesEffectOnce() {
    List<EventBus> buses = List.of(busOf(cluster.node(1)), busOf(client), plainVertx.eventBus());
    buses.forEach(bus -> bus.publish(ADDRESS, "news", to("turn/news")));
    for (int i = 0; i < 4; i++) { // a Vert.x without Borough takes turns, so one request follows each of its copies
      buses.forEach(bus -> await(bus.request(ADDRESS, "after", to("turn/news").addHeader("timeoutMs", "20s"))));
    }

    Awaitility.await().until(() -> Collections.frequency(List.copyOf(seen("turn/news")), "news") >= 3);
    assertThat(List.copyOf(seen("turn/news"))).filteredOn("news"::equals).hasSize(3);
  }

  @Test
  void anAddressThatOnlyAClientExposesOrdersTheSendsOfAnyVertx() {
    List<String> sent = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
    sent.forEach(body -> plainVertx.eventBus().send("front", body));

    awaitCount("turn/front", sent.size());
    assertThat(List.copyOf(seen("turn/front"))).isEqualTo(sent);
    assertThatThrownBy(() -> await(plainVertx.eventBus().request("front", 7L, to("other"))))
        .isInstanceOfSatisfying(ReplyException.class, failure -> assertThat(failure.failureCode()).isEqualTo(403));
  }

  @ParameterizedTest
  @CsvSource({"stream,[body]", "both,[rest]"})
  void aReplyWithAStreamFails(String partition, String streams) {
    try (CapturedLog log = new CapturedLog()) {
      assertThatThrownBy(() -> await(plainVertx.eventBus().request(ADDRESS, "", to(partition))))
          .hasMessageContaining("UNREADABLE_REPLY").isInstanceOfSatisfying(ReplyException.class,
              failure -> assertThat(failure.failureCode()).isEqualTo(500));
      log.awaitLine("UNREADABLE_REPLY", streams);
    }
  }

  @Test
  void aRepeatedHeaderKeepsItsValues() {
    DeliveryOptions delivery = to("tags").addHeader("tag", "a").addHeader("tag", "b");
    RequestOptions options = new RequestOptions().addHeader("tag", "a").addHeader("tag", "b");
    client.interceptOutgoing((call, next) -> next.proceed());

    assertThat(List.of(await(plainVertx.eventBus().<String>request(ADDRESS, "", delivery)).body(),
        await(cluster.node(0).request("tags", Payload.of(""), options)).<String>body(),
        await(client.request("tags", Payload.of(""), options)).<String>body())).containsOnly("[a, b]");
  }

  @Test
  void optionsThatGetAHeaderAgainForEachRequestNeverGrowTooLarge() {
    RequestOptions reused = new RequestOptions();
    IntStream.rangeClosed(1, 5_000).forEach(request -> reused.addHeader("tag", "request " + request));

    assertThat(await(client.request("tags", Payload.of(""), reused)).<String>body()).isEqualTo("[request 5000]");
  }

  @Test
  void aSendThatFailsIsLogged() {
    try (CapturedLog log = new CapturedLog()) {
      send(busOf(client), "refuses", 1);
      busOf(client).send(ADDRESS, "no partition");

      log.awaitLine("A send to the address all", "partition refuses", "the seat is taken");
      log.awaitLine("A send to the address all", "INVALID_ARGUMENT");
    }
  }

  @Test
  void aNodeThatStopsFinishesItsSendsAndAnswersEachRequest() {
    Borough node = cluster.node(2);
    await(node.expose("kept", "turn/kept"));
    await(plainVertx.eventBus().request("kept", "before"));
    AtomicBoolean stopped = new AtomicBoolean();
    List<Future<Void>> callers = IntStream.range(0, 8).mapToObj(caller -> {
      Promise<Void> done = Promise.promise();
      askUntil(stopped, done);
      return done.future();
    }).toList();
    Awaitility.await().until(() -> seen("busy").size() > 100);
    List<String> sent = send(busOf(node), "turn/last", 50);
    try {
      await(node.stop());
      stopped.set(true);

      await(Future.all(callers));
      assertThat(seen("turn/last")).containsAll(sent);
    } finally {
      stopped.set(true);
      await(node.start(() -> FunctionHandler.deploy(node, AddressOnClusteredBusTest::handle)));
      cluster.awaitSettled();
    }
    assertThat(await(busOf(node).request("kept", "after")).body()).as("an exposed address serves again").isEqualTo("2");
  }

  /** Fails when a request has no answer of Borough's. */
  private static void askUntil(AtomicBoolean stopped, Promise<Void> done) {
    plainVertx.eventBus().request(ADDRESS, "", to("busy").setSendTimeout(20_000)).onComplete(answer -> {
      if (answer.cause() instanceof ReplyException failure && failure.failureType() != ReplyFailure.RECIPIENT_FAILURE) {
        done.fail(failure);
      } else if (stopped.get()) {
        done.complete();
      } else {
        askUntil(stopped, done);
      }
    });
  }
}
