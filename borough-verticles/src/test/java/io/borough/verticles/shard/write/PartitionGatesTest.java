package io.borough.verticles.shard.write;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.Ack;
import io.borough.impl.message.DeadlockMessages.HeldWriteReply;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The order of turns and direct writes on a shard's leader, without Raft. */
@UnitTest
class PartitionGatesTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final long TERM = 7;

  private final List<InFlightEntry> proposed = new ArrayList<>();
  private final CommandBatcher commit =
      Batchers.of(new RaftOptions(), () -> FeatureLevel.NEWEST, level -> true, proposed::add, Ticker.SYSTEM);

  private static <M extends WireMessage> TestInbound<M> inbound(M message, Promise<WireMessage> answer, long withinMs) {
    return new TestInbound<>(message, busId("a"), System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(withinMs), answer);
  }

  private Promise<WireMessage> write(String partition, long turn, long nextMs) {
    Promise<WireMessage> answer = Promise.promise();
    byte[] put = Command.of(partition, new Mutation.Put(Buffer.buffer("k"), Buffer.buffer("v"))).toBytes();
    commit.add(inbound(new WriteRequest(SHARD, null, put, turn, nextMs), answer, 5_000));
    commit.flush();
    return answer;
  }

  private Promise<WireMessage> begin(String partition, long withinMs) {
    return begin(partition, withinMs, withinMs);
  }

  private Promise<WireMessage> begin(String partition, long withinMs, long openMs) {
    Promise<WireMessage> answer = Promise.promise();
    commit.begin(inbound(new BeginTurn(SHARD, partition, TERM, false, openMs, false), answer, withinMs),
        new TurnReadings(() -> 0, () -> 0, () -> 0));
    return answer;
  }

  private Promise<WireMessage> end(String partition, long turn, long term) {
    Promise<WireMessage> answer = Promise.promise();
    commit.end(inbound(new EndTurn(SHARD, partition, turn), answer, 5_000), term);
    commit.flush();
    return answer;
  }

  private static long turnOf(Promise<WireMessage> begun) {
    return ((TurnBegun) begun.future().result()).turn();
  }

  private static ErrorCode codeOf(Promise<WireMessage> answer) {
    return ((BoroughException) answer.future().cause()).code();
  }

  private void applyAll() {
    for (InFlightEntry entry : List.copyOf(proposed)) {
      int count = LogEntry.of(entry.encode(0)).commands().size();
      entry.setResults(Collections.nCopies(count, new CommandResult(CommandResult.Status.APPLIED, 1)));
      proposed.remove(entry);
      commit.applied(entry);
    }
  }

  /** A turn that began earlier would read a value that is about to change. */
  @Test
  void aTurnBeginsWhenFormerWritesToItsPartitionAreApplied() {
    write("p", 0, 0);
    Promise<WireMessage> turn = begin("p", 5_000);
    assertThat(turn.future().isComplete()).isFalse();
    assertThat(turnOf(begin("other", 5_000))).isPositive();
    applyAll();
    assertThat(turnOf(turn)).isPositive();
  }

  @Test
  void aPipelineLearnsWhetherAnyDirectWriteWaitsForIt() {
    begin("p", 5_000);
    write("other", 0, 0);
    assertThat(holdsAnyWrite("p")).isFalse();
    write("p", 0, 0);
    assertThat(holdsAnyWrite("p")).isTrue();
  }

  private boolean holdsAnyWrite(String partition) {
    Promise<WireMessage> answer = Promise.promise();
    commit.findHeld(inbound(new HeldWriteRequest(SHARD, partition, null, null), answer, 5_000));
    return ((HeldWriteReply) answer.future().result()).held();
  }

  @Test
  void directWritesWaitForTheTurnAndFollowItInTheLog() {
    long turn = turnOf(begin("p", 5_000));
    Promise<WireMessage> direct = write("p", 0, 0);
    assertThat(proposed).isEmpty();
    Promise<WireMessage> first = write("p", turn, 1_000);
    Promise<WireMessage> second = write("p", turn, 0); // builds on the first, which is not applied yet
    applyAll();
    assertThat(first.future().succeeded()).isTrue();
    assertThat(second.future().succeeded() && direct.future().succeeded()).isFalse();
    applyAll();
    assertThat(second.future().succeeded() && direct.future().succeeded()).isTrue();
    assertThat(codeOf(write("p", turn, 0))).as("the turn is over").isEqualTo(ErrorCode.NOT_LEADER);
  }

  @Test
  void aTurnThatHasWrittenNothingEndsInItsTerm() {
    long turn = turnOf(begin("p", 5_000));
    assertThat(end("p", turn, TERM).future().result()).isEqualTo(new Ack());
    assertThat(codeOf(end("p", turn, TERM))).isEqualTo(ErrorCode.NOT_LEADER);
    assertThat(codeOf(end("p", turnOf(begin("p", 5_000)), TERM + 1))).isEqualTo(ErrorCode.NOT_LEADER);
  }

  /** Otherwise the fields of an actor would stay what they were before the write. */
  @Test
  void aTurnHearsOfDirectWritesSinceTheLastOne() {
    long before = ((TurnBegun) begin("p", 5_000).future().result()).directWrite();
    assertThat(before).isZero();
    write("p", 1, 0);
    applyAll();
    Promise<WireMessage> next = begin("p", 5_000);
    assertThat(((TurnBegun) next.future().result()).directWrite()).as("a turn's write").isZero();
    end("p", turnOf(next), TERM);
    write("p", 0, 0);
    applyAll();
    assertThat(((TurnBegun) begin("p", 5_000).future().result()).directWrite()).isPositive();
  }

  /** A transaction that only reads has the leader compare revisions: the room that it read stays open. */
  @Test
  void aTurnHearsNothingOfWritesThatOnlyCompare() {
    Promise<WireMessage> answer = Promise.promise();
    byte[] compares = new Command("p", 0, List.of(new Command.Condition(Buffer.buffer("k"), 0)), List.of()).toBytes();
    commit.add(inbound(new WriteRequest(SHARD, null, compares, 0, 0), answer, 5_000));
    commit.flush();
    applyAll();
    assertThat(((TurnBegun) begin("p", 5_000).future().result()).directWrite()).isZero();
  }

  /** Nobody would end it, and the partition would take no direct write until its own deadline. */
  @Test
  void aTurnWhoseCallerHasGivenUpDoesNotBegin() {
    write("p", 0, 0);
    Promise<WireMessage> late = begin("p", 0);
    applyAll();
    assertThat(late.future().succeeded()).isFalse();
    commit.expire();
    assertThat(write("p", 0, 0).future().isComplete()).isFalse();
    assertThat(proposed).as("the write does not wait for the turn").hasSize(1);
  }

  /** The actor of a busy shard would otherwise be given up again and again, and its streams with it. */
  @Test
  void aTurnHearsNothingOfDirectWritesToOtherPartitions() {
    write("p", 0, 0);
    applyAll();
    TurnBegun first = (TurnBegun) begin("p", 5_000).future().result();
    end("p", first.turn(), TERM);
    for (int i = 0; i < 20_000; i++) { // some times the slots that partitions share
      write("other-" + i, 0, 0);
      applyAll();
    }
    assertThat(commit.directWrites(List.of("p"))).containsExactly(first.directWrite());
    write("p", 0, 0);
    applyAll();
    assertThat(((TurnBegun) begin("p", 5_000).future().result()).directWrite()).isGreaterThan(first.directWrite());
  }

  @Test
  void fiveThousandWritesWaitForOneTurn() {
    long turn = turnOf(begin("p", 5_000));
    List<Promise<WireMessage>> held = Stream.generate(() -> write("p", 0, 0)).limit(5_000).toList();
    write("p", turn, 0);
    while (!proposed.isEmpty()) {
      applyAll();
    }
    assertThat(held).allMatch(answer -> answer.future().succeeded());
  }

  @Test
  void heldWritesThatFillTheShardGiveWayToTheTurnsAndWritesOfOthers() {
    List<Promise<WireMessage>> held = new ArrayList<>();
    for (int slow = 0; slow < 17; slow++) {
      turnOf(begin("slow" + slow, 5_000));
      for (int i = 0; i < 1_000; i++) {
        held.add(write("slow" + slow, 0, 0));
      }
    }
    assertThat(commit.waiting()).isEqualTo(RaftOptions.DEFAULT_MAX_QUEUED_COMMANDS);
    Promise<WireMessage> direct = write("p", 0, 0);
    Promise<WireMessage> ofTurn = write("q", turnOf(begin("q", 5_000)), 0);
    applyAll();
    applyAll();
    assertThat(List.of(direct, ofTurn)).allMatch(answer -> answer.future().succeeded());
    assertThat(held).filteredOn(answer -> !answer.future().isComplete()).hasSize(commit.waiting());
  }

  @Test
  void queuedWritesThatFillTheShardGiveWayToOthersFromTheLastOneOn() {
    List<Promise<WireMessage>> flood = new ArrayList<>();
    for (int i = 0; i <= RaftOptions.DEFAULT_MAX_QUEUED_COMMANDS; i++) { // the first ones are in flight
      flood.add(write("flood", 0, 0));
    }
    while (!write("flood", 0, 0).future().failed()) {
      assertThat(commit.waiting()).isLessThanOrEqualTo(RaftOptions.DEFAULT_MAX_QUEUED_COMMANDS);
    }
    Promise<WireMessage> other = write("p", turnOf(begin("p", 5_000)), 0);
    while (!proposed.isEmpty()) {
      applyAll();
    }
    assertThat(other.future().succeeded()).isTrue();
    assertThat(flood.subList(0, 10_000)).allMatch(answer -> answer.future().succeeded());
  }

  /** The turn's commit handlers are called by this answer. */
  @Test
  void theOutcomeOfATurnsWriteIsToldWhenTheReplicaAppliesItLater() {
    for (CommandResult.Status status : List.of(CommandResult.Status.APPLIED, CommandResult.Status.REFUSED)) {
      long turn = turnOf(begin("p", 5_000));
      write("p", turn, 0);
      InFlightEntry entry = proposed.remove(0);
      entry.markAppended();
      commit.failed(entry, ErrorCode.LEADERSHIP_LOST.failure("this replica has stopped leading"));
      byte[] put = Command.of("p", new Mutation.Put(Buffer.buffer("k"), Buffer.buffer("v"))).toBytes();
      Promise<WireMessage> outcome = Promise.promise();
      commit.outcome(inbound(TurnOutcomeRequest.of(SHARD, turn, put), outcome, 5_000));
      assertThat(outcome.future().isComplete()).isFalse();
      entry.setResults(List.of(new CommandResult(status, 9)));
      assertThat(outcome.future().isComplete()).isTrue();
      assertThat(outcome.future().result())
          .isEqualTo(status == CommandResult.Status.APPLIED ? new WriteReply(9) : null);
    }
  }

  /** No handler can keep a partition for ever. */
  @Test
  void aTurnIsOverAtItsDeadline() {
    long turn = turnOf(begin("p", 5_000, 0));
    Promise<WireMessage> direct = write("p", 0, 0);
    commit.expire();
    applyAll();
    assertThat(direct.future().succeeded()).isTrue();
    assertThat(codeOf(write("p", turn, 0))).isEqualTo(ErrorCode.NOT_LEADER);
    assertThat(commit.isIdle()).isTrue();
  }

  /** Returns the permit of a partition whose first turn is applied. */
  private GatePermit permitOf(String partition) {
    TurnBegun first = (TurnBegun) begin(partition, 5_000).future().result();
    assertThat(first.permit().tryBegin(5_000, false)).as("a turn beside the open one").isNull();
    write(partition, first.turn(), 0);
    applyAll();
    return first.permit();
  }

  /** The holder does nothing here, like one whose thread another actor blocks. */
  @Test
  void aDirectWriteRevokesAnUnusedPermitWithoutWaiting() {
    GatePermit permit = permitOf("p");
    assertThat(commit.isIdle()).isTrue();
    write("p", 0, 0);
    assertThat(proposed).hasSize(1);
    assertThat(permit.tryBegin(5_000, false)).isNull();
  }

  @Test
  void aDirectWriteWaitsForOneTurnOfAPermit() {
    GatePermit permit = permitOf("p");
    long turn = permit.tryBegin(60_000, false).turn();
    Promise<WireMessage> direct = write("p", 0, 0);
    assertThat(proposed).isEmpty();
    Promise<WireMessage> ofTurn = write("p", turn, 0);
    assertThat(permit.tryBegin(60_000, false)).isNull();
    applyAll();
    assertThat(List.of(ofTurn, direct)).allMatch(answer -> answer.future().succeeded());
  }

  /** A backup would otherwise hold the messages while a message's turn is open. */
  @Test
  void aPauseOfMessagesFindsTheTurnsOfPermitsAndLetsNoneBegin() {
    GatePermit unused = permitOf("p");
    GatePermit used = permitOf("q");
    long turn = used.tryBegin(60_000, true).turn();
    commit.pauseMessages(60_000);
    assertThat(commit.hasMessageTurns()).isTrue();
    assertThat(end("q", turn, TERM).future().succeeded()).isTrue();
    assertThat(List.of(unused, used)).allMatch(permit -> permit.tryBegin(60_000, true) == null);
    assertThat(((TurnBegun) begin("p", 5_000).future().result()).permit()).isNull();
  }

  /** A direct write may have passed the turn. */
  @Test
  void theTurnOfAReleasedPermitWritesNothing() {
    GatePermit permit = permitOf("p");
    long turn = permit.tryBegin(60_000, false).turn();
    permit.release();
    assertThat(permit.isHeld()).isFalse();
    assertThat(codeOf(write("p", turn, 0))).isEqualTo(ErrorCode.NOT_LEADER);
  }

  /** The actors of a redeployed pattern have other runners than those before them. */
  @Test
  void aFormerHolderLeavesThePermitOfTheNextOneAlone() {
    GatePermit former = permitOf("p");
    GatePermit next = permitOf("p");
    assertThat(former.tryBegin(60_000, false)).isNull();
    former.release();
    assertThat(next.tryBegin(60_000, false)).isNotNull();
    assertThat(codeOf(begin("p", 5_000))).isEqualTo(ErrorCode.UNAVAILABLE);
  }

  @Test
  void whatWaitsForATurnIsRefusedWithTheLeadership() {
    turnOf(begin("p", 5_000));
    Promise<WireMessage> direct = write("p", 0, 0);
    commit.failQueued(write -> write.fail(ErrorCode.NOT_LEADER.failure("another node leads")));
    assertThat(codeOf(direct)).isEqualTo(ErrorCode.NOT_LEADER);
    assertThat(commit.isIdle()).isTrue();
  }
}
