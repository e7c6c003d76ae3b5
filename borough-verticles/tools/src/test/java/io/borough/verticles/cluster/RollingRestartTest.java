package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.options.BoroughOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.SteadyLoad;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes of a cluster that serves are stopped as an operator stops them, one after the other. The election timeout is
 * so long that only stops and kills change a leader.
 */
@ProcessTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RollingRestartTest {
  private static final String STALLS_IN = "X-Stalls-In";
  private static final long ELECTION_MS = 10_000;
  private static final long DEADLINE_MS = PatientCalls.TIMEOUT_MS;
  private static final String LOG_TRANSFERS = Stream.of("shard.monitor.StepDownOnStop", "placement.PlacementVerticle")
      .map(name -> "-Dorg.slf4j.simpleLogger.log.io.borough.verticles." + name + "=debug").collect(joining(" "));
  private static final String LOG_SUSPICIONS = "-Dorg.slf4j.simpleLogger.log.com.hazelcast.internal.cluster=warn";
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final List<Body> BODIES = List.of(new Body("application/json", "{\"n\":1}"),
      new Body("application/json", "5"), new Body("text/plain", "text"), new Body("application/octet-stream", "bytes"),
      new Body("application/octet-stream", null));

  @TempDir
  private static Path folder;

  private static ForkedCluster cluster;

  private record Body(String type, String text) {}

  /** Writes what it is asked to, and answers with it. */
  public static final class Writer extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      String text = request.payload().body();
      return request.partition().put(Buffer.buffer("by-handler"), Buffer.buffer(text))
          .map(written -> Payload.of(text))
          .recover(cause -> Future.failedFuture(cause.toString())); // HANDLER_FAILED omits the write's own code
    }
  }

  /** Counts its turns. A turn never ends in the process that its request names. */
  public static final class Counter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if (Long.toString(ProcessHandle.current().pid()).equals(turn.payload().headers().get(STALLS_IN))) {
        System.err.println("stalls: " + turn.payload().headers().get("X-Name"));
        return Promise.<Payload>promise().future();
      }
      return turn.as(Codec.string(), Codec.int64()).update("count", count -> count == null ? 1 : count + 1)
          .map(count -> Payload.of(count.toString()));
    }
  }

  @BeforeAll
  static void start() {
    cluster = new ForkedCluster(folder, "--handler", Writer.class.getName(), "--actor",
        "counter*=" + Counter.class.getName()).withElectionTimeoutMs(ELECTION_MS);
    Map<String, String> logs = Map.of("JAVA_TOOL_OPTIONS", LOG_TRANSFERS + " " + LOG_SUSPICIONS);
    cluster.start(Stream.generate(() -> cluster.make().given(logs)).limit(3).toList());
  }

  @BeforeEach
  void restore() {
    cluster.restore();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static JsonObject json(HttpApi api, String method, String path) {
    return new JsonObject(api.send(method, path, null).body());
  }

  private static SteadyLoad load(Borough client) {
    SteadyLoad load = SteadyLoad.ofEntries(client);
    for (int i = 0; i < 8; i++) {
      String name = "p" + i;
      load.add("request " + name, n -> client.request(name, Payload.of("r" + n)));
    }
    return load;
  }

  /** Sends a turn over HTTP; fails unless the turn is the partition's {@code count}th. */
  private static Future<Void> count(ForkedNode gateway, String partition, Body body, int count, long stallsIn) {
    URI uri = URI.create(gateway.url() + "/partitions/" + partition + "/requests?timeoutMs=" + DEADLINE_MS);
    HttpRequest request = HttpRequest.newBuilder(uri)
        .headers("Content-Type", body.type(), STALLS_IN, Long.toString(stallsIn), "X-Name", partition + ";")
        .POST(body.text() == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body.text())).build();
    return Future.fromCompletionStage(HTTP.sendAsync(request, BodyHandlers.ofString()).thenAccept(response ->
        assertThat(response.statusCode() + " " + response.body()).as("%s", body).isEqualTo("200 " + count)));
  }

  /** Returns the lines in which a node says that it gave up waiting for the voter that it had asked to lead. */
  private static List<String> lateTransfers() {
    return cluster.nodes().stream().flatMap(node -> node.errors().lines())
        .filter(line -> line.contains("does not take the leadership over in time")).toList();
  }

  @Test
  @Order(Order.DEFAULT + 1) // as the last test, it saves the restart of the killed node
  void turnsOverHttpSurviveAKillOfTheLeader() {
    ForkedNode leader = cluster.leaderOf(1);
    ForkedNode other = cluster.node(leader == cluster.node(0) ? 1 : 0);
    List<String> names = Stream.iterate(0, i -> i + 1).map(i -> "counter-killed-" + i)
        .filter(name -> json(other.api(), "GET", "/partitions/" + name + "?timeoutMs=14000").getInteger("shard") == 1)
        .limit(BODIES.size()).toList();
    List<Future<Void>> turns = new ArrayList<>();
    for (int i = 0; i < BODIES.size(); i++) {
      turns.add(count(other, names.get(i), BODIES.get(i), 1, leader.pid()));
    }
    Awaitility.await().atMost(60, TimeUnit.SECONDS)
        .until(() -> names.stream().allMatch(name -> leader.errors().contains("stalls: " + name + ";")));
    leader.kill();
    await(Future.join(turns));
  }

  /**
   * An upgrade is a rolling restart: if each of its stops failed requests, nobody would dare to.
   *
   * <p>A leader waits a few seconds for its successor, and then serves again. A successor that has stalled for longer
   * may still win, and handlers' writes then meet a new leader. Only those may fail, and only after such a transfer.
   */
  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aRollingRestartFailsNoRequest() {
    Borough client = PatientCalls.of(cluster.client(new BoroughOptions().setRequestTimeoutMs(DEADLINE_MS)));
    int lateBefore = lateTransfers().size();
    try (SteadyLoad load = load(client)) {
      AtomicReference<ForkedNode> gateway = new AtomicReference<>(cluster.node(1));
      Map<String, Future<Void>> lastTurns = new ConcurrentHashMap<>();
      for (int i = 0; i < BODIES.size(); i++) {
        String name = "counter-" + i;
        Body body = BODIES.get(i);
        load.add("HTTP turn " + name,
            n -> lastTurns.compute(name, (same, former) -> count(gateway.get(), name, body, n + 1, 0)));
      }
      load.awaitServed(200);
      for (ForkedNode node : cluster.nodes()) {
        gateway.set(cluster.node(node == cluster.node(0) ? 1 : 0)); // as a load balancer does
        await(Future.join(List.copyOf(lastTurns.values())).otherwiseEmpty()); // and it drains the former gateway
        load.awaitServed(50);
        assertThat(node.stop()).isZero();
        load.awaitServed(200);
        node.launch().awaitReady();
        cluster.awaitSettled();
        load.awaitServed(200);
      }
      List<String> failures = load.failures();
      List<String> late = lateTransfers();
      System.out.printf("%d served; failed: %s; late transfers: %s%n", load.served(), failures, late);
      assertThat(failures).allMatch(failure -> late.size() > lateBefore && failure.startsWith("request ")
          && failure.matches("(?s).*(LEADERSHIP_LOST|NOT_LEADER).*"));
    } finally {
      await(client.stop());
    }
  }
}
