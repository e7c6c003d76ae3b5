package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Subscribers;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.codec.Codec;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.async.HeapUse;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.RequestOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Actors with 100 kB of state on a node that may give 500 kB to idle ones, and as much to those with requests. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActorMemoryTest {
  private static final int HEAP_BYTES = 4_000_000;
  private static final int STATE_BYTES = 100_000;

  private final Queue<Promise<Payload>> open = new ConcurrentLinkedQueue<>();
  private volatile HeapUse heap = HeapUse.NONE;
  private ActorNode node;

  private final class SmallHeap implements Ticker, Environment {
    @Override
    public long nanos() {
      return RunningTime.TICKER.nanos();
    }

    @Override
    public Environment environment() {
      return this;
    }

    @Override
    public long heapBytes() {
      return HEAP_BYTES;
    }

    @Override
    public HeapUse heapUse() {
      return heap;
    }
  }

  private class Plain extends PartitionActor {
    private final Subscribers<Buffer> members = new Subscribers<>();

    @Override
    public Future<Payload> turn(Turn turn) {
      Promise<Payload> reply = Promise.promise();
      switch (String.valueOf(turn.payload().<String>body())) {
        case "quick" -> reply.complete(Payload.of(null));
        case "weigh" -> {
          turn.weighFields(STATE_BYTES, true);
          reply.complete(Payload.of(null));
        }
        case "join" -> reply.complete(Payload.of(null).stream("news", members.add()));
        case "call" -> turn.request("actor-callee", Payload.of("quick"), new RequestOptions()).onComplete(reply);
        default -> open.add(reply);
      }
      return reply.future();
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return Future.<Payload>future(open::add).mapEmpty();
    }
  }

  private final class Cart extends Plain {
    private final Value<Buffer> items = declareValue("items", Codec.buffer(), null);

    @Override
    public Future<Payload> turn(Turn turn) {
      if ("fill".equals(turn.payload().body())) {
        items.set(Buffer.buffer(new byte[STATE_BYTES]));
        return Future.succeededFuture(Payload.of(null));
      }
      return super.turn(turn);
    }
  }

  private final class Reader extends Plain {
    @Override
    public Future<Void> activate(ReadTurn state) {
      return state.get(Buffer.buffer("field")).otherwiseEmpty().mapEmpty();
    }
  }

  private void start(Vertx vertx, boolean declares) {
    node = new ActorNode(vertx, declares ? Cart::new : Reader::new, new DeploymentOptions(), 100, new SmallHeap());
    node.stored = "x".repeat(STATE_BYTES);
  }

  @AfterEach
  void allMemoryIsFreedWithTheActors() {
    node.undeploy();
    Awaitility.await().until(() -> node.metric("actors.idle.bytes") == 0 && node.metric("actors.active.bytes") == 0
        && node.metric("actors.waiting") == 0);
    node.close();
  }

  private Future<Payload> ask(int partition, String what) {
    return node.client.request("actor-" + partition, Payload.of(what), new RequestOptions().setTimeoutMs(60_000));
  }

  private void touch(int partitions, String what) {
    IntStream.range(0, partitions).forEach(i -> node.answered(ask(i, what)));
  }

  /** Opens turns until their actors fill the memory. The node has learnt their size by then. */
  private void fillWithOpenTurns() {
    touch(12, "quick");
    IntStream.range(100, 104).forEach(i -> ask(i, "slow"));
    Awaitility.await().until(() -> open.size() == 4);
  }

  @Test
  void theActorsThatWereIdleForLongestMakeRoom(Vertx vertx) {
    start(vertx, true);
    touch(10, "quick");
    Awaitility.await().until(() -> node.metric("actors.displaced.total") == 6 && node.metric("actors") == 4);
    assertThat(node.metric("actors.idle.bytes")).isBetween(4L * STATE_BYTES, HEAP_BYTES / 8L);

    node.answered(ask(6, "quick"));
    assertThat(node.metric("actors.activated.total")).isEqualTo(10);
  }

  @Test
  void aValueCountsFromWhenItIsWritten(Vertx vertx) {
    start(vertx, true);
    node.stored = null;
    touch(6, "fill");
    Awaitility.await().until(() -> node.metric("actors") == 4);
  }

  @Test
  void fieldsCountWhenTheirActorReportsThem(Vertx vertx) {
    start(vertx, false);
    touch(6, "weigh");
    Awaitility.await().until(() -> node.metric("actors") == 4);
  }

  /** Its actor may have kept only a sum of what it has read, and would be activated again for every request. */
  @Test
  void whatAnActivationHasReadDoesNotEvictItsActor(Vertx vertx) {
    start(vertx, false);
    touch(6, "quick");
    assertThat(node.metric("actors")).isEqualTo(6);
  }

  @Test
  void aFullHeapEvictsActorsHoweverLittleTheyWeigh(Vertx vertx) {
    start(vertx, false);
    touch(10, "quick");
    heap = new HeapUse(HEAP_BYTES * 4 / 5, HEAP_BYTES * 4 / 5, HEAP_BYTES);
    Awaitility.await().until(() -> node.answered(ask(0, "quick")) != null && node.metric("actors") <= 5);
  }

  /** The node does not know the size of the first actors, so it has to stop their loads. */
  @Test
  void aBurstOfDeclaredValuesStaysWithinTwiceTheLimit(Vertx vertx) {
    start(vertx, true);
    answerBurst();
  }

  @Test
  void soDoesABurstOfReadsWhoseFailuresTheActorsIgnore(Vertx vertx) {
    start(vertx, false);
    answerBurst();
  }

  private void answerBurst() {
    List<Future<Payload>> burst = IntStream.range(0, 30).mapToObj(i -> ask(i, "slow")).toList();
    node.answerUntil(() -> open.size() + node.metric("actors.waiting") + burst.stream().filter(Future::failed).count()
        == burst.size());
    assertThat(open).hasSizeBetween(4, 10);

    node.answerUntil(() -> {
      for (Promise<Payload> turn = open.poll(); turn != null; turn = open.poll()) {
        turn.complete(Payload.of(null));
      }
      return burst.stream().allMatch(Future::isComplete);
    });
    burst.stream().filter(Future::failed) // only if the machine has stalled for seconds
        .forEach(late -> assertThat(ActorNode.failureOf(late)).isEqualTo(ErrorCode.OVERLOADED));
  }

  @Test
  void aRequestThatFindsNoMemoryInTimeIsRefusedAsSafeToRepeat(Vertx vertx) {
    start(vertx, true);
    fillWithOpenTurns();
    ask(104, "slow");
    Awaitility.await().until(() -> open.size() + node.metric("actors.waiting") == 5);

    Future<?> refused = node.sendOnce("actor-late", false, 2_000);
    node.answerUntil(refused::isComplete);
    assertThat(ActorNode.failureOf(refused)).isEqualTo(ErrorCode.OVERLOADED);
  }

  /** The calling turn would otherwise wait for the memory that its own actor holds. */
  @Test
  void aTurnsCallGetsMemoryBeforeOtherActivations(Vertx vertx) {
    start(vertx, true);
    fillWithOpenTurns();
    ask(104, "slow");
    ask(105, "slow");
    Awaitility.await().until(() -> node.metric("actors.waiting") > 0);

    node.answered(ask(11, "call")); // an idle actor, which needs no load
  }

  /** The node may give 250 kB to these payloads, and each counts twice. */
  @Test
  void aTimerWhosePayloadFindsNoMemoryComesAgainWithoutAFailure(Vertx vertx) {
    start(vertx, true);
    node.stored = null;
    Messenger messenger = node.client.messenger();
    Buffer timer = StoredTimer.of(Payload.of("x".repeat(60_000)), 0).toBuffer();
    await(messenger.handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredTimerRequest.class, read -> read.reply(new ReadReply(List.of(new ReadResult(timer, 1, 1)))))));
    IntFunction<Future<?>> fire = i -> messenger.request(messenger.busId(), new FireTimer(ShardId.of(1), "actor-" + i,
        List.of(new DueTimer("actor-" + i, Buffer.buffer("id"), 1)), 1, false), 60_000);
    List<Future<?>> first = List.of(fire.apply(0), fire.apply(1));
    node.answerUntil(() -> open.size() == 2);

    assertThat(ActorNode.failureOf(fire.apply(2))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(node.writes).isEmpty();
    open.remove().complete();
    node.answerUntil(() -> first.stream().anyMatch(Future::succeeded));
    fire.apply(2);
    node.answerUntil(() -> open.size() == 2);
  }

  @Test
  void actorsWithStreamsHaveALimitOfTheirOwn(Vertx vertx) {
    start(vertx, true);
    List<Future<?>> streams = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      Promise<Void> ended = Promise.promise();
      node.answered(ask(i, "join")).stream("news").exceptionHandler(ended::tryFail).handler(news -> { });
      streams.add(ended.future());
    }
    assertThat(ActorNode.failureOf(streams.get(9))).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(streams.subList(0, 9)).noneMatch(Future::isComplete);
    node.answered(ask(10, "quick"));
  }
}
