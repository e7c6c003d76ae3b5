package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failure;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.Borough;
import io.borough.BoroughVerticle;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.TaskOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link Borough#close()} does on each kind of thread, and in each state of the node. */
@NodeTest
class CloseTest {
  private static final Buffer KEY = Buffer.buffer("k");

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setWorkerPoolSize(1));

  @TempDir
  Path folder;

  interface Closer {
    String tryToClose();
  }

  interface Ending {
    void end();
  }

  /** Returns the message with which the close of a node is refused. */
  static final class CloserActor extends ServiceActor implements Closer {
    private final Runnable close;

    CloserActor(Runnable close) {
      this.close = close;
    }

    @Override
    public String tryToClose() {
      return String.valueOf(catchThrowable(close::run));
    }
  }

  private static final class NeverStops extends RequestVerticle {
    @Override
    public Future<?> stop() {
      return Promise.promise().future();
    }

    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture();
    }
  }

  @AfterEach
  void closeVertx() {
    await(vertx.close());
  }

  private BoroughOptions options() {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.toString()).setTransport(Transport.SOCKETS)
        .setShards(1).setRequestTimeoutMs(30_000);
    options.getRaft().setFsync(false);
    return options;
  }

  private static void assertRuns(Borough node) {
    assertThat(await(node.partition("p").put(KEY, KEY))).isPositive();
  }

  /** A second node gets the folder only when the first one has let go of it. */
  private void assertFolderIsFree() {
    try (Borough next = Borough.create(options())) {
      await(next.start());
    }
  }

  @Test
  void anInterruptedThreadWaitsForTheStopAndStaysInterrupted() {
    try (Borough node = Borough.create(options())) {
      await(node.start());
      Thread.currentThread().interrupt();
    }

    assertThat(Thread.interrupted()).isTrue();
    assertFolderIsFree();
  }

  @Test
  void aNodeClosesWithoutAStartAfterAFailedOneAndTwiceAndThenStartsAgain() {
    Borough node = Borough.create(options());
    node.close();
    assertThat(failure(node.start(() -> Future.failedFuture("no deployments")))).hasMessage("no deployments");
    node.close();
    node.close();

    try (node) {
      await(node.start());
      assertRuns(node);
    }
  }

  @Test
  void aCloseEndsTheStartOfAClient() {
    Future<Void> started;
    try (Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS))) {
      started = client.start();
    }

    assertThat(failureCode(started)).isEqualTo(ErrorCode.STOPPED);
  }

  /** A container closes what the application has stopped, and a try would suppress a failure by itself. */
  @Test
  void aHandlerThatWasCutOffFailsOnlyTheCallThatHasStoppedTheNode() {
    Borough node = Borough.create(options().setStopTimeoutMs(200));
    await(node.start(() -> node.deploy(NeverStops::new, new DeploymentOptions())));

    assertThatThrownBy(node::close).isInstanceOf(BoroughException.class).hasMessageContaining("stopTimeoutMs");
    node.close();
  }

  @Test
  void anEventLoopIsRefusedAndTheNodeRunsOn() {
    try (Borough node = Borough.create(vertx, options())) {
      await(node.start());
      Promise<Throwable> thrown = Promise.promise();

      vertx.runOnContext(now -> thrown.complete(catchThrowable(node::close)));

      assertThat(await(thrown.future())).isInstanceOf(IllegalStateException.class)
          .hasMessageContainingAll("event loop", "stop()");
      assertRuns(node);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServiceOfTheNodeIsRefusedAndTheNodeRunsOn(boolean ownVertx) {
    try (Borough node = ownVertx ? Borough.create(options()) : Borough.create(vertx, options())) {
      await(node.start(() -> node.deployService("closer", Closer.class, () -> new CloserActor(node::close))));

      assertThat(node.service(Closer.class, "closer").tryToClose())
          .contains("IllegalStateException", "would wait for itself", "stop()");
      assertRuns(node);
    }
  }

  /** The stop interrupts a task, and does not wait for it. */
  @Test
  void aBlockingTaskClosesItsNodeOnTheApplicationsVertx() {
    Promise<Throwable> thrown = Promise.promise();
    try (Borough node = Borough.create(vertx, options())) {
      node.tasks(Ending.class, task -> () -> thrown.tryComplete(catchThrowable(node::close)), new TaskOptions());
      node.turns("p", turn -> {
        turn.runBlockingTask("end", Ending.class, Ending::end);
        return Future.succeededFuture();
      });
      await(node.start());

      node.request("p", Payload.of(null)); // the stop may come before its reply

      assertThat(await(thrown.future())).isNull();
      assertFolderIsFree();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"WORKER", "VIRTUAL_THREAD"})
  void aVerticleThatMayBlockClosesTheNodeAndLeavesItsVertxOpen(ThreadingModel model) {
    Borough node = Borough.create(vertx, options());
    await(node.start());

    String id = await(vertx.deployVerticle(context -> {
      node.close();
      return Future.succeededFuture();
    }, new DeploymentOptions().setThreadingModel(model)));

    assertFolderIsFree();
    assertThat(vertx.deploymentIDs()).contains(id);
  }

  @Test
  void aNodeClosesAfterItsVertx() {
    try (Borough node = Borough.create(vertx, options())) {
      await(node.start());
      await(vertx.close());
    }
  }

  @Test
  void theSharedNodeBelongsToItsVerticleAndRunsOn() {
    await(vertx.deployVerticle(new BoroughVerticle(options())));

    Borough.shared(vertx).close();

    assertRuns(Borough.shared(vertx));
  }
}
