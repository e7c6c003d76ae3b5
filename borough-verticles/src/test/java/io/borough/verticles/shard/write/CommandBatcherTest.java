package io.borough.verticles.shard.write;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.server.RaftFailures;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.junit.jupiter.api.Test;

/** How writes become entries, without Raft. */
@UnitTest
class CommandBatcherTest {
  private static final int KIB = 1_024;

  private final List<InFlightEntry> proposed = new ArrayList<>();
  private final RaftOptions options =
      new RaftOptions().setMaxEntriesInFlight(1).setMaxEntryCommands(3).setMaxEntryBytes(64 * KIB)
          .setMaxQueuedCommands(5).setMaxQueuedBytes(200 * KIB);
  private final ManualTicker ticker = new ManualTicker();
  private CommandBatcher commit =
      Batchers.of(options, () -> FeatureLevel.NEWEST, level -> true, proposed::add, ticker);

  /** Adds a write whose value has so many bytes. */
  private Promise<WireMessage> add(int bytes, long withinMs) {
    Promise<WireMessage> answer = Promise.promise();
    long deadline = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(withinMs);
    Command put = Command.of("p", new Mutation.Put(Buffer.buffer("k"), Buffer.buffer(new byte[bytes])));
    commit.add(new TestInbound<>(new WriteRequest(ShardId.of(1), null, put.toBytes()), busId("a"), deadline, answer,
        ticker));
    return answer;
  }

  private List<Integer> entry(int index) {
    List<Integer> lengths = new ArrayList<>();
    for (EncodedCommand each : LogEntry.of(proposed.get(index).encode(0)).commands()) {
      each.forEach(new ValueLengths(lengths));
    }
    return lengths;
  }

  private static ErrorCode codeOf(Promise<WireMessage> answer) {
    return ((BoroughException) answer.future().cause()).code();
  }

  /** Has an entry applied: each of its writes with one of the revisions, or not by this replica when there are none. */
  private void apply(int index, long... revisions) {
    List<CommandResult> outcomes = new ArrayList<>();
    for (long revision : revisions) {
      outcomes.add(new CommandResult(CommandResult.Status.APPLIED, revision));
    }
    proposed.get(index).setResults(outcomes);
    commit.applied(proposed.get(index));
  }

  /** A late write would leave bytes in a shard that has purged the other half of its split. */
  @Test
  void aWriteOutsideTheArcIsLoggedWithoutItsValues() {
    long point = PartitionHash.of("p");
    add(7, 5_000);
    commit.flush();
    proposed.get(0).within(new Arc(point, point, 1, List.of(), List.of()));
    assertThat(entry(0)).containsExactly(7);

    proposed.get(0).within(new Arc(0, point - 1, 1, List.of(), List.of()));

    assertThat(entry(0)).isEmpty();
    assertThat(LogEntry.of(proposed.get(0).encode(0)).commands()).map(EncodedCommand::partition).containsExactly("p");
  }

  /** A lone write must not wait for company. */
  @Test
  void aloneAWriteGoesAtOnce() {
    add(1, 5_000);
    commit.flush();
    assertThat(proposed).hasSize(1);
  }

  private void addRider() {
    Command removal = Command.of("p", new OutboxChange.RemoveArrived("r", 1));
    commit.add(new TestInbound<>(WriteRequest.rider(ShardId.of(1), removal.toBytes()), busId("a"),
        ticker.nanos() + TimeUnit.SECONDS.toNanos(5), Promise.promise(), ticker));
    commit.flush();
  }

  @Test
  void aRiderWaitsForTheEntryOfAnotherWrite() {
    addRider();
    assertThat(proposed).isEmpty();
    add(1, 5_000);
    commit.flush();
    assertThat(proposed).map(InFlightEntry::writeCount).containsExactly(2);
  }

  @Test
  void eachRiderWithoutAnotherWriteGoesAtItsSecondSweep() {
    for (int entry = 0; entry < 2; entry++) {
      addRider();
      commit.expire();
      assertThat(proposed).hasSize(entry);
      commit.expire();
      apply(entry, 1);
    }
  }

  @Test
  void ridersHoldUpNeitherAHandOverNorTheQueue() {
    addRider();
    addRider(); // half of the queue
    apply(0, 1, 2);
    addRider();
    commit.setHurried(true);
    assertThat(proposed).hasSize(2);
  }

  @Test
  void aWriteDoesNotWaitInThePlaceOfARefusedRider() {
    addRider();
    commit.failQueued(write -> { });
    add(1, 5_000);
    commit.flush();
    assertThat(proposed).hasSize(1);
  }

  /** What gathers while an entry is in flight is the next one, within its bounds, in the order in which it came. */
  @Test
  void whatGathersIsTheNextEntry() {
    add(1, 5_000);
    commit.flush();
    List<Promise<WireMessage>> later = new ArrayList<>();
    for (int bytes = 2; bytes <= 6; bytes++) {
      later.add(add(bytes, 5_000));
      commit.flush();
    }
    assertThat(proposed).hasSize(1);
    apply(0, 1);
    assertThat(entry(1)).containsExactly(2, 3, 4);
    apply(1, 2, 3, 4);
    assertThat(entry(2)).containsExactly(5, 6);
    assertThat(later.get(2).future().result()).isEqualTo(new WriteReply(4));
    assertThat(later.get(3).future().isComplete()).isFalse();
  }

  /** Whoever proposes one entry after the other would otherwise have two in flight from then on. */
  @Test
  void theEndOfAnEntryOfTheLeadersOwnIsToldOnce() {
    List<String> ends = new ArrayList<>();
    commit.propose(timeMs -> new byte[1], () -> ends.add("ended"));
    commit.abandon(ErrorCode.LEADERSHIP_LOST.failure("another node leads"));
    commit.failed(proposed.get(0), ErrorCode.LEADERSHIP_LOST.failure("another node leads"));
    assertThat(ends).containsExactly("ended");
  }

  /** Two small entries cost twice what one does, but large ones must not wait for the disk one after the other. */
  @Test
  void onlyALargeEntryGoesBesideAnother() {
    options.setMaxEntriesInFlight(2).setMaxEntryBytes(400 * KIB).setMaxQueuedBytes(1_000 * KIB);
    commit = Batchers.of(options, () -> FeatureLevel.NEWEST, level -> true, proposed::add, ticker);
    add(1, 5_000);
    commit.flush();
    add(250 * KIB, 5_000);
    commit.flush();
    assertThat(proposed).hasSize(1);
    add(10 * KIB, 5_000);
    commit.flush();
    assertThat(entry(1)).hasSize(2);
    add(300 * KIB, 5_000);
    commit.flush();
    assertThat(proposed).as("not more than are allowed").hasSize(2);
  }

  /** An entry above its bytes would depose the leader. */
  @Test
  void anEntryHasABoundInBytes() {
    add(40 * KIB, 5_000);
    add(30 * KIB, 5_000);
    commit.flush();
    assertThat(entry(0)).hasSize(1);
    assertThat(codeOf(add(64 * KIB, 5_000))).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
  }

  /** Both bounds of the queue, commands and bytes. */
  @Test
  void beyondTheQueueWritesAreRefused() {
    for (int i = 0; i < 5; i++) {
      assertThat(add(1, 5_000).future().isComplete()).isFalse();
    }
    assertThat(codeOf(add(1, 5_000))).isEqualTo(ErrorCode.OVERLOADED);
    commit.failQueued(write -> write.fail(ErrorCode.NOT_LEADER.failure("test")));
    for (int i = 0; i < 3; i++) {
      add(60 * KIB, 5_000);
    }
    Promise<WireMessage> refused = add(60 * KIB, 5_000);
    assertThat(codeOf(refused)).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(refused.future().cause()).hasMessageContainingAll("raft.maxQueuedCommands", "raft.maxQueuedBytes");
  }

  /** Before it is proposed nothing has happened; afterwards nobody knows. The caller must hear which. */
  @Test
  void aDeadlineBeforeAndAfterTheProposal() {
    Promise<WireMessage> proposedWrite = add(1, 60);
    commit.flush();
    Promise<WireMessage> queued = add(1, 60);
    Promise<WireMessage> patient = add(1, 60_000);
    ticker.advanceMs(60);
    commit.expire();
    assertThat(codeOf(proposedWrite)).isEqualTo(ErrorCode.TIMEOUT);
    assertThat(codeOf(queued)).isEqualTo(ErrorCode.NO_QUORUM);
    assertThat(patient.future().isComplete()).isFalse();
    apply(0, 1);
    assertThat(entry(1)).hasSize(1);
    apply(1, 2);
    assertThat(patient.future().result()).isEqualTo(new WriteReply(2));
    assertThat(commit.isIdle()).isTrue();
  }

  /** A replay answers no outcomes: to invent one would be a lie. */
  @Test
  void anEntryWithoutOutcomesIsUnknown() {
    Promise<WireMessage> write = add(1, 5_000);
    commit.flush();
    apply(0);
    assertThat(codeOf(write)).isEqualTo(ErrorCode.LEADERSHIP_LOST);
  }

  /** Whether the log took the entry decides, not what Ratis calls the failure. */
  @Test
  void onlyWhatTheLogDidNotTakeSurelyFailed() {
    Throwable failure = new ResourceUnavailableException("test");
    assertThat(RaftFailures.ofWrite(failure, false).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(RaftFailures.ofWrite(failure, true).code()).isEqualTo(ErrorCode.LEADERSHIP_LOST);
    RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), RaftGroupId.randomId());
    assertThat(RaftFailures.ofWrite(new LeaderNotReadyException(member), false).code())
        .isEqualTo(ErrorCode.NO_QUORUM);
    assertThat(RaftFailures.ofWrite(new IllegalStateException("test"), false).code())
        .isEqualTo(ErrorCode.UNAVAILABLE);
  }

  /** Collects the lengths of the values that commands put. */
  private record ValueLengths(List<Integer> lengths) implements EncodedCommand.Visitor<RuntimeException> {
    @Override
    public void put(int key, int keyLength, int value, int valueLength) {
      lengths.add(valueLength);
    }

    @Override
    public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) {}

    @Override
    public void delete(int key, int keyLength) {}

    @Override
    public void clear(int from, int fromLength, int to, int toLength) {}
  }
}
