package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three applications, each with a Vert.x and a node whose handler replies with the node's id. */
@NodeTest
class ServingWhileStoppingTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final RequestOptions PATIENT = new RequestOptions().setTimeoutMs(30_000);
  private static final List<Application> APPLICATIONS = new ArrayList<>();

  private record Application(Vertx vertx, Borough node, BoroughOptions options) {
    static Application create(BoroughOptions options) {
      Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
      Borough node = Borough.create(vertx, options);
      await(FunctionHandler.deploy(node, request -> Future.succeededFuture(Payload.of(node.nodeId()))));
      return new Application(vertx, node, options);
    }

    Future<String> askForLeader() {
      return node.request("p", Payload.of(null), PATIENT).map(Payload::body);
    }
  }

  @BeforeAll
  static void create(@TempDir Path folder) {
    FreePorts free = new FreePorts(InetAddress.getLoopbackAddress());
    List<Integer> ports = Stream.generate(() -> free.choose("port", 0, 0)).distinct().limit(3).toList();
    for (int port : ports) {
      BoroughOptions options = new BoroughOptions().setShards(1).setDataDir(folder.resolve("n" + port).toString())
          .setPort(port).setBase(ports.stream().map(each -> "127.0.0.1:" + each).toList());
      options.getPlacement().setTickMs(100);
      options.getRaft().setFsync(false);
      APPLICATIONS.add(Application.create(options));
    }
  }

  /** A test leaves its leader stopped, or replaced by an application that is not started. */
  @BeforeEach
  void startNodes() {
    await(Future.all(APPLICATIONS.stream().map(each -> each.node().start()).toList()));
  }

  @AfterAll
  static void stop() {
    await(Future.join(APPLICATIONS.stream().map(each -> each.vertx().close()).toList()));
  }

  private static Application awaitLeader() {
    for (Application each : APPLICATIONS) {
      Awaitility.await().atMost(LIMIT)
          .until(() -> await(each.node().ring()), ring -> ring.nodes().size() == 3 && ring.isSettled());
    }
    String id = await(APPLICATIONS.get(0).askForLeader());
    return APPLICATIONS.stream().filter(each -> each.node().nodeId().equals(id)).findFirst().orElseThrow();
  }

  /** That wait takes up to 4 s of a request's 5 s, and a voter that has just been restarted is often slow. */
  @Test
  void aLeaderServesWhileItsStopWaitsForASlowVoter() {
    Application leader = awaitLeader();
    Application slow = APPLICATIONS.get(leader == APPLICATIONS.get(0) ? 1 : 0);
    CompletableFuture<Void> blocked = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    slow.vertx().runOnContext(now -> {
      blocked.complete(null);
      released.join();
    });
    blocked.join();

    Future<Void> stopped = leader.node().stop();
    try {
      assertThat(await(leader.askForLeader())).isEqualTo(leader.node().nodeId());
    } finally {
      released.complete(null);
      await(stopped);
    }
  }

  /** Handlers use what the application's verticles hold, such as a database client, so they must be idle by then. */
  @Test
  void aNodeLeadsNothingWhenTheVerticlesOfItsVertxStop() {
    Application leader = awaitLeader();
    Promise<String> atStop = Promise.promise();
    await(leader.vertx().deployVerticle(new VerticleBase() {
      @Override
      public Future<?> stop() {
        return leader.askForLeader().andThen(atStop);
      }
    }));

    await(leader.vertx().close());
    APPLICATIONS.set(APPLICATIONS.indexOf(leader), Application.create(leader.options()));

    assertThat(await(atStop.future())).isNotNull().isNotEqualTo(leader.node().nodeId());
  }
}
