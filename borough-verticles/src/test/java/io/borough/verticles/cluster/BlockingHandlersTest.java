package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.TaskInfo;
import io.borough.options.TaskOptions;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Handlers and tasks that block their event loops, on a node that makes its own Vert.x. */
@NodeTest
class BlockingHandlersTest {
  private static final Buffer KEY = Buffer.buffer("key");

  @TempDir
  private static Path folder;

  private static LocalCluster cluster;
  private static Borough node;

  private static volatile CountDownLatch blocked; // of the present test: handlers stay deployed
  private static volatile CountDownLatch released;

  @BeforeAll
  static void start() {
    cluster = new LocalCluster(folder.resolve("cluster"));
    node = cluster.add(cluster.options(0).setShards(1));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void prepare() {
    blocked = new CountDownLatch(1);
    released = new CountDownLatch(1);
  }

  @AfterEach
  void release() {
    released.countDown();
  }

  private static Future<Payload> serve(Request request) {
    if ("block".equals(request.payload().body())) {
      blocked.countDown();
      try {
        assertThat(released.await(60, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
    return request.partition().put(KEY, Buffer.buffer("served")).map(revision -> Payload.of("served"));
  }

  private static Future<Payload> block() throws InterruptedException {
    Future<Payload> reply = node.request("orders", Payload.of("block"));
    assertThat(blocked.await(30, TimeUnit.SECONDS)).isTrue();
    return reply;
  }

  private static void assertServes() {
    await(node.partition("orders").put(KEY, Buffer.buffer("value")));
    assertThat(await(node.partition("orders").get(KEY))).isEqualTo(Buffer.buffer("value"));
  }

  /** Otherwise one slow handler takes away every shard that its node leads. */
  @Test
  void theNodeServesReadsAndWritesWhileItsOnlyHandlerBlocks() throws InterruptedException {
    await(FunctionHandler.deploy(node, BlockingHandlersTest::serve));
    Future<Payload> reply = block();
    assertServes();
    assertThat(reply.isComplete()).isFalse();
    released.countDown();
    assertThat(await(reply).<String>body()).isEqualTo("served");
    await(FunctionHandler.undeployAll(node));
  }

  /** A request that waits behind a blocked handler fails at its deadline, though other handlers are idle. */
  @Test
  void otherHandlersServeRequestsWhileOneBlocks() throws InterruptedException {
    String id = await(node.deploy(() -> new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        return serve(request);
      }
    }, new DeploymentOptions().setInstances(2)));
    Future<Payload> reply = block();
    for (int i = 0; i < 8; i++) {
      assertThat(await(node.request("orders", Payload.of("quick"))).<String>body()).isEqualTo("served");
    }
    assertServes();
    released.countDown();
    Awaitility.await().until(reply::succeeded);
    assertThat(id).isNotEmpty();
  }

  @Test
  void aFunctionOfATaskThatBlocksItsThreadStopsNoPartOfTheNode() throws InterruptedException {
    CompletableFuture<Payload> result = new CompletableFuture<>();
    node.task("blocking", new TaskOptions(), task -> {
      blocked.countDown();
      return Future.succeededFuture(result.join());
    });
    node.turns("job", turn -> Future.succeededFuture(turn.taskResult() == null ? turn.startTask("a", "blocking", null)
        : turn.put(Buffer.buffer(turn.taskResult().key()), Buffer.buffer(turn.payload().<String>body()))).mapEmpty());
    Partition job = node.partition("job");
    try {
      node.request("job", Payload.of(null)); // the actor may share the function's event loop
      assertThat(blocked.await(30, TimeUnit.SECONDS)).isTrue();
      assertServes();
      assertThat(await(job.tasks(null, 9))).extracting(TaskInfo::state).containsExactly(TaskInfo.State.RUNNING);
    } finally {
      result.complete(Payload.of("done"));
    }
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> await(job.tasks(null, 1)).isEmpty());
    assertThat(await(job.list(new ScanOptions()))).map(each -> each.key() + "=" + each.value())
        .containsExactly("a=done");
  }
}
