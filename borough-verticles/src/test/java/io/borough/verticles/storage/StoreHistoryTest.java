package io.borough.verticles.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.FeedOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.feed.history.FeedLog;
import io.borough.verticles.storage.feed.history.FeedLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a store's history, as the store's state is replaced. */
@UnitTest
class StoreHistoryTest {
  private static final ShardId SHARD = ShardId.of(1);

  @TempDir
  private Path folder;

  private final RocksStores stores = new RocksStores(StoreFixture.options().setMinFreeBytes(0),
      new FeedOptions().setHistoryBytes(1 << 20), Ticker.SYSTEM);

  @AfterEach
  void close() {
    stores.close();
  }

  /** As after a kill: the store is back at its last flush, and Raft passes the log to it from an earlier entry. */
  @Test
  void entriesThatAreAppliedAgainAreInTheHistoryOnce() {
    Path root = folder.resolve("shard");
    ShardStore store = stores.open(SHARD, root, null);
    apply(store, 1, 3);
    store.checkpoint(folder.resolve("1_3"));
    apply(store, 4, 6);
    store.close();
    stores.giveUp(root);
    store = stores.open(SHARD, root, folder.resolve("1_3"));
    apply(store, 1, 7);
    store.close();
    assertThat(revisionsInFiles(root, 7)).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
  }

  @Test
  void anInstalledSnapshotEmptiesTheHistory() {
    ShardStore leader = stores.open(SHARD, folder.resolve("leader"), null);
    apply(leader, 1, 5);
    leader.checkpoint(folder.resolve("1_5"));
    leader.close();
    Path root = folder.resolve("follower");
    ShardStore follower = stores.open(SHARD, root, null);
    apply(follower, 1, 2);
    follower.install(folder.resolve("1_5"));
    assertThat(root.resolve(FeedLogs.FOLDER)).doesNotExist();
    apply(follower, 6, 7);
    follower.close();
    assertThat(revisionsInFiles(root, 7)).containsExactly(6L, 7L);
  }

  /** The log's clock loses the idle time before each election, which a view would report as its own lag. */
  @Test
  void aRecordsTimeOfDayIncludesTheLagOfTheLogsClock() {
    Path root = folder.resolve("shard");
    ShardStore store = stores.open(SHARD, root, null);
    store.apply(1, 1, LogEntry.setClockLag(FeatureLevel.NEWEST, 1_000, 5_000));
    apply(store, 2, 2);
    store.close();
    List<FeedRecord> records = new ArrayList<>();
    try (FeedLog log = new FeedLogs(1 << 20, 0, Ticker.SYSTEM).open(SHARD, root, 1)) {
      log.read(0, (after, last, content) -> records.add(FeedRecord.read(after, last, content)));
    }
    assertThat(records).extracting(record -> record.timeOfDayMs() - record.timeMs()).containsExactly(5_000L);
  }

  /** Until then the split may be abandoned, and feeds of the whole arc would have a hole. */
  @Test
  void aPurgeRemovesTheOtherHalfFromTheFilesOnlyWhenTheStoreIsTrimmed() throws IOException {
    Path root = folder.resolve("shard");
    Path file = root.resolve("history/0000000000000000000.feed");
    long point = PartitionHash.of("p");
    ShardStore store = stores.open(SHARD, root, null);
    store.apply(1, 1, LogEntry.setArc(FeatureLevel.NEWEST, 0, new Arc(0, -1, 1, List.of(), List.of())));
    store.apply(1, 2, StoreFixture.entry(StoreFixture.put("p", "k", "of the upper half")));
    store.apply(1, 3, LogEntry.split(FeatureLevel.NEWEST, 0,
        new RingSplit(2, SHARD, point, ShardId.of(2), new UUID(1, 2), RingSplit.State.OPEN, "")));
    store.purge(List.of(OpenErasure.FOREIGN));
    assertThat(file).content(ISO_8859_1).contains("of the upper half");

    store.apply(1, 4, LogEntry.trim(FeatureLevel.NEWEST, 0, new Arc(0, point - 1, 3, List.of(), List.of()), 10));
    store.purge(List.of(OpenErasure.FOREIGN));
    assertThat(file).content(ISO_8859_1).doesNotContain("of the upper half");
    store.close();
  }

  private static void apply(ShardStore store, int first, int last) {
    for (int index = first; index <= last; index++) {
      store.apply(1, index, StoreFixture.entry(StoreFixture.put("p", "k", "v" + index)));
    }
  }

  private static List<Long> revisionsInFiles(Path root, long revision) {
    List<Long> revisions = new ArrayList<>();
    try (FeedLog log = new FeedLogs(1 << 20, 0, Ticker.SYSTEM).open(SHARD, root, revision)) {
      log.read(log.floor(), (after, last, content) -> revisions.add(last));
    }
    return revisions;
  }
}
