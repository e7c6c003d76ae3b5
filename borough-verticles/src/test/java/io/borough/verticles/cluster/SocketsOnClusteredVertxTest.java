package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.transport.VertxCluster;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.bus.BusAddresses;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes on sockets in an application's Vert.x cluster, whose third member has no node. */
@NodeTest
class SocketsOnClusteredVertxTest {
  @RegisterExtension
  static final VertxCluster CLUSTER = new VertxCluster();

  private static final int NODES = 2;
  private static final Buffer KEY = Buffer.buffer("key");
  private static final DeliveryOptions TO_LOG = new DeliveryOptions().addHeader("partition", "log/door");

  private static List<Vertx> members;
  private static Vertx plain;

  @TempDir
  private Path folder;

  private final FreePorts free = new FreePorts("127.0.0.1");
  private final List<Integer> ports = List.of(free.choose("port", 0, 0), free.choose("port", 0, 0));
  private final List<Borough> created = new ArrayList<>();
  private final List<String> handled = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void startMembers() {
    members = List.of(CLUSTER.start(), CLUSTER.start());
    plain = CLUSTER.start();
  }

  @AfterEach
  void stopAll() {
    await(Future.join(created.stream().map(Borough::stop).toList()));
    created.clear();
  }

  @Test
  void aMemberWithoutANodeReachesTheAddressesAndEachPublicationIsHandledOnce() {
    List<Borough> nodes = start(this::onSockets);
    List<String> lines = IntStream.range(0, 20).mapToObj(number -> "line " + number).toList();
    nodes.forEach(node -> await(node.expose("logs", "log/*")));
    awaitAnswers("logs");

    lines.forEach(line -> plain.eventBus().publish("logs", line, TO_LOG));
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> handled.containsAll(lines));
    stopAll(); // finishes the sends that have arrived

    assertThat(handled).filteredOn(lines::contains).hasSameSizeAs(lines);
  }

  @Test
  void aClientOnSocketsServesAnAddressThatOutlivesItsOtherServer() {
    start(this::onSockets);
    List<Borough> clients = members.stream().map(member -> create(member, client().setTransport(Transport.SOCKETS)))
        .toList();
    for (Borough client : clients) {
      await(client.start().compose(up -> client.expose("notes", "log/*", new BusOptions().setIdempotent(true))));
    }
    awaitAnswers("notes");

    await(clients.get(0).stop());

    awaitAnswers("notes");
  }

  @Test
  void aClientOnTheBusIsToldToCheckItsTransport() {
    assertThat(Futures.failure(create(plain, client().setStartTimeoutMs(1_000)).start()))
        .hasMessageContainingAll("this client uses the event bus", "the same transport");
  }

  @Test
  void aClusterChangesToSocketsAndBackWithItsData() {
    List<Borough> nodes = start(this::onBus);
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> await(nodes.get(0).ring()).isSettled());
    await(nodes.get(0).partition("log/door").put(KEY, Buffer.buffer("bus")));
    stopAll();

    assertRefused(onBus(0).setTransport(Transport.SOCKETS));
    assertRefused(onBus(0).setTransport(Transport.SOCKETS).setBase(List.of()));

    // Incoming connections find a node whose base is out of date.
    Borough moved = start(node -> node == 0 ? onSockets(0).setBase(hazelcast()) : onSockets(node)).get(1);
    assertThat(await(moved.partition("log/door").get(KEY))).hasToString("bus");
    await(moved.partition("log/door").put(KEY, Buffer.buffer("sockets")));
    stopAll();

    assertThat(await(start(this::onBus).get(0).partition("log/door").get(KEY))).hasToString("sockets");
  }

  @Test
  void aNewNodeWithoutAPortWhoseBaseIsHazelcastsFailsAndLeavesNoFiles() {
    assertRefused(onBus(0).setTransport(Transport.SOCKETS));

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aNewNodeFoundsAClusterAloneOnlyIfItsBaseSaysSoAndThenAlwaysStarts() {
    assertRefused(onSockets(0).setBase(List.of()));
    assertThat(folder).isEmptyDirectory();

    try (CapturedLog log = new CapturedLog()) {
      await(create(members.get(0), onSockets(0).setBase(sockets().subList(0, 1))).start());
      stopAll();

      await(create(members.get(0), onBus(0).setTransport(Transport.SOCKETS)).start());
      assertThat(log.text()).contains("base: names Hazelcast's " + hazelcast());
    }
  }

  private void assertRefused(BoroughOptions options) {
    assertThat(Futures.failure(create(members.get(0), options).start()))
        .isInstanceOfSatisfying(BoroughException.class,
            refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_OPTION))
        .hasMessageContainingAll(options.getPort() == 0 ? "Hazelcast" : "base: is empty", "a port of its own");
  }

  /** Waits for a request to each server of an address, which Vert.x calls in turn. */
  private static void awaitAnswers(String address) {
    Awaitility.await().atMost(Futures.PATIENCE).ignoreExceptions().until(() -> IntStream.range(0, NODES)
        .allMatch(each -> await(plain.eventBus().request(address, "hello", TO_LOG)).body().equals("hello")));
  }

  private List<Borough> start(IntFunction<BoroughOptions> options) {
    List<Borough> nodes =
        IntStream.range(0, NODES).mapToObj(node -> create(members.get(node), options.apply(node))).toList();
    nodes.forEach(node -> await(FunctionHandler.deploy(node, request -> {
      String line = request.payload().body();
      handled.add(line);
      return Future.succeededFuture(Payload.of(line));
    })));
    await(Future.all(nodes.stream().map(Borough::start).toList()));
    return nodes;
  }

  private Borough create(Vertx member, BoroughOptions options) {
    Borough borough = Borough.create(member, options);
    created.add(borough);
    return borough;
  }

  private BoroughOptions onBus(int node) {
    return new BoroughOptions().setDataDir(folder.resolve("node-" + node).toString()).setShards(1).setBase(hazelcast())
        .setRequestTimeoutMs(Futures.PATIENCE.toMillis());
  }

  private BoroughOptions onSockets(int node) {
    return onBus(node).setTransport(Transport.SOCKETS).setPort(ports.get(node)).setBase(sockets());
  }

  private BoroughOptions client() {
    return new BoroughOptions().setRole(Role.CLIENT).setBase(sockets());
  }

  private List<String> sockets() {
    return ports.stream().map(port -> "127.0.0.1:" + port).toList();
  }

  private static List<String> hazelcast() {
    return members.stream().map(member -> "127.0.0.1:" + BusAddresses.of(member).port()).toList();
  }
}
