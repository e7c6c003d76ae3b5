package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.StorageMessages.PartitionsPage;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.OldestTimers;
import io.borough.impl.message.timer.TimerMessages.OldestTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimerRange;
import io.borough.impl.message.timer.TimerMessages.TimersRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.batch.AddedTimers;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.timer.TimerQueries;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;

/** Timers lie in a store by partition and id, and are found by their times. */
@UnitTest
class TimerStoreTest extends OpenStore {
  private static Command set(String partition, String id, long atMs) {
    return Command.of(partition, new Mutation.SetTimer(bytes(id), bytes("for " + id), atMs));
  }

  private static Command remove(String partition, String id, long atMs) {
    return Command.of(partition, new Mutation.RemoveTimer(bytes(id), atMs));
  }

  private List<DueTimer> due(long nowMs, int limit) {
    return TimerQueries.due(store, new DueTimersRequest(SHARD, DueTimer.firstAt(0), nowMs, limit, false)).timers();
  }

  private List<ScanEntry> listed(String partition, String after, int limit) {
    return TimerQueries.list(store, new TimersRequest(SHARD, partition, Buffer.buffer(after), limit)).entries();
  }

  @Test
  void timersAreFoundByTheirTimesAndByTheirPartitions() {
    apply(1_000, set("p", "b", 3_000), set("p", "a", -500), set("q", "a", 2_000), set("p2", "a", 9_000));
    assertThat(store.nextTimerMs()).isEqualTo(1_500);
    assertThat(due(1_499, 10)).isEmpty();
    assertThat(due(3_000, 10)).containsExactly(new DueTimer("p", bytes("a"), 1_500),
        new DueTimer("q", bytes("a"), 2_000), new DueTimer("p", bytes("b"), 3_000));
    assertThat(due(3_000, 1)).hasSize(1);
    assertThat(listed("p", "", 10)).containsExactly(new ScanEntry(bytes("a"), bytes("for a"), 2, 1_500),
        new ScanEntry(bytes("b"), bytes("for b"), 1, 3_000));
    assertThat(listed("p", "a", 10)).hasSize(1);
    assertThat(listed("p", "", 1)).hasSize(1);
  }

  /** Who compares positions otherwise than the store would pass over timers. */
  @Test
  void pagesOfDueTimersFollowEachOtherInTheOrderOfTheirPositions() {
    for (int i = 0; i < 200; i++) {
      apply(1_000, set("pé" + i % 50, i < 100 ? "t" + i : "é" + i, 2_000 + i % 3));
    }
    List<DueTimer> paged = new ArrayList<>();
    for (DueTimer from = DueTimer.firstAt(0); from.atMs() <= 3_000;) {
      DueTimers page = TimerQueries.due(store, new DueTimersRequest(SHARD, from, 3_000, 7, false));
      paged.addAll(page.timers());
      from = page.next();
    }
    assertThat(paged).hasSize(200).isSorted().isEqualTo(due(3_000, 200));
  }

  private OldestTimers oldest(int limit, String... partitions) {
    return TimerQueries.oldest(store, new OldestTimersRequest(SHARD, List.of(partitions), 3_000, limit));
  }

  @Test
  void theOldestDueTimersOfAPartitionAreFoundWithoutTheIndex() {
    apply(1_000, set("p", "a", 3_000), set("p", "b", 2_500), set("p", "c", 2_000), set("p2", "a", 1_500),
        set("q", "a", 3_001), set("q", "b", 3_000));
    assertThat(oldest(2, "p", "none", "q")).isEqualTo(new OldestTimers(List.of(new DueTimer("p", bytes("c"), 2_000),
        new DueTimer("p", bytes("b"), 2_500), new DueTimer("q", bytes("b"), 3_000)), 3));
  }

  /** The oldest timer may be among those that were not searched, and no later one may pass it. */
  @Test
  void aPartitionWithTooManyTimersToSearchGetsNone() {
    for (int i = 0; i < 140; i++) {
      apply(1_000, Command.of("p", new Mutation.SetTimer(bytes("t" + i), Buffer.buffer(new byte[1 << 16]), 2_000)));
    }
    apply(1_000, set("p", "the oldest", 1_500), set("q", "a", 2_000));
    assertThat(oldest(2, "p", "q")).isEqualTo(new OldestTimers(List.of(), 1));
  }

  @Test
  void timersThatAreSetBehindTheReaderAreReported() {
    DueTimersRequest front = new DueTimersRequest(SHARD, DueTimer.firstAt(5_001), 5_000, 10, true);
    assertThat(TimerQueries.due(store, front).missedMs()).as("the store has just been opened").isZero();
    apply(1_000, set("p", "a", 3_000), set("p", "b", 2_000), set("p", "c", 5_000), set("q", "later", 5_001));
    DueTimers page = TimerQueries.due(store, front);
    assertThat(page.added()).containsExactly(
        new TimerRange(new DueTimer("p", bytes("b"), 2_000), new DueTimer("p", bytes("c"), 5_000)));
    assertThat(page.missedMs()).isEqualTo(Long.MAX_VALUE);
    apply(1_000, IntStream.rangeClosed(0, AddedTimers.MAX_PARTITIONS)
        .mapToObj(i -> set("p" + i, "t", 4_000)).toArray(Command[]::new));
    assertThat(TimerQueries.due(store, front).missedMs()).isEqualTo(4_000);
    assertThat(TimerQueries.due(store, front).added()).isEmpty();
  }

  /** Timers run by the voters' time, from which a delay must count too, or it would end early. */
  @Test
  void aDelayBeginsAtTheVotersTime() {
    apply(LogEntry.setClockLag(FeatureLevel.NEWEST, 1_000, 60_000));
    apply(1_000, set("p", "later", -500), set("p", "at", 3_000));
    assertThat(due(61_500, 10)).extracting(DueTimer::atMs).containsExactly(3_000L, 61_500L);
    apply(LogEntry.setClockLag(FeatureLevel.NEWEST, 1_000, LogEntry.UNKNOWN_LAG_MS));
    apply(1_000, set("p", "later", -500));
    assertThat(due(61_500, 10)).extracting(DueTimer::atMs).containsExactly(1_500L, 3_000L);
  }

  /** The time that is known in memory must neither pass over a timer nor stay behind, which would never let it rest. */
  @Test
  void theNextTimeIsKnownThroughAllChangesAndARestart() throws RocksDBException {
    apply(1_000, set("p", "a", 2_000), set("p", "b", 2_000), set("p", "c", 4_000));
    apply(1_000, remove("p", "a", 2_000));
    assertThat(store.nextTimerMs()).isEqualTo(2_000);
    apply(1_000, set("p", "b", 5_000));
    assertThat(store.nextTimerMs()).isEqualTo(4_000);
    apply(1_000, set("p", "d", 1_500));
    assertThat(store.nextTimerMs()).isEqualTo(1_500);
    close();
    open();
    assertThat(store.nextTimerMs()).isEqualTo(1_500);
    apply(1_000, remove("p", "d", 0), remove("p", "c", 0), remove("p", "b", 0), remove("p", "none", 0));
    assertThat(store.nextTimerMs()).isEqualTo(ShardStore.NEVER);
    assertThat(listed("p", "", 10)).isEmpty();
    assertThat(due(9_000, 10)).isEmpty();
    Path checkpoint = root.resolve("checkpoint");
    store.checkpoint(checkpoint);
    assertThat(StoreFixture.contents(checkpoint).keySet())
        .noneMatch(key -> key.startsWith("04") || key.startsWith("13"));
    apply(1_000, set("p", "e", 1_200));
    assertThat(due(1_200, 10)).hasSize(1);
  }

  /** A turn removes the timer that has run it, and not the one that has been set in its place. */
  @Test
  void aTimerWithAnotherTimeIsNotRemoved() {
    apply(1_000, set("p", "a", 2_000));
    apply(1_000, set("p", "a", 3_000));
    apply(1_000, remove("p", "a", 2_000));
    assertThat(due(9_000, 10)).containsExactly(new DueTimer("p", bytes("a"), 3_000));
    apply(1_000, remove("p", "a", 3_000), set("p", "a", 3_000));
    assertThat(due(9_000, 10)).containsExactly(new DueTimer("p", bytes("a"), 3_000));
    assertThat(listed("p", "", 10)).hasSize(1);
  }

  /** The replies stay until they expire: a request that is sent again would otherwise take effect twice. */
  @Test
  void aDroppedPartitionLeavesNothingButTheRepliesOfItsTurns() throws RocksDBException {
    for (String partition : List.of("p", "q")) {
      apply(1_000, new Command.Builder(partition).add(new Mutation.Put(bytes("k"), bytes("v")))
          .add(new Mutation.PutExpiring(bytes("e"), bytes("v"), 100))
          .add(new Mutation.SetTimer(bytes("t"), bytes("x"), 2_000))
          .add(new Mutation.StoreReply(bytes("r"), bytes("x"), 100)).build());
    }
    assertThat(names("", 10)).containsExactlyInAnyOrder("p", "q");
    apply(1_000, Command.of("p", new Mutation.Drop()));
    assertThat(names("", 10)).containsExactly("q");
    assertThat(listed("p", "", 10)).isEmpty();
    assertThat(store.reads().getMany(List.of(KeyLayout.reply(KeyLayout.prefix("p"), bytes("r")))).get(0).value())
        .isEqualTo(bytes("x"));
    apply(1_000, remove("p", "t", 2_000)); // as the timer's turn does, which finds no timer
    apply(LogEntry.expire(FeatureLevel.NEWEST, 2_000, 100));
    Path checkpoint = root.resolve("checkpoint");
    store.checkpoint(checkpoint);
    String name = HexFormat.of().formatHex(KeyLayout.prefix("p")).substring(2);
    assertThat(StoreFixture.contents(checkpoint).keySet()).noneMatch(key -> key.contains(name));
    assertThat(due(2_000, 10)).hasSize(1);
  }

  /** Otherwise a slow disk would never let a page end by its caller's deadline, and the caller would begin it anew. */
  @Test
  void aPageOfPartitionsEndsWhenItsTimeIsUp() {
    for (int i = 0; i < 3; i++) {
      apply(1_000, StoreFixture.put("p" + i, "k", "v"));
    }
    PartitionsPage page =
        PartitionQueries.list(store, new PartitionsRequest(SHARD, 0, null, "", 10, 0), System.nanoTime(),
        Ticker.SYSTEM);
    assertThat(page.names()).hasSize(1).containsExactly(page.last());
  }

  private List<String> names(String prefix, int limit) {
    return PartitionQueries.list(store, new PartitionsRequest(SHARD, 0, null, prefix, limit, 0), Ticker.SYSTEM).names();
  }

  /** In the order of the hashes, also page by page, and with the partitions that have only timers. */
  @Test
  void partitionsAreListedInOnePassOverTheirNames() {
    List<String> all = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      all.add((i % 2 == 0 ? "even" : "odd") + i);
      apply(1_000, i % 3 == 0 ? set(all.get(i), "t", 9_000) : StoreFixture.put(all.get(i), "k", "v"),
          StoreFixture.put(all.get(i), i % 5 == 0 ? "k2" : "k", "v"));
    }
    all.sort((one, other) -> Long.compareUnsigned(PartitionHash.of(one), PartitionHash.of(other)));
    List<String> found = new ArrayList<>();
    String after = null;
    do {
      PartitionsPage page = PartitionQueries.list(store,
          new PartitionsRequest(SHARD, after == null ? 0 : PartitionHash.of(after), after, "", 7, 0), Ticker.SYSTEM);
      found.addAll(page.names());
      after = page.last();
    } while (after != null);
    assertThat(found).isEqualTo(all);
    assertThat(names("odd", 100)).isEqualTo(all.stream().filter(name -> name.startsWith("odd")).toList());
  }

  @Test
  void timersComeWithASnapshot() {
    apply(1_000, set("p", "a", 2_000));
    Path checkpoint = root.resolve("checkpoint");
    store.checkpoint(checkpoint);
    apply(1_000, remove("p", "a", 0));
    store.install(checkpoint);
    assertThat(store.nextTimerMs()).isEqualTo(2_000);
    assertThat(due(2_000, 10)).hasSize(1);
  }
}
