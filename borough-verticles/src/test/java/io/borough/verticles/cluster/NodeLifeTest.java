package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.EntryIterator;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.ScanOptions;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.info.NodeInfo;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.NodeProvider;
import io.borough.verticles.bus.OwnVertx;
import io.borough.verticles.kit.BlockedThreads;
import io.borough.verticles.kit.ByteSource;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of both roles on Vert.x instances of their own and of the user's: how they begin, end and begin again. */
@NodeTest
@ExtendWith(BlockedThreads.class)
class NodeLifeTest {
  private static final Duration LIMIT = Duration.ofSeconds(30); // for a call to fail
  private static final String CLUSTER = "lives";

  @TempDir
  private static Path folder;

  private static final List<OwnVertx> BUSES = new ArrayList<>();
  private static Vertx first;
  private static Vertx second;
  private static Borough founder;
  private static Borough joiner;

  /** A clustered Vert.x as a user would make one. */
  private static Vertx vertx(String... peers) {
    OwnVertx own = new OwnVertx(new BoroughOptions().setClusterName(CLUSTER));
    Vertx made = await(own.open(0, 0, List.of(peers)));
    BUSES.add(own);
    return made;
  }

  private static BoroughOptions options(String name) {
    BoroughOptions options = new BoroughOptions().setClusterName(CLUSTER).setShards(2)
        .setDataDir(folder.resolve(name).toString());
    options.getPlacement().setTickMs(100);
    return options;
  }

  /** Answers with the body and the stream that came. */
  private static Future<Payload> echo(Request request) {
    Payload reply = Payload.of(request.payload().<Object>body());
    request.payload().streamNames().forEach(name -> reply.stream(name, request.payload().stream(name)));
    return Future.succeededFuture(reply);
  }

  /** Two empty nodes without a base, on two Vert.x of one cluster: the second finds the first through its Vert.x. */
  @BeforeAll
  static void start() {
    first = vertx();
    founder = Borough.create(first, options("first"));
    await(FunctionHandler.deploy(founder, NodeLifeTest::echo));
    await(founder.start());
    second = vertx("127.0.0.1:" + BUSES.get(0).port());
    joiner = Borough.create(second, options("second"));
    await(joiner.start());
    await(FunctionHandler.deploy(joiner, NodeLifeTest::echo));
  }

  @AfterAll
  static void stop() {
    await(joiner.stop());
    await(founder.stop());
    Collections.reverse(BUSES);
    for (OwnVertx own : BUSES) {
      await(own.close());
    }
  }

  /** Everything a node that holds nothing is for. */
  private static void use(Borough node, String name, Vertx vertx) {
    Partition partition = node.partition(name);
    for (int i = 0; i < 5; i++) {
      await(partition.put(Buffer.buffer("k" + i), Buffer.buffer("v" + i)));
    }
    assertThat(await(partition.get(Buffer.buffer("k3")))).isEqualTo(Buffer.buffer("v3"));
    EntryIterator iterator = partition.iterator(new ScanOptions().setPageSize(2));
    List<String> keys = new ArrayList<>();
    for (Entry entry = await(iterator.next()); entry != null; entry = await(iterator.next())) {
      keys.add(entry.key().toString());
    }
    await(iterator.close());
    assertThat(keys).containsExactly("k0", "k1", "k2", "k3", "k4");
    ByteSource source = new ByteSource(vertx, 1_000_000, 10_000);
    Payload reply = await(node.request(name, Payload.of("body").stream("bytes", source)));
    assertThat(reply.<String>body()).isEqualTo("body");
    assertThat(read(reply.stream("bytes"))).isEqualTo(1_000_000);
    assertThat(await(node.ring()).nodes()).hasSize(2);
  }

  private static long read(ReadStream<Buffer> stream) {
    Promise<Void> end = Promise.promise();
    AtomicLong bytes = new AtomicLong();
    stream.exceptionHandler(end::fail).endHandler(end::complete).handler(buffer -> bytes.addAndGet(buffer.length()));
    await(end.future());
    return bytes.get();
  }

  /** A typing error in the address: whoever starts the node should hear of it, and not find it waiting next morning. */
  @Test
  void aNodeWhoseBaseNobodyListensAtIsRefused() throws Exception {
    int nobody;
    try (ServerSocket closed = new ServerSocket(0)) {
      nobody = closed.getLocalPort();
    }
    Ticker fast = () -> 8 * System.nanoTime(); // the node's patience of eight seconds ends after one
    Borough lonely = NodeProvider.dataNode(null,
        options("lonely").setClusterName("lonely").setBase(List.of("127.0.0.1:" + nobody)), fast, NodeClock.SYSTEM);
    assertThatThrownBy(() -> await(lonely.start())).isInstanceOfSatisfying(BoroughException.class, failure -> {
      assertThat(failure.code()).isEqualTo(ErrorCode.NODE_UNREACHABLE);
      assertThat(failure.getMessage()).startsWith("base: no node has answered at [127.0.0.1:" + nobody + "]");
    });
  }

  @Test
  void nodesOnGivenVertxInstancesAreOneClusterAndServeEachOther() {
    RingInfo ring = await(founder.ring());
    assertThat(ring.clusterId()).isEqualTo(await(joiner.ring()).clusterId());
    assertThat(ring.nodes()).extracting(NodeInfo::nodeId)
        .containsExactlyInAnyOrder(founder.nodeId(), joiner.nodeId());
    use(joiner, "given-data", second);
    assertThat(await(founder.partition("given-data").get(Buffer.buffer("k1")))).isEqualTo(Buffer.buffer("v1"));
  }

  /** The verticle that started the client owns none of its parts: they must not end with it. */
  @Test
  void aClientOnAGivenVertxOutlivesTheVerticleThatStartedIt() {
    Vertx third = vertx("127.0.0.1:" + BUSES.get(0).port());
    Borough client = Borough.create(third, new BoroughOptions().setClusterName(CLUSTER).setRole(Role.CLIENT));
    assertThat(failureCode(client.request("p", Payload.of("x")), LIMIT)).isEqualTo(ErrorCode.NOT_STARTED);
    int deployments = third.deploymentIDs().size();
    String id = await(third.deployVerticle(new VerticleBase() {
      @Override
      public Future<?> start() {
        return client.start();
      }
    }));
    await(third.undeploy(id));
    assertThat(third.deploymentIDs()).hasSize(deployments + 1);
    use(client, "given-client", third);
    await(client.stop());
    assertThat(third.deploymentIDs()).hasSize(deployments);
    assertThat(failureCode(client.partition("p").get(Buffer.buffer("k")), LIMIT)).isEqualTo(ErrorCode.STOPPED);
    await(client.start());
    assertThat(await(client.partition("given-client").get(Buffer.buffer("k1")))).isEqualTo(Buffer.buffer("v1"));
    await(client.stop());
  }

  @Test
  void aClientWithItsOwnVertxDoesEverythingAndClosesIt() {
    BoroughOptions options = new BoroughOptions().setClusterName(CLUSTER).setRole(Role.CLIENT)
        .setBase(List.of("127.0.0.1:" + BUSES.get(0).port()));
    Borough client = Borough.create(options);
    await(client.start());
    use(client, "own-client", first);
    await(client.stop());
    assertThat(failureCode(client.ring(), LIMIT)).isEqualTo(ErrorCode.STOPPED);
  }

  @Test
  void aClientThatFindsNobodyFailsAndLeavesNothing() {
    Borough lost = Borough.create(new BoroughOptions().setClusterName("nobody").setRole(Role.CLIENT)
        .setStartTimeoutMs(1_000));
    Future<Void> started = lost.start();
    assertThat(failureCode(started, LIMIT)).isEqualTo(ErrorCode.NO_RING);
    assertThat(lost.start()).isSameAs(started);
    await(lost.stop());
    Future<Void> again = lost.start();
    await(lost.stop());
    assertThat(failureCode(again, LIMIT)).isEqualTo(ErrorCode.STOPPED);
  }

  /** Its Vert.x would go on in a process that believes it has stopped, and its folder could not be opened again. */
  @Test
  void aNodeThatIsStoppedWhileItStartsLeavesNothingAndStartsAgainAsItWas() {
    Borough node = Borough.create(options("stopped").setClusterName("stopped"));
    Future<Void> interrupted = node.start();
    Future<Void> stopped = node.stop();
    Future<Void> second = node.start();
    Future<Void> stoppedAgain = node.stop();
    Future<Void> third = node.start();
    assertThat(failureCode(interrupted, LIMIT)).isEqualTo(ErrorCode.STOPPED);
    assertThat(failureCode(second, LIMIT)).isEqualTo(ErrorCode.STOPPED);
    await(stopped);
    await(stoppedAgain);
    await(third);
    String nodeId = node.nodeId();
    await(node.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")));
    assertThat(failureCode(node.join(List.of("127.0.0.1:1")), LIMIT)).isEqualTo(ErrorCode.UNSUPPORTED);
    await(node.stop());
    assertThat(failureCode(node.deploy(Echo::new, new DeploymentOptions()), LIMIT)).isEqualTo(ErrorCode.STOPPED);
    Borough same = Borough.create(options("stopped").setClusterName("stopped"));
    await(node.start());
    assertThat(failureCode(same.start(), LIMIT)).isEqualTo(ErrorCode.DATA_DIR_IN_USE);
    assertThat(node.nodeId()).isEqualTo(nodeId);
    assertThat(await(node.partition("p").get(Buffer.buffer("k")))).isEqualTo(Buffer.buffer("v"));
    await(node.stop());
    await(same.stop());
    await(same.start()); // what failed to start has let go of everything
    assertThat(same.nodeId()).isEqualTo(nodeId);
    await(same.stop());
  }

  @Test
  void joinRefusesBadAddressesAndThrowsNothing() {
    Borough node = Borough.create(options("unjoined"));
    assertThat(failureCode(node.join(null), LIMIT)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.join(List.of()), LIMIT)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.join(List.of("nowhere")), LIMIT)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.deploy(Echo::new, null), LIMIT)).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(failureCode(node.deploy(Echo::new, new DeploymentOptions()), LIMIT)).isEqualTo(ErrorCode.NOT_STARTED);
  }

  /** A handler that echoes and says on which thread. */
  public static final class Echo extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return request.partition().put(Buffer.buffer("k"), Buffer.buffer("v"))
          .map(revision -> Payload.of(Thread.currentThread().toString()));
    }
  }

  /** Handlers on the user's Vert.x are the user's: they stay when the node stops, and serve when it is back. */
  @Test
  void deployedHandlersOutliveAStopOnAGivenVertxAndEndWhenUndeployed() {
    Borough node = Borough.create(first, options("deployed").setClusterName("deployed"));
    String id = await(node.deploy(Echo::new, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    await(node.start());
    assertThat(await(node.request("p", Payload.of("x"))).<String>body()).contains("worker");
    await(node.stop());
    assertThat(first.deploymentIDs()).contains(id);
    await(node.start());
    assertThat(await(node.request("p", Payload.of("x"))).<String>body()).contains("worker");
    await(first.undeploy(id));
    assertThat(failureCode(node.request("p", Payload.of("x")), LIMIT)).isEqualTo(ErrorCode.NO_HANDLER);
    await(node.stop());
  }

  /** A request that never ended would keep its place among the open requests of actors that outlive the stop. */
  @Test
  void requestsThatAnActorReachesAfterTheStopEndWithoutAnUncaughtException() {
    Promise<Context> reading = Promise.promise();
    Semaphore stopped = new Semaphore(0);
    Promise<Payload> reply = Promise.promise();
    List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    Vertx alone = Vertx.vertx().exceptionHandler(uncaught::add);
    Borough node = Borough.create(alone, options("reading").setClusterName("reading").setShards(1));
    try {
      await(node.start(() -> node.deployActor("*", () -> new PartitionActor() {
        @Override
        public Future<Payload> turn(Turn turn) {
          return Future.succeededFuture(Payload.of("turned"));
        }

        @Override
        public Future<Payload> read(ReadTurn read) {
          reading.tryComplete(Vertx.currentContext());
          stopped.acquireUninterruptibly();
          return reply.future();
        }
      }, new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER))));
      await(node.request("p", Payload.of("x"))); // only an active actor reads without a turn
      node.request("p", Payload.of("x"), new RequestOptions().setRead(true));
      Context actors = await(reading.future());
      node.request("p", Payload.of("queued first"));
      node.request("p", Payload.of("queued second"));
      await(node.partition("q").put(Buffer.buffer("k"), Buffer.buffer("v"))); // behind the two requests
      await(node.stop());
      stopped.release();
      await(Future.future(ended -> actors.runOnContext(queued -> {
        reply.complete(Payload.of("late"));
        actors.runOnContext(confirmed -> ended.complete());
      })));
      await(node.start());
      assertThat(await(node.request("p", Payload.of("x"))).<String>body()).isEqualTo("turned");
      assertThat(uncaught).isEmpty();
    } finally {
      stopped.release();
      await(node.stop().eventually(alone::close));
    }
  }

  @Test
  void aHandlerMayBlockOnAVirtualThread() {
    Borough node = Borough.create(first, options("virtual").setClusterName("virtual"));
    await(node.start());
    String id = await(node.deploy(Blocking::new,
        new DeploymentOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD)));
    assertThat(await(node.request("p", Payload.of("x"))).<String>body()).contains("VirtualThread");
    await(first.undeploy(id));
    await(node.stop());
  }

  /** Waits for its write where it stands, as virtual threads may. */
  public static final class Blocking extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      Future.await(request.partition().put(Buffer.buffer("k"), Buffer.buffer("v")));
      return Future.succeededFuture(Payload.of(Thread.currentThread().toString()));
    }
  }

  /** A rolling restart goes on when a node is ready, and would leave no node with handlers. */
  @Test
  void aNodeEntersTheRingWhenItsHandlersAreDeployed() {
    Vertx alone = Vertx.vertx();
    Borough node = Borough.create(alone, options("deploying").setClusterName("deploying").setShards(1));
    try {
      assertThatThrownBy(() -> await(node.start(() -> Future.failedFuture("no luck")))).hasMessageContaining("no luck");
      await(node.stop());
      assertThatThrownBy(() -> await(node.start(() -> null))).hasMessageContaining("null future");
      await(node.stop());
      await(node.start(() -> node.deploy(RequestsTest.Handler::new, new DeploymentOptions())
          .compose(deployed -> node.ring().otherwiseEmpty())
          .expecting(ring -> ring == null)));
      assertThat(await(node.request("any", Payload.of("echo"))).<String>body()).isEqualTo("echo");
    } finally {
      await(node.stop());
      await(alone.close());
    }
  }
}
