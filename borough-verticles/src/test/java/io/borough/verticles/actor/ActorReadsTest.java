package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.ActorOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Reads between turns, whose writes are applied when the test wants it. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ActorReadsTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Promise<Void>> held = new ConcurrentLinkedQueue<>();
  private final AtomicInteger activations = new AtomicInteger();
  private final AtomicInteger commits = new AtomicInteger();
  private ActorNode node;

  /** Counts turns in a field. "hold" waits for the test. */
  private final class Counter extends PartitionActor {
    private int turns;

    @Override
    public Future<Void> activate(ReadTurn state) {
      activations.incrementAndGet();
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      turns++;
      turn.put(KEY, KEY);
      turn.onCommit(revision -> commits.incrementAndGet());
      return heldIfAsked(turn).map(done -> Payload.of("turn " + turns));
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return heldIfAsked(read).map(done -> Payload.of("after " + turns));
    }

    private Future<Void> heldIfAsked(ReadTurn request) {
      if (!"hold".equals(request.payload().body())) {
        return Future.succeededFuture();
      }
      Promise<Void> promise = Promise.promise();
      held.add(promise);
      return promise.future();
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Counter::new, new ActorOptions().setReadWaitMs(60_000));
    node.answered(node.turn("")); // has the partition's actor made
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String answered(Future<Payload> request) {
    return node.answered(request).body();
  }

  /** Otherwise the log would take the second write without the first, or both after another leader's writes. */
  @Test
  void aTurnsWriteBuildsOnTheOneBeforeItAndCountsInItsTermAlone() {
    Future<Payload> first = node.turn("hold");
    Promise<Void> turning = take(held);
    Future<Payload> second = node.turn("");
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    turning.complete();
    List<Inbound<WriteRequest>> writes = List.of(take(node.writes), take(node.writes));
    List<EncodedCommand> commands =
        writes.stream().map(write -> EncodedCommand.checked(write.message().command())).toList();
    assertThat(commands).extracting(EncodedCommand::term).containsExactly(7L, 7L);
    assertThat(commands.get(0).conditions()).isEmpty();
    assertThat(commands.get(1).conditions()).extracting(Condition::revision).containsExactly(Condition.REPLIED);
    writes.forEach(write -> write.reply(new WriteReply(2)));
    await(Future.all(first, second));
  }

  /** It would otherwise undo what the turns of another leader have written. */
  @Test
  void aTimersWriteCountsInItsTermAlone() {
    Messenger messenger = node.client.messenger();
    await(messenger.handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredTimerRequest.class, gone -> gone.reply(new ReadReply(List.of(new ReadResult(null, 0)))))));
    messenger.request(messenger.busId(),
        new FireTimer(ShardId.of(1), "actor-a", List.of(new DueTimer("actor-a", KEY, 1)), 1, false), 60_000);
    assertThat(EncodedCommand.checked(take(node.writes).message().command()).term()).isEqualTo(7);
  }

  /** The actor's fields are ahead of the log, which may still lose the writes. */
  @Test
  void aReadIsCalledWhenAllWritesAreAppliedAndTurnsPassItForOneRoundOfTheLog() {
    node.turn("");
    Inbound<WriteRequest> first = take(node.writes);
    int pipelines = node.pipelines.get();
    Future<Payload> read = node.read("");
    Future<Payload> passed = node.turn("");
    Awaitility.await().until(() -> node.pipelines.get() > pipelines);
    first.reply(new WriteReply(2));
    Inbound<WriteRequest> second = take(node.writes);
    Awaitility.await().until(() -> commits.get() == 2);
    Future<Payload> later = node.turn("");
    Awaitility.await().until(() -> node.metric("turns.waiting") == 2);
    assertThat(node.metric("actors.reads.total")).isZero();
    second.reply(new WriteReply(3));
    assertThat(List.of(answered(passed), answered(read), answered(later)))
        .containsExactly("turn 3", "after 3", "turn 4");
  }

  /** A read must not tell of a write that the log has lost. */
  @Test
  void aReadBehindALostWriteIsAnsweredByTheNextActor() {
    Future<Payload> second = node.turn("");
    Inbound<WriteRequest> write = take(node.writes);
    Future<Payload> read = node.read("");
    write.fail(ErrorCode.REVISION_MISMATCH.failure("lost on purpose"));
    assertThat(answered(read)).isIn("after 0", "after 1"); // by the next actor, before or after the turn's repetition
    answered(second);
  }

  /** Its fields, and what it read from the store, may be of two different states. */
  @Test
  void aReadRunsAgainWhenThePartitionWasWrittenToDirectly() {
    Future<Payload> read = node.read("hold");
    node.directWrite = 5;
    take(held).complete();
    Awaitility.await().until(() -> !node.questions.isEmpty());
    node.questions.remove().reply(new ReadsConfirmed(List.of(node.directWrite)));
    take(held).complete();
    assertThat(await(read).<String>body()).isEqualTo("after 0");
    assertThat(activations).hasValue(2);
    assertThat(node.metrics.methods().figures()).filteredOn(each -> each.failures() > 0).isEmpty();
    assertThat(node.metrics.lastFailures().all()).isEmpty();
  }

  @Test
  void oneActorHasReadsBesideEachOtherAndNeverBesideItsTurn() {
    Future<Payload> one = node.read("hold");
    Future<Payload> other = node.read("hold");
    Awaitility.await().until(() -> held.size() == 2);
    Future<Payload> turn = node.turn("hold");
    Future<Payload> later = node.read("");
    held.remove().complete();
    assertThat(answered(one)).isEqualTo("after 1");
    assertThat(held).hasSize(1);
    held.remove().complete();
    assertThat(answered(other)).isEqualTo("after 1");
    Promise<Void> turning = take(held);
    assertThat(later.isComplete()).isFalse();
    turning.complete();
    assertThat(answered(later)).isEqualTo("after 2");
    await(turn);
  }

  /** It would otherwise answer from fields that another leader's turns have made old. */
  @Test
  void anActorWithoutRequestsEndsWithItsLeadership() {
    node.lead(8);
    Awaitility.await().until(() -> node.metric("actors.moved.total") == 1);
    assertThat(answered(node.read(""))).isEqualTo("after 0");
  }

  /** Who is called at night sees that a turn does not end, and how many wait for it. */
  @Test
  void theNumbersTellOfATurnThatDoesNotEnd() {
    Future<Payload> turn = node.turn("hold");
    Promise<Void> turning = take(held);
    Future<Payload> later = node.read("");
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    assertThat(node.metrics.oldestSeconds(RunningTime.nanos() + TimeUnit.MINUTES.toNanos(1))).isBetween(60L, 120L);
    turning.complete();
    answered(turn);
    answered(later);
    assertThat(node.metrics.oldestSeconds(RunningTime.nanos() + TimeUnit.MINUTES.toNanos(1))).isZero();
    assertThat(List.of(node.metric("turns.waiting"), node.metric("turns.total"), node.metric("actors.reads.total"),
        node.metrics.actors())).containsExactly(0L, 2L, 1L, 1L);
  }

  /** The turns of the longer pattern write what the actor does not know. */
  @Test
  void anActorEndsWhenOthersHaveHadItsPartition() {
    node.turns.remove(node.turns.addActors("room-*", Counter::new, 1));
    assertThat(answered(node.turn(""))).isEqualTo("turn 2");
    node.turns.remove(node.turns.addActors("actor-a*", Counter::new, 1));
    assertThat(answered(node.turn(""))).isEqualTo("turn 1");
    assertThat(activations).hasValue(2);
  }
}
