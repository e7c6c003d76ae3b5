package io.borough.verticles.handler;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static io.borough.testing.Ids.nodeId;
import static io.borough.verticles.metrics.MetricValues.valueOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.AdjustableTicker;
import io.borough.testing.FunctionHandler;
import io.borough.testing.Futures;
import io.borough.testing.TestSource;
import io.borough.testing.UnitTest;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.junit5.VertxExtension;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** A node that leads its only shard, with handlers that never answer, answer too late, or fail. */
@UnitTest
@ExtendWith(VertxExtension.class)
@ResourceLock(Resources.SYSTEM_ERR)
class RequestDispatcherVerticleTest {
  private static final int MAX_OPEN = 1_024;
  private static final Duration TIMEOUT = Duration.ofMinutes(1); // passes only when a test advances the ticker

  private final AdjustableTicker ticker = new AdjustableTicker();
  private final HandlerPool handlers = new HandlerPool(ticker);
  private final ClientRuntime client = new ClientRuntime(new BoroughOptions(), ticker, NodeClock.SYSTEM);
  private final Queue<Promise<Payload>> held = new ConcurrentLinkedQueue<>();
  private Vertx vertx;
  private RequestDispatcherVerticle front;

  @BeforeEach
  void start(Vertx vertx) {
    this.vertx = vertx;
    await(client.open(vertx, "c1"));
    RingNode self = new RingNode(nodeId("n1"), "i1", "127.0.0.1", 1, 2, 3, -1, "", 1, NodeState.UP);
    client.membership().setSelf(new NodeAnnouncement(client.messenger().busId(), true, self, "c1", List.of(), false));
    Awaitility.await().until(() -> client.membership().byNodeId(self.nodeId()) != null); // or requests are sent again
    client.routes().setRing(Ring.founded("borough", "c1", self, UUID.randomUUID(), 1, UUID::randomUUID));
    client.routes().setLeader(new LeaderHint(ShardId.of(1), nodeId("n1"), 7));
    front = new RequestDispatcherVerticle(client.handlerHost(), client.membership(), client.routes(), shard -> null,
        nodeId("n1"), handlers, new DeploymentRegistry(ticker), new RequestLimit(MAX_OPEN, 0),
        vertx::getOrCreateContext);
    await(vertx.deployVerticle(front));
    await(deploy(this::serve));
  }

  private Future<String> deploy(Function<Request, Future<Payload>> function) {
    return vertx.deployVerticle(
        new HandlerVerticle(handlers, new FunctionHandler(function), new RequestLimit(MAX_OPEN, 0)));
  }

  private void replaceHandler(Function<Request, Future<Payload>> function) {
    await(FunctionHandler.undeployAll(vertx));
    await(deploy(function));
  }

  @AfterEach
  void stop() {
    await(client.close());
  }

  private Future<Payload> serve(Request request) {
    String what = request.payload().body();
    return switch (what) {
      case "hang" -> {
        Promise<Payload> promise = Promise.promise();
        held.add(promise);
        yield promise.future();
      }
      case "throw" -> throw new IllegalStateException("thrown on purpose");
      case "fail" -> Future.failedFuture(new IllegalArgumentException("failed on purpose"));
      case "refuse" -> Future.failedFuture(new HandlerException(403, "NOT_YOURS", "refused on purpose"));
      case "ask" -> ask("refuse"); // another partition's handler, perhaps
      case "stream" -> Future.succeededFuture(Payload.of("body").stream("endless", TestSource.endless(vertx)));
      default -> Future.succeededFuture(Payload.of(what));
    };
  }

  private Future<Payload> ask(Payload request) {
    return ask(request, TIMEOUT.toMillis());
  }

  private Future<Payload> ask(Payload request, long timeoutMs) {
    return client.request("orders", request, new RequestOptions().setTimeoutMs(timeoutMs));
  }

  private Future<Payload> ask(String what) {
    return ask(Payload.of(what));
  }

  /** Each would hold its slot for as long as the node lives, and in the end nobody could ask. */
  @Test
  void futuresThatNeverCompleteDoNotEndInOverloadedForGood() {
    List<Future<Payload>> hung = IntStream.range(0, MAX_OPEN).mapToObj(i -> ask("hang")).toList();
    assertThat(failureCode(ask("hello"))).isEqualTo(ErrorCode.OVERLOADED); // messages keep their order
    Awaitility.await().until(() -> held.size() == MAX_OPEN);
    ticker.advance(TIMEOUT);
    Awaitility.await().until(() -> hung.stream().allMatch(Future::isComplete));
    hung.forEach(each -> assertThat(failureCode(each)).isEqualTo(ErrorCode.TIMEOUT));
    Awaitility.await().until(() -> handlers.open() == 0);
    assertThat(await(ask(Payload.of("hello"), 60_000)).<String>body()).isEqualTo("hello");
    assertThat(valueOf(front, "borough.handler.outlived.total")).isEqualTo(MAX_OPEN);
    held.forEach(each -> each.complete(Payload.of("late"))); // an answer must not give a slot back twice
    assertThat(handlers.open()).isZero();
  }

  /** All of them are admitted while no reply is made yet. Their caller is busy until the handler has seen them all. */
  @Test
  void aBurstOfRequestsWithLargeRepliesIsRefusedOnceItsRepliesHaveTheCallersShare() {
    Buffer large = Buffer.buffer(new byte[1 << 20]);
    int count = (int) (client.budget().maxBytes() / large.length());
    AtomicInteger ran = new AtomicInteger();
    replaceHandler(request -> {
      ran.incrementAndGet();
      return Future.succeededFuture(Payload.of(large));
    });
    Promise<List<Future<Void>>> asked = Promise.promise();
    ((VertxInternal) vertx).createWorkerContext().runOnContext(busy -> {
      List<Future<Void>> all = IntStream.range(0, count).mapToObj(i -> ask(Payload.of("x"), 60_000).<Void>mapEmpty())
          .toList();
      Awaitility.await().atMost(60, TimeUnit.SECONDS)
          .until(() -> client.budget().reserved() > client.budget().maxBytes() / 2 && handlers.open() == 0);
      asked.complete(all);
    });

    List<Future<Void>> all = await(asked.future());
    Awaitility.await().until(() -> all.stream().allMatch(Future::isComplete));
    assertThat(all).filteredOn(Future::failed).isNotEmpty().hasSize(count - ran.get())
        .allMatch(refused -> failureCode(refused) == ErrorCode.OVERLOADED);
  }

  /** A rejection would say that the handler has not run. */
  @Test
  void aReplyThatTheCallerCannotDecodeIsNoRejection() {
    record Unreadable() {}

    Codec.register(Unreadable.class, new Codec<>() {
      @Override
      public Buffer encode(Unreadable value) {
        return Buffer.buffer();
      }

      @Override
      public Unreadable decode(Buffer bytes) {
        throw new IllegalArgumentException("thrown on purpose");
      }
    });
    replaceHandler(request -> Future.succeededFuture(Payload.of(new Unreadable())));
    assertThat(failureCode(ask(Payload.of("x"), 60_000))).isEqualTo(ErrorCode.UNREADABLE_REPLY);
  }

  /** A leadership is handed over once nothing is open, and a node leaves once it leads nothing. */
  @Test
  void aShardIsHandedOverAlsoWhenAHandlerNeverAnswers() {
    ask("hang");
    Awaitility.await().until(() -> held.size() == 1);
    ticker.advance(TIMEOUT);
    await(client.messenger().<Ack>request(client.messenger().busId(),
        new PauseRequests(ShardId.of(1), 60_000, true), 60_000));
    assertThat(valueOf(front, "borough.handler.outlived.total")).isEqualTo(1);
  }

  @Test
  void theStreamsOfARequestThatOutlivedItsDeadlineEndOnBothSides() {
    Promise<Void> told = Promise.promise();
    Promise<Void> called = Promise.promise();
    Promise<Payload> late = Promise.promise();
    replaceHandler(request -> {
      request.payload().stream("in").exceptionHandler(told::tryFail).handler(buffer -> { });
      called.complete();
      return late.future();
    });
    TestSource asked = TestSource.endless(vertx);
    Future<Payload> request = ask(Payload.of("x").stream("in", asked));
    await(called.future());
    ticker.advance(TIMEOUT);
    assertThat(failureCode(request)).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(failureCode(told.future())).isEqualTo(ErrorCode.STREAM_RESET);
    Awaitility.await().until(() -> valueOf(front, "borough.handler.outlived.total") == 1);
    TestSource answered = TestSource.endless(vertx);
    late.complete(Payload.of("late").stream("out", answered));
    Awaitility.await().until(() -> asked.isLetGo() && answered.isLetGo());
    assertThat(client.streams().stats().sending()).isZero();
    assertThat(client.streams().stats().receiving()).isZero();
  }

  /** The others' actors have their own idea of the partition's entries. */
  @Test
  void aNodeWithoutThePartitionsActorsRefusesAndNamesThem() {
    client.membership().setPatterns(List.of("ord*"), List.of(), List.of()); // as if another node had them
    Awaitility.await().until(() -> client.membership().turnsOf("orders") != null);
    Future<Payload> request = Awaitility.await().until(() -> ask(Payload.of("hello"), 1_000), // until its deadline
        asked -> failureCode(asked) != ErrorCode.TIMEOUT); // which may pass during an attempt
    assertThat(failureCode(request)).isEqualTo(ErrorCode.NO_HANDLER);
    assertThat(request.cause()).hasMessageContaining("\"ord*\"");
  }

  /** The application deploys them when the node has started, and callers come from other nodes before. */
  @Test
  void aRequestWaitsForTheHandlersOfANodeThatStarts() {
    await(FunctionHandler.undeployAll(vertx));
    Future<Payload> early = ask(Payload.of("hello"), 60_000);
    vertx.setTimer(1, later -> deploy(this::serve));
    assertThat(await(early).<String>body()).isEqualTo("hello");
  }

  @Test
  void theRequestsThatWaitForHandlersHaveABound() {
    await(FunctionHandler.undeployAll(vertx));
    List<Future<Payload>> early =
        IntStream.rangeClosed(0, MAX_OPEN).mapToObj(i -> ask(Payload.of("hello"), 60_000)).toList();
    Awaitility.await().until(() -> early.stream().anyMatch(Future::isComplete));
    assertThat(early.stream().filter(Future::isComplete).map(Futures::failureCode))
        .containsOnly(ErrorCode.OVERLOADED);
  }

  /** The caller was told that nobody knows; what begins after that is work for nobody. */
  @Test
  void aHandlerIsNotCalledAfterTheDeadline() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    AtomicInteger calls = new AtomicInteger();
    await(FunctionHandler.undeployAll(vertx));
    await(vertx.deployVerticle(new HandlerVerticle(handlers, new RequestVerticle() {
      @Override
      protected Future<Payload> handle(Request request) {
        calls.incrementAndGet();
        begun.countDown();
        try {
          goOn.await();
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
        return Future.succeededFuture();
      }
    }, new RequestLimit(MAX_OPEN, 0)), new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    Future<Payload> first = ask("a");
    begun.await();
    Future<Payload> second = ask("b");
    Awaitility.await().until(() -> handlers.open() == 2);
    ticker.advance(TIMEOUT);
    assertThat(List.of(failureCode(first), failureCode(second))).containsOnly(ErrorCode.TIMEOUT);
    Awaitility.await().until(() -> handlers.open() == 0);
    goOn.countDown();
    await(ask("c"));
    assertThat(calls).as("a and c").hasValue(2);
  }

  private static String logOf(Runnable action) {
    PrintStream before = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    try {
      action.run();
    } finally {
      System.setErr(before);
    }
    return log.toString(StandardCharsets.UTF_8);
  }

  /** The caller hears a message without a stack trace; without the log nobody would find the line that failed. */
  @Test
  void aFailureIsLoggedWithItsStackAndCountedAndARefusalIsNot() {
    String log = logOf(() -> {
      for (String what : List.of("throw", "fail")) {
        assertThat(failureCode(client.request("or\nders", Payload.of(what), new RequestOptions())))
            .isEqualTo(ErrorCode.HANDLER_FAILED);
      }
      assertThat(failureCode(ask("refuse"))).isEqualTo(ErrorCode.HANDLER_REFUSED);
    });
    assertThat(log).contains("ERROR", "for partition or\\nders", FunctionHandler.class.getName(),
        "IllegalStateException: thrown on purpose", "IllegalArgumentException: failed on purpose",
        "at " + getClass().getName() + ".serve").doesNotContain("refused on purpose");
    assertThat(valueOf(front, "borough.handler.failures.total")).isEqualTo(2);
  }

  /** Its codes mean nothing to a caller who has asked this one. */
  @Test
  void theRefusalOfAnotherHandlerIsNoAnswer() {
    String log = logOf(() -> assertThat(failureCode(ask("ask"))).isEqualTo(ErrorCode.HANDLER_FAILED));
    assertThat(log).contains("refused on purpose");
  }

  @Test
  void aFloodOfFailuresIsCountedAndNotLogged() {
    int many = 5 * HandlerFailureLog.LINES;
    String log = logOf(() -> {
      List<Future<Payload>> failed = IntStream.range(0, many).mapToObj(i -> ask("throw")).toList();
      Awaitility.await().until(() -> failed.stream().allMatch(Future::isComplete));
    });
    assertThat(valueOf(front, "borough.handler.failures.total")).isEqualTo(many);
    assertThat(log.split("ERROR")).hasSizeLessThan(many);
  }

  /** Read to an end that never comes, it would cost both nodes for as long as they live. */
  @Test
  void theStreamsOfAReplyOverThePlainBusAreGivenUp() {
    await(client.exposed().add("desk", "orders", new BusOptions(), pattern -> { }));
    assertThat(logOf(() -> assertThatThrownBy(() -> await(vertx.eventBus().request("desk", "stream")))
        .hasMessageContaining("UNREADABLE_REPLY"))).contains("[endless]");
    Awaitility.await().until(() -> client.streams().stats().sending() + client.streams().stats().receiving() == 0);
  }
}
