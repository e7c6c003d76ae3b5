package io.borough.verticles.shard.write;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Scheduler;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.testing.ManualTicker;
import io.borough.testing.UnitTest;
import io.borough.verticles.TestInbound;
import io.borough.verticles.entry.CommandResult;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a shard's entries wait for more writes. The batcher is the real one; time and the processors are the test's. */
@UnitTest
class EntryGatheringTest {
  private static final long ENTRY_MS = 5;
  private static final long TIMEOUT_MS = 5_000;

  private final ManualTicker ticker = new ManualTicker(Long.MAX_VALUE - 300_000_000); // it overflows under load
  private final ArrayDeque<InFlightEntry> proposed = new ArrayDeque<>();
  private final List<Timer> timers = new ArrayList<>();
  private final RaftOptions options = new RaftOptions();
  private double processors = 1;
  private int processorReadings;
  private long roundTripMs;
  private final WriteLoad load = new WriteLoad(() -> {
    processorReadings++;
    return processors;
  }, Runnable::run, ticker);
  private CommandBatcher batcher = newBatcher();

  private record Timer(long dueNanos, Runnable task) {}

  private CommandBatcher newBatcher() {
    Scheduler scheduler = (ms, task) -> timers.add(new Timer(ticker.nanos() + ms * 1_000_000, task));
    return new CommandBatcher(options, () -> FeatureLevel.NEWEST, level -> true, () -> false, _ -> false,
        proposed::add, new EntryGathering(load, scheduler, ticker),
        new EntryOverlap(() -> roundTripMs * 1_000_000), ticker);
  }

  private void add(int count) {
    add(count, 1, TIMEOUT_MS);
  }

  private List<Promise<WireMessage>> add(int count, int bytes, long timeoutMs) {
    List<Promise<WireMessage>> answers = new ArrayList<>();
    byte[] put = Command.of("p", new Mutation.Put(Buffer.buffer("k"), Buffer.buffer(new byte[bytes]))).toBytes();
    for (int i = 0; i < count; i++) {
      answers.add(Promise.promise());
      batcher.add(new TestInbound<>(new WriteRequest(ShardId.of(1), null, put), busId("a"),
          ticker.nanos() + timeoutMs * 1_000_000, answers.get(i), ticker));
    }
    batcher.flush();
    return answers;
  }

  private void pass(long ms) {
    ticker.advanceMs(ms);
    List<Timer> due = timers.stream().filter(timer -> ticker.nanos() - timer.dueNanos() >= 0).toList();
    timers.removeAll(due);
    due.forEach(timer -> timer.task().run());
  }

  /** Applies the entry in flight, and returns the number of its writes. */
  private int apply() {
    InFlightEntry entry = proposed.remove();
    entry.setResults(Collections.nCopies(entry.writeCount(), new CommandResult(CommandResult.Status.APPLIED, 1)));
    batcher.applied(entry);
    return entry.writeCount();
  }

  /** Keeps the node busy for half a second, and leaves an entry of 100 writes in flight. */
  private void becomeBusy() {
    add(100);
    for (int i = 0; i < 100; i++) {
      pass(ENTRY_MS);
      add(apply());
    }
    pass(ENTRY_MS);
  }

  /** Leaves 20 writes that wait for the callers of 100 others. */
  private void beginWait() {
    becomeBusy();
    add(20);
    apply();
    assertThat(proposed).isEmpty();
  }

  /** Lets 400 entries of so many writes take a time each, and returns whether a write then overlaps a further one. */
  private boolean overlaps(int writes, long entryMs, long afterMs) {
    for (int i = 0; i < 400; i++) {
      add(writes);
      pass(entryMs);
      apply();
    }
    add(writes);
    pass(afterMs);
    add(1);
    boolean overlaps = proposed.size() == 2;
    proposed.clear();
    timers.clear();
    batcher = newBatcher();
    return overlaps;
  }

  @Test
  void aSmallEntryOverlapsAnotherOnlyWhereEntriesMostlyWaitForTheNetwork() {
    roundTripMs = 2;
    assertThat(overlaps(1, 3, 1)).isTrue();
    assertThat(overlaps(1, 3, 0)).as("in a burst").isFalse();
    assertThat(overlaps(1, 3, 6)).as("behind an overdue entry").isFalse();
    assertThat(overlaps(1, 5, 2)).as("with a slow disk").isFalse();
    assertThat(overlaps(1, 1, 1)).as("on loopback, with an overestimated round trip").isFalse();
    assertThat(overlaps(100, 3, 1)).as("on a busy node").isFalse();
    processors = 0.5;
    assertThat(overlaps(100, 3, 1)).isTrue();
  }

  /** Lets writes arrive at a fixed rate for two seconds, and returns for how many milliseconds some waited in vain. */
  private int idleMsAt(int writesPerMs, long entryMs) {
    int idleMs = 0;
    for (int ms = 0; ms < 2_000; ms++) {
      if (!proposed.isEmpty() && ticker.nanos() - proposed.peek().sentNanos() >= entryMs * 1_000_000) {
        apply();
      }
      add(writesPerMs);
      idleMs += proposed.isEmpty() ? 1 : 0;
      pass(1);
    }
    return idleMs;
  }

  @Test
  void aBusyNodeWaitsForNineTenthsOfTheAnsweredAndTheQueuedWrites() {
    beginWait();
    add(87);
    assertThat(proposed).isEmpty();
    add(1);
    assertThat(apply()).isEqualTo(108);
  }

  @Test
  void theWaitIsNoLongerThanTheLastEntryTook() {
    beginWait();
    pass(ENTRY_MS - 1);
    assertThat(proposed).isEmpty();
    pass(1);
    assertThat(apply()).isEqualTo(20);
  }

  /** Lets a write come in each millisecond of a wait, and returns the number of the next entry's writes. */
  private int applyAfterTrickle() {
    while (proposed.isEmpty()) {
      add(1);
      pass(1);
    }
    return apply();
  }

  @Test
  void writesThatKeepComingTripleTheWaitOfASaturatedNode() {
    beginWait();

    assertThat(applyAfterTrickle()).isEqualTo(20 + 3 * ENTRY_MS);
  }

  @Test
  void writesDoNotProlongTheWaitWhileProcessorsHaveIdleTime() {
    processors = 0.9;
    beginWait();

    assertThat(applyAfterTrickle()).isEqualTo(20 + ENTRY_MS);
  }

  /** The other callers may all wait for the entries of other shards. */
  @Test
  void aProlongedWaitEndsWhenNoWriteHasComeForAsLongAsTheLastEntryTook() {
    beginWait();
    pass(2);
    add(1);

    pass(ENTRY_MS - 1);
    assertThat(proposed).isEmpty();
    pass(1);
    assertThat(apply()).isEqualTo(21);
  }

  @Test
  void aBusyNodeGoesOnWaitingWhenItsEntriesGetQuickerAndStopsWhenFewWritesAreLeft() {
    becomeBusy();
    idleMsAt(4, ENTRY_MS);
    assertThat(idleMsAt(4, ENTRY_MS)).isPositive();

    idleMsAt(1, ENTRY_MS);
    assertThat(idleMsAt(4, ENTRY_MS)).isZero();
  }

  @Test
  void theTimerEndsTheWaitAlthoughTheTickerStands() {
    beginWait();
    timers.forEach(timer -> timer.task().run());
    assertThat(proposed).hasSize(1);
  }

  @Test
  void aQueueThatWasLongEnoughAndShrinksDoesNotWait() {
    becomeBusy();
    batcher.propose(clock -> new byte[0], () -> { });
    add(900);
    apply();
    batcher.failQueued(write -> write.fail(ErrorCode.UNAVAILABLE.failure("refused")));
    batcher.failed(proposed.remove(), ErrorCode.UNAVAILABLE.failure("refused"));
    add(1);
    assertThat(proposed).hasSize(1);
  }

  @Test
  void theWaitAfterAnEntryThatStalledIsShort() {
    becomeBusy();
    add(20);
    pass(900);
    apply();
    pass(EntryGathering.MAX_WAIT_MS);
    assertThat(apply()).isEqualTo(20);
  }

  @Test
  void aLoneWriteNeverWaitsAndReadsNoProcessors() {
    for (int i = 0; i < 500; i++) {
      add(1);
      pass(ENTRY_MS);
      assertThat(apply()).isOne();
    }
    assertThat(timers).isEmpty();
    assertThat(processorReadings).isZero();
  }

  @Test
  void aShardWithFewWritesDoesNotWaitOnABusyNode() {
    becomeBusy();
    apply();
    batcher = newBatcher();
    add(EntryGathering.MIN_WRITES - 1);
    pass(ENTRY_MS);
    add(1);
    apply();
    assertThat(apply()).isOne();
  }

  /** Small entries, one behind the other, keep the processors busy at a fraction of the full rate. */
  @Test
  void aModerateFixedRateNeverWaitsAlthoughTheProcessorsAreBusy() {
    assertThat(idleMsAt(4, ENTRY_MS)).isZero();
  }

  /** A slow disk makes large entries. The second half shows that nothing but the processors prevents the wait. */
  @Test
  void largeEntriesWaitOnlyWhileTheProcessorsAreBusy() {
    processors = 0.5;
    assertThat(idleMsAt(4, 20)).isZero();
    processors = -1;
    assertThat(idleMsAt(4, 20)).as("with an unknown load").isZero();
    processors = 1;
    assertThat(idleMsAt(4, 20)).isPositive();
  }

  @Test
  void aBurstAfterAPauseDoesNotWait() {
    becomeBusy();
    apply();
    pass(2_000);
    add(100);
    pass(ENTRY_MS);
    add(20);
    apply();
    assertThat(apply()).isEqualTo(20);
  }

  @Test
  void aWriteNearItsDeadlineEndsTheWait() {
    beginWait();
    add(1, 1, 100);
    assertThat(apply()).isEqualTo(21);
  }

  @Test
  void aQueuedWriteNearItsDeadlinePreventsTheWait() {
    becomeBusy();
    add(1, 1, 100);
    apply();
    assertThat(apply()).isOne();
  }

  @Test
  void aHandOverEndsTheWaitAndPreventsTheNext() {
    beginWait();
    batcher.setHurried(true);
    pass(ENTRY_MS);
    add(1);
    assertThat(apply()).isEqualTo(20);
    assertThat(apply()).isOne();
    assertThat(batcher.isIdle()).isTrue();
  }

  @Test
  void aStopFailsTheWaitingWritesAtOnce() {
    beginWait();
    List<Promise<WireMessage>> answers = add(1, 1, TIMEOUT_MS);
    batcher.failQueued(write -> write.fail(ErrorCode.STOPPED.failure("this node is stopping")));
    assertThat(answers.get(0).future().failed()).isTrue();
    pass(ENTRY_MS);
    assertThat(proposed).isEmpty();
  }

  @Test
  void aLargeEntryDoesNotWait() {
    beginWait();
    add(1, 256 * 1_024, TIMEOUT_MS);
    assertThat(apply()).isEqualTo(21);
  }

  @Test
  void aFullEntryDoesNotWait() {
    options.setMaxEntryCommands(100);
    batcher = newBatcher();
    beginWait();
    add(80);
    assertThat(apply()).isEqualTo(100);
  }

  /** The wait must not make callers see OVERLOADED. */
  @Test
  void aHalfFullQueueDoesNotWait() {
    options.setMaxQueuedCommands(100);
    batcher = newBatcher();
    beginWait();
    add(30);
    assertThat(apply()).isEqualTo(50);
  }
}
