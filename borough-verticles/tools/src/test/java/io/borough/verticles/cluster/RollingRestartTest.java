package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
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
import io.borough.verticles.kit.SteadyLoad;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of a cluster that serves are stopped as an operator stops them, one after the other. */
@ProcessTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RollingRestartTest {
  private static final String STALLS_IN = "X-Stalls-In";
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
          .map(written -> Payload.of(text));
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
        "counter*=" + Counter.class.getName());
    cluster.start(3);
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

  /** Sends a turn over HTTP from a thread of its own; fails unless the turn is the partition's {@code count}th. */
  private static Future<Void> count(HttpApi api, String partition, Body body, int count, long stallsIn) {
    return Future.fromCompletionStage(CompletableFuture.runAsync(() -> assertThat(
        api.send("POST", "/partitions/" + partition + "/requests?timeoutMs=30000", body.text(), "Content-Type",
            body.type(), STALLS_IN, Long.toString(stallsIn), "X-Name", partition + ";"))
        .as("%s", body).isEqualTo(new HttpApi.Answer(200, Integer.toString(count), null)),
        task -> new Thread(task).start()));
  }

  @Test
  @Order(0)
  @Timeout(value = 4, unit = TimeUnit.MINUTES)
  void turnsOverHttpSurviveAKillOfTheLeader() {
    ForkedNode leader = cluster.leaderOf(1);
    HttpApi other = cluster.node(leader == cluster.node(0) ? 1 : 0).api();
    List<String> names = Stream.iterate(0, i -> i + 1).map(i -> "counter-killed-" + i)
        .filter(name -> json(other, "GET", "/partitions/" + name).getInteger("shard") == 1)
        .limit(BODIES.size()).toList();
    List<Future<Void>> turns = new ArrayList<>();
    for (int i = 0; i < BODIES.size(); i++) {
      turns.add(count(other, names.get(i), BODIES.get(i), 1, leader.pid()));
    }
    Awaitility.await().atMost(60, TimeUnit.SECONDS)
        .until(() -> names.stream().allMatch(name -> leader.errors().contains("stalls: " + name + ";")));
    leader.kill();
    try {
      await(Future.join(turns));
    } finally {
      cluster.restore();
    }
  }

  /** An upgrade is a rolling restart: if each of its stops failed requests, nobody would dare to. */
  @Test
  @Order(1)
  @Timeout(value = 4, unit = TimeUnit.MINUTES)
  void aRollingRestartFailsNoRequest() {
    Borough client = cluster.client(new BoroughOptions());
    try (SteadyLoad load = load(client)) {
      AtomicReference<HttpApi> gateway = new AtomicReference<>(cluster.node(1).api());
      for (int i = 0; i < BODIES.size(); i++) {
        String name = "counter-" + i;
        Body body = BODIES.get(i);
        load.add("HTTP turn " + name, n -> count(gateway.get(), name, body, n + 1, 0));
      }
      load.awaitServed(200);
      for (ForkedNode node : cluster.nodes()) {
        gateway.set(cluster.node(node == cluster.node(0) ? 1 : 0).api()); // as a load balancer does
        load.awaitServed(50);
        assertThat(node.stop()).isZero();
        load.awaitServed(200);
        node.launch().awaitReady();
        cluster.awaitSettled();
        load.awaitServed(200);
      }
      assertThat(load.failures()).as("of %d served", load.served()).isEmpty();
    } finally {
      await(client.stop());
    }
  }

  /** Processes that leave, one after the other, until one has everything: the last test, as nothing is left of it. */
  @Test
  @Order(2)
  @Timeout(value = 4, unit = TimeUnit.MINUTES)
  void nodesThatLeaveEndAndWhatTheyHeldStays() {
    HttpApi last = cluster.node(0).api();
    for (int i = 0; i < 100; i++) {
      assertThat(last.put("p" + i % 7, "k" + i, "v" + i).status()).isEqualTo(204);
    }
    for (int leaver = 2; leaver >= 1; leaver--) {
      ForkedNode node = cluster.node(leaver);
      JsonObject begun = json(last, "POST", "/nodes/" + node.nodeId() + "/leave");
      assertThat(begun.getString("state")).isIn("DRAINING", "LEFT");
      assertThat(node.await()).isZero();
      assertThat(json(last, "GET", "/nodes/" + node.nodeId()).getString("state")).isEqualTo("LEFT");
      cluster.awaitSettled();
    }
    assertThat(cluster.node(1).launch().await()).as("a folder that has left").isEqualTo(1);
    assertThat(cluster.node(1).errors()).contains("has left");
    assertThat(json(last, "POST", "/nodes/" + cluster.node(0).nodeId() + "/leave").getString("code"))
        .isEqualTo("INVALID_ARGUMENT");
    for (int i = 0; i < 100; i++) {
      assertThat(last.get("p" + i % 7, "k" + i).body()).isEqualTo("v" + i);
    }
  }
}
