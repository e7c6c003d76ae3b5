package io.borough.impl.transport;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.InfoRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.PropertyReply;
import io.borough.impl.message.StorageMessages.PropertyRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.SizeReply;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireMessage;
import io.borough.options.StreamOptions;
import io.borough.testing.AdjustableTicker;
import io.borough.testing.Futures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What every carrier of frames does alike: two nodes, each on a Vert.x of its own. */
abstract class MessengerContract {
  private static final ShardId SHARD = ShardId.of(1);
  private static final long LONG_MS = 60_000;
  private static final PropertyRequest ASK = new PropertyRequest(SHARD, "what");

  private final Map<FrameMessenger, LossyCarrier> carriers = new HashMap<>();
  private final AdjustableTicker ticker = new AdjustableTicker();
  private Vertx vertxA;
  private Vertx vertxB;
  private FrameMessenger a;
  private FrameMessenger b;

  /** Starts one more Vert.x that reaches the others. */
  abstract Vertx start();

  /** Ends a Vert.x. */
  abstract void stop(Vertx vertx);

  /** Returns one of two instances that run for all tests. */
  abstract Vertx vertx(int number);

  /** Makes a carrier that reaches those that were made before. */
  abstract Carrier carrier(Vertx vertx);

  @BeforeEach
  void open() {
    vertxA = vertx(0);
    vertxB = vertx(1);
    a = open(vertxA, options());
    b = open(vertxB, options());
    meet(a, b);
  }

  private FrameMessenger open(Vertx vertx, StreamOptions options) {
    LossyCarrier carrier = new LossyCarrier(carrier(vertx));
    FrameMessenger messenger = await(FrameMessenger.open(vertx, carrier, "c1", options, ByteBudget.ofHeap(), ticker));
    carriers.put(messenger, carrier);
    return messenger;
  }

  private static void meet(FrameMessenger one, FrameMessenger other) {
    await().until(() -> one.nodes().contains(other.busId().instance())
        && other.nodes().contains(one.busId().instance()));
  }

  private LossyCarrier lose(FrameMessenger messenger) {
    return carriers.get(messenger).lose();
  }

  @AfterEach
  void close() {
    await(a.close());
    await(b.close());
  }

  private static StreamOptions options() {
    return new StreamOptions().setPingMs(100).setIdleTimeoutMs(1_000);
  }

  /** Answers to other contexts would let the caller's state be touched by two threads. */
  @Test
  void theAnswerOfAnotherNodeComesOnTheCallersContext() {
    serve(vertxB, b, Service.STORAGE, inbound -> {
      assertThat(inbound.from()).isEqualTo(a.busId());
      assertThat(inbound.remainingMs()).isBetween(1L, LONG_MS);
      inbound.reply(new PropertyReply(((PropertyRequest) inbound.message()).property() + "!"));
    });
    Context context = vertxA.getOrCreateContext();
    AtomicReference<Context> answeredOn = new AtomicReference<>();
    AtomicReference<WireMessage> answer = new AtomicReference<>();
    context.runOnContext(go -> a.<PropertyReply>request(b.busId(), ASK, LONG_MS).onSuccess(reply -> {
      answeredOn.set(Vertx.currentContext());
      answer.set(reply);
    }));
    await().until(() -> new PropertyReply("what!").equals(answer.get()));
    assertThat(answeredOn.get()).isSameAs(context);
  }

  /** Encoding within a node would cost a copy of every value. */
  @Test
  void aMessageWithinTheNodeIsHandedOverAsItIs() {
    AtomicReference<WireMessage> seen = new AtomicReference<>();
    PropertyReply reply = new PropertyReply("same");
    serve(vertxA, a, Service.STORAGE, inbound -> {
      seen.set(inbound.message());
      inbound.reply(reply);
    });
    assertThat(await(a.<PropertyReply>request(a.busId(), ASK, LONG_MS))).isSameAs(reply);
    assertThat(seen.get()).isSameAs(ASK);
  }

  /** A message each would cost what the frames are there to save. */
  @Test
  void whatOneTickSaysComesAsOneBatchInOrder() {
    List<List<ScanClose>> batches = new CopyOnWriteArrayList<>();
    List<ScanClose> batch = new ArrayList<>();
    await(onContext(vertxB, () -> b.handle(new MessageDispatcher(Service.STORAGE)
        .on(ScanClose.class, inbound -> batch.add(inbound.message()))
        .onBatchEnd(() -> {
          batches.add(List.copyOf(batch));
          batch.clear();
        }))));
    a.context().runOnContext(tick -> {
      for (int i = 0; i < 1_000; i++) {
        a.send(b.busId(), new ScanClose(i));
      }
    });
    await().until(() -> batches.stream().mapToInt(List::size).sum() == 1_000);
    assertThat(batches).hasSize(1);
    for (int i = 0; i < 1_000; i++) {
      assertThat(batches.get(0).get(i)).isEqualTo(new ScanClose(i));
    }
  }

  /** Small replies reach the caller's loop in a batch, and failures and large replies by themselves. */
  @Test
  void theAnswersOfOneFrameKeepTheirOrder() {
    List<Inbound<?>> calls = new CopyOnWriteArrayList<>();
    serve(vertxB, b, Service.RAFT, calls::add);
    ReadRequest read = ReadRequest.confirmLeadership(SHARD, "p"); // on the lane of the replies
    List<Integer> answered = new CopyOnWriteArrayList<>();
    Context caller = Stream.generate(() -> CallerContext.ofNode(vertxA)).limit(100)
        .filter(each -> Contexts.eventLoop(each) != Contexts.eventLoop(a.context())).findFirst().orElseThrow();
    await(Future.<Void>future(sent -> caller.runOnContext(now -> {
      IntStream.range(0, 5).forEach(i -> a.request(b.busId(), read, LONG_MS).onComplete(done -> answered.add(i)));
      sent.complete();
    })));
    await().until(() -> calls.size() == 5);

    b.context().runOnContext(tick -> {
      calls.get(0).reply(new WriteReply(1));
      calls.get(1).fail(ErrorCode.OVERLOADED.failure("refused"));
      calls.get(2).reply(new WriteReply(1));
      calls.get(3).reply(new ReadReply(List.of(new ReadResult(Buffer.buffer(new byte[ByteBudget.COUNTED_BYTES]), 1))));
      calls.get(4).reply(new WriteReply(1));
    });

    await().until(() -> answered.size() == 5);
    assertThat(answered).containsExactly(0, 1, 2, 3, 4);
  }

  /** Streams and hints count on the order; frames that are split or batches that are cut must not lose it. */
  @Test
  void manyLargeMessagesKeepTheirOrder() {
    List<Long> seen = new CopyOnWriteArrayList<>();
    String filler = "x".repeat(2_000);
    List<Integer> numbers = new ArrayList<>();
    await(onContext(vertxB, () -> b.handle(new MessageDispatcher(Service.ROUTING)
        .on(LeaderHint.class, inbound -> numbers.add(inbound.message().shard().number()))
        .onBatchEnd(() -> seen.add((long) numbers.size())))));
    for (int i = 0; i < 5_000; i++) {
      a.send(b.busId(), new LeaderHint(ShardId.of(i), new NodeId(filler), 1));
    }
    await().until(() -> !seen.isEmpty() && seen.get(seen.size() - 1) == 5_000);
    for (int i = 0; i < 5_000; i++) {
      assertThat(numbers.get(i)).isEqualTo(i);
    }
  }

  /** The caller decides by the code, and by the revision, what it may do next. */
  @Test
  void aFailureTravelsWithItsCodeItsTextAndItsRevision() {
    serve(vertxB, b, Service.STORAGE, inbound -> inbound.fail(ErrorCode.mismatch(42, "it is 42")));
    BoroughException failure = failure(a.request(b.busId(), ASK, LONG_MS));
    assertThat(failure).isInstanceOf(RejectedException.class).hasMessage("it is 42");
    assertThat(failure.code()).isEqualTo(ErrorCode.REVISION_MISMATCH);
    assertThat(((RejectedException) failure).currentRevision()).hasValue(42);
  }

  /** Nothing was done, so the caller may ask again; waiting for its time to run out would help nobody. */
  @Test
  void aPartThatNobodyServesIsUnavailableAtOnce() {
    assertThat(failure(a.request(b.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(failure(a.request(a.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  /** A verticle that is undeployed leaves its part to the next one, and nobody waits for it. */
  @Test
  void aPartIsServedByOneAtATimeUntilItIsUndeployed() {
    VerticleBase first = new Part(a, Inbound::remainingMs);
    String id = await(vertxA.deployVerticle(first));
    Future<WireMessage> unanswered = a.request(a.busId(), ASK, 300);
    assertThat(failure(vertxA.deployVerticle(new Part(a, inbound -> { }))).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    await(vertxA.undeploy(id));
    assertThat(failure(a.request(a.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    await(vertxA.deployVerticle(new Part(a, inbound -> inbound.reply(new Ack()))));
    assertThat(ask(a, a, ASK)).isEqualTo(new Ack());
    assertThat(failure(unanswered).code()).isEqualTo(ErrorCode.TIMEOUT);
  }

  /** A caller must not wait for longer than it said, and cannot know what became of its message. */
  @Test
  void aCallThatIsNotAnsweredTimesOut() {
    serve(vertxB, b, Service.STORAGE, inbound -> { });
    ticker.freeze();
    Future<WireMessage> later = a.request(b.busId(), ASK, 202);
    Future<WireMessage> sooner = a.request(b.busId(), ASK, 200);
    ticker.advance(Duration.ofMillis(201));
    assertThat(failure(sooner).code()).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(later.isComplete()).isFalse();
    ticker.advance(Duration.ofMillis(2));
    assertThat(failure(later).code()).isEqualTo(ErrorCode.TIMEOUT);
  }

  /** Without a bound a node that answers nothing would fill the memory of those that ask. */
  @Test
  void moreCallsThanMayBePendingAreRefused() {
    FrameMessenger small = open(vertxA, options().setMaxPendingCalls(3));
    meet(small, b);
    serve(vertxB, b, Service.STORAGE, inbound -> { });
    for (int i = 0; i < 3; i++) {
      small.request(b.busId(), ASK, LONG_MS);
    }
    BoroughException refused = failure(small.request(b.busId(), ASK, LONG_MS));
    assertThat(refused.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(refused).hasMessageContaining("stream.maxPendingCalls");
    await(small.close());
  }

  /** What the socket does not take must not gather without bound. */
  @Test
  void bytesThatDoNotLeaveAreBounded() {
    FrameMessenger small = open(vertxA, options().setMaxOutboxBytes(65_536));
    meet(small, b);
    serve(vertxB, b, Service.STORAGE, inbound -> inbound.reply(new Ack()));
    LossyCarrier stuck = lose(small);
    String filler = "x".repeat(40_000);
    Future<WireMessage> first = small.request(b.busId(), new PropertyRequest(SHARD, filler), 500);
    small.request(b.busId(), new PropertyRequest(SHARD, filler), 500);
    BoroughException refused = failure(small.request(b.busId(), new PropertyRequest(SHARD, filler), 500));
    stuck.end();
    assertThat(refused.code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(failure(first).code()).isIn(ErrorCode.TIMEOUT, ErrorCode.CONNECTION_LOST);
    await(small.close());
  }

  /** The router tries the next replica: it must not wait for a node that is not there. */
  @Test
  void aNodeThatIsNotOnTheBusIsUnreachableAtOnce() {
    BusId unknown = busId("nobody.0123456789abcdef");
    assertThat(failure(a.request(unknown, ASK, LONG_MS)).code()).isEqualTo(ErrorCode.NODE_UNREACHABLE);
    BusId closed = b.busId();
    await(b.close());
    awaitUnreachable(a, closed);
  }

  /** Whoever waits for a node that stops must hear so, and that its message may have been acted on. */
  @Test
  void callsToANodeThatStopsFailAtOnce() {
    List<BusId> gone = gone(vertxA, a);
    serve(vertxB, b, Service.STORAGE, inbound -> b.close());
    assertThat(failure(a.request(b.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    await().untilAsserted(() -> assertThat(gone).containsExactly(b.busId())); // the calls fail first
    assertThat(failure(b.request(a.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.STOPPED);
  }

  /** The process of a node can end without a word: the cluster manager says so. */
  @Test
  void callsToAVertxThatLeavesFailSoon() {
    Vertx vertxC = start();
    FrameMessenger c = open(vertxC, options());
    meet(a, c);
    List<BusId> gone = gone(vertxA, a);
    serve(vertxC, c, Service.STORAGE, inbound -> vertxC.close());
    lose(c); // it says no goodbye
    assertThat(failure(a.request(c.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    await().untilAsserted(() -> assertThat(gone).containsExactly(c.busId())); // the calls fail first
    stop(vertxC);
  }

  /** A frame can be lost without a word when a socket dies. Its calls were not read, so they may be sent again. */
  @Test
  void aLostFrameIsNoticedByTheNextOne() {
    serve(vertxB, b, Service.STORAGE, inbound -> inbound.reply(new SizeReply(1)));
    assertThat(ask(a, b, ASK)).isEqualTo(new SizeReply(1));
    List<BusId> brokenAtA = broken(vertxA, a);
    List<BusId> brokenAtB = broken(vertxB, b);
    LossyCarrier loss = lose(a);
    Future<WireMessage> lost = a.request(b.busId(), ASK, LONG_MS);
    ticked(a);
    loss.end();
    assertThat(ask(a, b, ASK)).isEqualTo(new SizeReply(1));
    assertThat(failure(lost).code()).isEqualTo(ErrorCode.NODE_UNREACHABLE);
    await().until(() -> brokenAtA.contains(b.busId()) && brokenAtB.contains(a.busId()));
  }

  /** An answer that was lost leaves the caller not knowing, and it must not wait for it. */
  @Test
  void aLostAnswerFailsTheCallByTheNextFrame() {
    AtomicReference<Inbound<?>> asked = new AtomicReference<>();
    serve(vertxB, b, Service.STORAGE, asked::set);
    serve(vertxB, b, Service.RAFT, inbound -> inbound.reply(new Ack()));
    ask(a, b, new InfoRequest(SHARD));
    Future<WireMessage> unanswered = a.request(b.busId(), ASK, LONG_MS);
    await().until(() -> asked.get() != null);
    LossyCarrier loss = lose(b);
    asked.get().reply(new Ack());
    ticked(b);
    loss.end();
    b.send(a.busId(), new ScanClose(1));
    assertThat(failure(unanswered).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    assertThat(ask(a, b, new InfoRequest(SHARD))).isEqualTo(new Ack());
  }

  /** The caller has had no frame on its connection, so it cannot tell by itself what the missing ones held. */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aLostFirstAnswerFailsItsCallAndNoOther(boolean wasGone, boolean writeFails) {
    List<Inbound<?>> asked = new CopyOnWriteArrayList<>();
    FrameMessenger caller = open(vertxA, new StreamOptions().setPingMs(LONG_MS / 2).setIdleTimeoutMs(LONG_MS));
    meet(caller, b);
    serve(vertxB, b, Service.STORAGE, asked::add);
    serve(vertxB, b, Service.RAFT, inbound -> inbound.reply(new Ack()));
    if (wasGone) {
      ask(caller, b, new InfoRequest(SHARD));
      caller.disconnect(b.busId(), "it is silent");
    }
    LossyCarrier loss = writeFails ? carriers.get(b).fail() : lose(b);
    Future<WireMessage> unanswered = caller.request(b.busId(), ASK, 10 * LONG_MS);
    Future<WireMessage> slow = caller.request(b.busId(), ASK, 10 * LONG_MS);
    await().until(() -> asked.size() == 2);
    asked.get(0).reply(new Ack());
    ticked(b);
    loss.end();

    assertThat(ask(caller, b, new InfoRequest(SHARD))).isEqualTo(new Ack());
    await().until(unanswered::isComplete);
    assertThat(failure(unanswered).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    asked.get(1).reply(new Ack());
    assertThat(await(slow)).isEqualTo(new Ack());
    await(caller.close());
  }

  /** A write that has failed may have been read, which only the receiver can say. */
  @Test
  void aLostFirstCallFailsByTheNextFrame() {
    serve(vertxB, b, Service.STORAGE, inbound -> inbound.reply(new Ack()));
    FrameMessenger caller = open(vertxA, new StreamOptions().setPingMs(LONG_MS / 2).setIdleTimeoutMs(LONG_MS));
    meet(caller, b);
    LossyCarrier loss = carriers.get(caller).fail();
    Future<WireMessage> lost = caller.request(b.busId(), ASK, 10 * LONG_MS);
    ticked(caller);
    loss.end();

    assertThat(ask(caller, b, ASK)).isEqualTo(new Ack());
    await().until(lost::isComplete);
    assertThat(failure(lost).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    await(caller.close());
  }

  /** A gap that only a much later frame shows would break streams that have lost nothing. */
  @Test
  void theReceiverHearsOfADroppedMessageWithoutAnotherOne() {
    serve(vertxB, b, Service.STORAGE, inbound -> { });
    FrameMessenger sender = open(vertxA, options().setMaxStreams(1));
    meet(sender, b);
    List<BusId> broken = broken(vertxB, b);

    sender.context().runOnContext(busy -> // no message leaves the queue during this task
        IntStream.rangeClosed(0, 65_536).forEach(each -> sender.send(b.busId(), new ScanClose(1))));

    await().until(() -> broken.contains(sender.busId()));
    await(sender.close());
  }

  /** A process that hangs stays a member for long: only its silence tells. Afterwards it is heard again. */
  @Test
  void aSilentNodeIsGoneUntilItSpeaksAgain() {
    serve(vertxB, b, Service.STORAGE, inbound -> inbound.reply(new Ack()));
    ask(a, b, ASK);
    List<BusId> gone = gone(vertxA, a);
    LossyCarrier hung = lose(b);
    assertThat(failure(a.request(b.busId(), ASK, LONG_MS)).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
    await().untilAsserted(() -> assertThat(gone).containsExactly(b.busId())); // the calls fail first
    hung.end();
    assertThat(ask(a, b, ASK)).isEqualTo(new Ack());
  }

  /** A slow answer from a live node is no reason to give it up. */
  @Test
  void aNodeThatAnswersPingsIsNotGone() {
    List<BusId> gone = gone(vertxA, a);
    serve(vertxB, b, Service.STORAGE, inbound -> vertxB.setTimer(2_500, late -> inbound.reply(new Ack())));
    assertThat(ask(a, b, ASK)).isEqualTo(new Ack());
    assertThat(gone).isEmpty();
  }

  /** A stream has no pending call; who watches must hear all the same, even of a node that never was. */
  @Test
  void aWatchedNodeIsToldGone() {
    List<BusId> gone = gone(vertxA, a);
    a.watch(busId("nobody.0123456789abcdef"));
    await().until(() -> gone.contains(busId("nobody.0123456789abcdef")));
    a.watch(b.busId());
    LossyCarrier hung = lose(b);
    await().until(() -> gone.contains(b.busId()));
    hung.end();
  }

  /** Tests, and small set-ups, run several nodes in one Vert.x, clustered or not. */
  @Test
  void nodesOnOneVertxReachEachOther() {
    for (Vertx vertx : List.of(Vertx.vertx(), vertxA)) {
      FrameMessenger one = open(vertx, options());
      FrameMessenger other = open(vertx, options());
      meet(one, other);
      serve(vertx, other, Service.STORAGE, inbound -> inbound.reply(new Ack()));
      assertThat(ask(one, other, ASK)).isEqualTo(new Ack());
      await(other.close());
      awaitUnreachable(one, other.busId());
      await(one.close());
      if (vertx != vertxA) {
        await(vertx.close());
      }
    }
  }

  private static void serve(Vertx vertx, FrameMessenger messenger, Service service, Handler<Inbound<?>> handler) {
    await(onContext(vertx, () -> messenger.handle(OneHandler.of(service, handler))));
  }

  private static WireMessage ask(FrameMessenger from, FrameMessenger to, WireMessage message) {
    return await(from.request(to.busId(), message, LONG_MS));
  }

  /** Asks a node that was closed: its goodbye may still be on its way, and whoever asks meanwhile cannot know. */
  private static void awaitUnreachable(FrameMessenger from, BusId closed) {
    await().until(() -> failure(from.request(closed, ASK, LONG_MS)).code() == ErrorCode.NODE_UNREACHABLE);
  }

  private static <T> Future<T> onContext(Vertx vertx, Supplier<Future<T>> action) {
    return Future.future(promise -> vertx.getOrCreateContext().runOnContext(go -> action.get().onComplete(promise)));
  }

  private static List<BusId> gone(Vertx vertx, FrameMessenger messenger) {
    List<BusId> peers = new CopyOnWriteArrayList<>();
    await(onContext(vertx, () -> {
      messenger.onPeerLost(peers::add);
      return Future.succeededFuture();
    }));
    return peers;
  }

  private static List<BusId> broken(Vertx vertx, FrameMessenger messenger) {
    List<BusId> peers = new CopyOnWriteArrayList<>();
    await(onContext(vertx, () -> {
      messenger.onLinkBroken(peers::add);
      return Future.succeededFuture();
    }));
    return peers;
  }

  /** Waits until everything asked of a messenger before has been put into frames. */
  private static void ticked(FrameMessenger messenger) {
    for (int i = 0; i < 2; i++) {
      await(Future.<Void>future(promise -> messenger.context().runOnContext(tick -> promise.complete())));
    }
  }

  static BoroughException failure(Future<?> future) {
    return Futures.failure(future, Duration.ofSeconds(30));
  }

  /** Serves the store's part in a verticle. */
  private static final class Part extends VerticleBase {
    private final FrameMessenger messenger;
    private final Handler<Inbound<?>> handler;

    Part(FrameMessenger messenger, Handler<Inbound<?>> handler) {
      this.messenger = messenger;
      this.handler = handler;
    }

    @Override
    public Future<?> start() {
      return messenger.handle(OneHandler.of(Service.STORAGE, handler));
    }
  }
}
