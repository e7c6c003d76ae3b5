package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.info.Health;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.ControlledNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is true when a node's start has completed, and that no code of a handler keeps its stop from completing. */
@NodeTest
class StartAndStopTest {
  private static final Buffer KEY = Buffer.buffer("k");

  private final List<String> stopping = new CopyOnWriteArrayList<>();

  @TempDir
  Path folder;

  private BoroughOptions options(int shards) {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.toString()).setTransport(Transport.SOCKETS)
        .setShards(shards).setRequestTimeoutMs(30_000);
    options.getRaft().setFsync(false);
    return options;
  }

  @Test
  void aSingleNodeIsReadyWhenItsFirstStartAndItsStartAfterAHaltComplete() {
    for (int start = 0; start < 2; start++) {
      ControlledNode node = new ControlledNode(options(4), Ticker.SYSTEM, NodeClock.SYSTEM, UnaryOperator.identity());
      try {
        Health health = await(node.borough().start().compose(started -> node.borough().readiness()));
        assertThat(health.isUp()).as("start %d: %s", start, health).isTrue();
        await(node.borough().partition("p").put(KEY, KEY));
      } finally {
        await(node.halt());
      }
    }
  }

  /** The call's future belongs to a context of the Vert.x that the stop closes. */
  @Test
  void aThreadCanAwaitAStopThatFollowsItsCall() {
    Borough node = Borough.create(options(1));
    await(node.start());
    Future<Long> written = node.partition("p").put(KEY, KEY).eventually(node::stop).map(Long::longValue);
    assertThat(await(written)).isPositive();
  }

  /** A handler with a child. Neither of them completes its stop. */
  private class Stuck extends RequestVerticle {
    @Override
    public Future<?> start() {
      return vertx.deployVerticle(new VerticleBase() {
        @Override
        public Future<?> stop() {
          stopping.add("child");
          return Promise.promise().future();
        }
      });
    }

    @Override
    public Future<?> stop() throws InterruptedException {
      stopping.add("handler");
      return Promise.promise().future();
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture();
    }
  }

  @Test
  void vertxClosesAlthoughAHandlerNeverStops() {
    Vertx vertx = Vertx.vertx();
    Borough node = Borough.create(vertx, options(1).setStopTimeoutMs(500));
    await(node.start(() -> node.deploy(Stuck::new, new DeploymentOptions())));
    Future<Void> closed = vertx.close();
    Awaitility.await().atMost(Futures.PATIENCE).until(closed::isComplete);
    assertThat(stopping).containsExactlyInAnyOrder("child", "handler");
  }

  @Test
  void aStopThatCutsAHandlerOffFailsAndTheNodeStartsAgain() {
    Borough node = Borough.create(options(1).setStopTimeoutMs(500));
    await(node.start(() -> node.deploy(Stuck::new, new DeploymentOptions())));

    BoroughException cutOff = failure(node.stop());

    assertThat(cutOff.code()).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(cutOff).hasMessageContaining("stopTimeoutMs");
    await(node.start().eventually(node::stop));
  }

  @Test
  @LongTest
  void aFailedStartEndsAndLeavesNoThreadAlthoughAHandlerBlocksInItsStop() {
    Borough node = Borough.create(options(1));
    List<Thread> blocked = new CopyOnWriteArrayList<>();
    Future<Void> started = node.start(() -> node.deploy("stuck/*", Stuck::new, new DeploymentOptions())
        .compose(id -> node.deploy(() -> new Stuck() {
          @Override
          public Future<?> start() {
            return Future.succeededFuture();
          }

          @Override
          public Future<?> stop() throws InterruptedException {
            blocked.add(Thread.currentThread());
            new CountDownLatch(1).await();
            return Future.succeededFuture();
          }
        }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)))
        .compose(id -> Future.failedFuture("no deployments")));
    assertThat(failure(started, Duration.ofSeconds(60))).hasMessage("no deployments");
    assertThat(stopping).containsExactlyInAnyOrder("child", "handler");
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> !blocked.get(0).isAlive());
    await(node.stop().compose(stopped -> node.start()).compose(again -> node.stop()));
  }
}
