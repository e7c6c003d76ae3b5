package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewReading;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.ViewInfo.State;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.history.ViewWorkload;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots of feeds, and builds of views, during which many times the history is written. */
@NodeTest
class SimulatedSnapshotsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String PREFIX = "p/";
  private static final int WINDOW_BYTES = 512 << 10;
  private static final int ENTRIES = 400;
  private static final int MAX_ROUNDS = 1_000;

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final Random random = new Random(1);
  private final Set<Buffer> called = new HashSet<>(); // the keys of those entries
  private SimulatedCluster cluster;
  private Borough borough;
  private int partitions;
  private int calls; // of the view's function for entries that were not written since the start

  private void start(int nodes, int partitionCount, int valueBytes) {
    partitions = partitionCount;
    cluster = scenario.cluster().options(options -> {
      options.setRequestTimeoutMs(LIMIT.toMillis()).setShards(1).setMaxValueBytes(64 << 10).setMaxBatchBytes(64 << 10);
      options.getFeed().setWindowBytes(WINDOW_BYTES);
      options.getStorage().setScanIdleMs(1_000).setScanPageBytes(Math.max(1_024, 8 * valueBytes));
    }).start(nodes);
    borough = scenario.borough(cluster.addClient());
    List<Future<Long>> puts = new ArrayList<>();
    for (int entry = 0; entry < ENTRIES; entry++) {
      puts.add(partitionOf(entry).put(keyOf(entry), Buffer.buffer(new byte[valueBytes])));
    }
    scenario.await(Future.all(puts));
  }

  private Partition partitionOf(int entry) {
    return borough.partition(PREFIX + entry % partitions);
  }

  private static Buffer keyOf(int entry) {
    return Buffer.buffer().appendInt(entry);
  }

  /** Writes a tenth of the history to a partition that nobody follows. */
  private void writeElsewhere() {
    scenario.await(borough.partition("other").put(keyOf(0), Buffer.buffer(new byte[WINDOW_BYTES / 10])));
  }

  /** Puts, deletes or clears random entries. */
  private void change(int valueBytes) {
    int entry = random.nextInt(ENTRIES);
    WriteBatch batch = partitionOf(entry).batch();
    if (random.nextInt(20) == 0) {
      batch.clear(KeyRange.all().gte(keyOf(entry)).lt(keyOf(entry + 3)));
    } else if (random.nextInt(4) == 0) {
      batch.delete(keyOf(random.nextInt(ENTRIES)));
    }
    scenario.await(batch.put(keyOf(entry), Buffer.buffer(new byte[valueBytes]).setInt(0, 1 + random.nextInt(999)))
        .write());
  }

  private static void repeatUntil(BooleanSupplier done, Runnable round) {
    for (int rounds = 0; !done.getAsBoolean(); rounds++) {
      assertThat(rounds).as("the rounds").isLessThan(MAX_ROUNDS);
      round.run();
    }
  }

  private FeedRecorder paused(ChangeStream feed) {
    return new FeedRecorder(scenario, feed.pause());
  }

  /** Takes four items for each round of writes, until the reader has caught up. */
  private void readSlowly(FeedRecorder reader, Runnable writes) {
    repeatUntil(() -> reader.until(alive -> true).kinds().contains(Kind.CAUGHT_UP), () -> {
      writes.run();
      reader.feed().fetch(4);
      cluster.runFor(Duration.ofMillis(10));
    });
  }

  private void assertBecomesACopy(FeedRecorder reader) {
    reader.feed().resume();
    reader.untilWrite(PREFIX + 0, scenario.await(partitionOf(0).put(keyOf(0), keyOf(0))));
    cluster.runFor(Duration.ofSeconds(1)); // for the other shards
    assertThat(FeedRecorder.replay(reader.changes())).isEqualTo(FeedRecorder.scan(scenario, borough, PREFIX));
    reader.close();
  }

  private static ChangeOptions snapshot() {
    return new ChangeOptions().setSnapshot(true).setProgress(true);
  }

  /** A page of a hundred entries takes this reader five times as long as a scan may be idle. */
  @Test
  void aSlowReaderOnAnotherNodeKeepsItsSnapshotOpen() {
    start(1, 1, 4);
    FeedRecorder reader = paused(borough.changes(PREFIX, snapshot()));
    repeatUntil(() -> reader.kinds().contains(Kind.SNAPSHOT_END), () -> {
      reader.feed().fetch(1);
      cluster.runFor(Duration.ofMillis(100));
    });
    assertThat(reader.kinds()).containsOnlyOnce(Kind.SNAPSHOT_BEGIN);
    assertBecomesACopy(reader);
  }

  @Test
  void aSnapshotOfOneMomentOutlastsTheHistoryThatOtherPartitionsFill() {
    start(1, 1, 100);
    FeedRecorder reader = paused(partitionOf(0).changes(snapshot()));
    scenario.until(() -> reader.feed().started().isComplete());
    cluster.runFor(Duration.ofMillis(100));
    readSlowly(reader, () -> {
      writeElsewhere();
      change(100);
    });
    assertThat(reader.kinds().indexOf(Kind.SNAPSHOT_END)).isEqualTo(1 + ENTRIES);
    assertThat(reader.changes().subList(1, 1 + ENTRIES)).allMatch(entry -> entry.time() == null);
    assertBecomesACopy(reader);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void anInterleavedSnapshotEndsUnderItsOwnChangesAndThroughAFailoverAndASplit(int partitionCount) {
    start(3, partitionCount, 100);
    FeedRecorder reader = paused(borough.changes(PREFIX, snapshot().setInterleaved(true)));
    int[] rounds = {0};
    readSlowly(reader, () -> {
      change(20_000);
      if (++rounds[0] == 30) {
        SimulatedNode leader = cluster.leaderOf(ShardId.of(1));
        leader.crash();
        change(100);
        scenario.await(leader.start());
        cluster.awaitSettled();
      } else if (rounds[0] == 70) {
        assertThat(scenario.await(cluster.split(ShardId.of(1))).state()).isEqualTo(RingSplit.State.COMMITTED);
      }
    });
    assertThat(rounds[0]).isGreaterThan(100);
    assertThat(reader.kinds()).containsOnlyOnce(Kind.SNAPSHOT_BEGIN, Kind.SNAPSHOT_END);
    assertThat(reader.changes().stream().filter(change -> !change.isMark() && change.time() == null))
        .map(Change::key).as("the entries").doesNotHaveDuplicates();
    assertBecomesACopy(reader);
  }

  /** The first snapshot is one of a moment, since the reader has not asked for another kind. */
  @Test
  void aFeedThatStartsOverBecauseItsOwnChangesHaveOutrunItsSnapshotEndsTheSecond() {
    start(1, 1, 100);
    FeedRecorder reader = paused(borough.changes(PREFIX, snapshot().setStartOver(true)));
    readSlowly(reader, () -> change(40_000));
    assertThat(reader.kinds().indexOf(Kind.SNAPSHOT_END)).isGreaterThan(ENTRIES - 10);
    assertThat(reader.kinds()).filteredOn(Kind.SNAPSHOT_BEGIN::equals).hasSize(2);
    assertBecomesACopy(reader);
  }

  /** Its reader may collect the puts until the snapshot's end, and would miss a deletion among them. */
  @Test
  void aFeedOfOnePartitionThatIsOutrunStartsOverWithEntriesAlone() {
    start(1, 1, 100);
    FeedRecorder reader = paused(partitionOf(0).changes(snapshot().setStartOver(true)));
    repeatUntil(() -> reader.kinds().lastIndexOf(Kind.SNAPSHOT_BEGIN) > 0
        && reader.kinds().size() > reader.kinds().lastIndexOf(Kind.SNAPSHOT_BEGIN) + 100, () -> {
          change(40_000);
          reader.feed().fetch(4);
          cluster.runFor(Duration.ofMillis(10));
        });
    assertThat(reader.changes().subList(reader.kinds().lastIndexOf(Kind.SNAPSHOT_BEGIN), reader.kinds().size()))
        .allMatch(entry -> entry.time() == null);
    assertThat(cluster.world().trace().lines()).as("the log, since the reader gets no failure")
        .anyMatch(line -> line.contains("A feed starts over") && line.contains("setInterleaved"));
    assertBecomesACopy(reader);
  }

  /** A program that wants the entries alone gets them all, whatever is written. */
  @Test
  void aSnapshotOfOneMomentEndsBeforeItsFeedFails() {
    start(1, 1, 100);
    FeedRecorder reader = paused(borough.changes(PREFIX, snapshot()));
    reader.feed().fetch(20);
    reader.until(read -> read.items().size() == 20);
    for (int i = 0; i < 60; i++) {
      change(40_000);
    }
    reader.feed().resume();
    assertThat(reader.failure()).isEqualTo(ErrorCode.COMPACTED);
    assertThat(reader.kinds().indexOf(Kind.SNAPSHOT_END)).isEqualTo(1 + ENTRIES);
    assertThat(reader.failureMessage()).contains("setInterleaved", "--interleaved");
  }

  @Test
  void anInterleavedSnapshotThatIsOutrunAsksForALongerHistory() {
    start(1, 1, 100);
    FeedRecorder reader = paused(borough.changes(PREFIX, snapshot().setInterleaved(true)));
    reader.feed().fetch(20);
    reader.until(read -> read.items().size() == 20);
    for (int i = 0; i < 60; i++) {
      change(40_000);
    }
    reader.feed().resume();
    assertThat(reader.failure()).isEqualTo(ErrorCode.COMPACTED);
    assertThat(reader.failureMessage()).contains("feed.historyBytes").doesNotContain("setInterleaved");
  }

  private View declare(Borough node) {
    return node.view("v", 1, PREFIX + "*", (ViewFunction) (partition, entry) -> {
      if (entry.value().length() == 0) {
        throw new IllegalArgumentException("empty on purpose");
      } else if (entry.value().getInt(0) == 0) {
        calls++;
        called.add(entry.key());
      }
      return List.of(new ViewRow(entry.key(), entry.value().getBuffer(0, 5_000)));
    });
  }

  private void assertHasARowForEachEntry(View view) {
    scenario.await(view.awaitCurrent(LIMIT));
    List<ViewPage.Row> expected = new ArrayList<>();
    FeedRecorder.scan(scenario, borough, PREFIX).forEach((partition, entries) -> entries.forEach(
        (key, entry) -> expected.add(new ViewPage.Row(key, entry.value().getBuffer(0, 5_000), partition, key))));
    assertThat(scenario.await(ViewWorkload.list(view, new ScanOptions())))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  private ViewReading<Integer> rowsOf(View view) {
    return scenario.await(view.dated(same -> same.list(new ScanOptions().setLimit(3)).map(page -> page.rows().size())));
  }

  @Test
  void aReadingIsStaleWhileItsViewIsBehindStuckOrRebuilt() {
    start(1, 1, 5_000);
    SimulatedNode keeper = cluster.addClient();
    declare(scenario.borough(keeper));
    View view = borough.view("v");
    scenario.until(() -> calls > 0);
    assertThat(rowsOf(view)).as("after a wait for the first build")
        .isEqualTo(new ViewReading<>(3, State.CURRENT, Duration.ZERO));
    cluster.runFor(Duration.ofSeconds(10));
    assertThat(rowsOf(view).isStale()).as("an idle view").isFalse();

    keeper.crash();
    scenario.await(partitionOf(0).put(keyOf(0), Buffer.buffer()));
    cluster.runFor(Duration.ofSeconds(5));
    assertThat(rowsOf(view)).returns(State.BEHIND, ViewReading::state).returns(3, ViewReading::value)
        .satisfies(read -> assertThat(read.lag()).isBetween(Duration.ofSeconds(4), Duration.ofSeconds(7)));

    declare(borough);
    cluster.runFor(Duration.ofSeconds(5));
    assertThat(rowsOf(view)).returns(State.STUCK, ViewReading::state).returns(true, ViewReading::isStale);

    calls = 0;
    borough.view("v", 2, PREFIX + "*", (partition, entry) -> {
      calls++;
      return List.of(new ViewRow(entry.key(), entry.value()));
    });
    scenario.until(() -> calls > 20);
    assertThat(rowsOf(view)).returns(State.BUILDING, ViewReading::state).returns(3, ViewReading::value);
    scenario.await(view.awaitCurrent(LIMIT));
    assertThat(rowsOf(view).isStale()).isFalse();
  }

  private boolean isBuilt(View view) {
    return scenario.await(view.info()).servedVersion() == 1;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void aViewIsBuiltOnceWhileItsOwnAndOtherPartitionsAreWritten(int partitionCount) {
    start(1, partitionCount, 30_000);
    View view = declare(scenario.borough(cluster.node(0)));
    scenario.until(() -> calls > 0);
    repeatUntil(() -> isBuilt(view), () -> {
      writeElsewhere();
      change(20_000);
    });
    scenario.await(view.awaitCurrent(LIMIT));
    assertThat(calls).isEqualTo(called.size()); // the node's first listing will check a few rows by the function
    assertHasARowForEachEntry(view);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void aBuildContinuesOnAnotherNodeAndThroughASplit(int partitionCount) {
    start(1, partitionCount, 30_000);
    SimulatedNode first = cluster.addClient();
    declare(scenario.borough(first));
    scenario.until(() -> calls > 0);
    View view = declare(borough);
    repeatUntil(() -> calls > ENTRIES / 3, () -> {
      change(5_000);
      cluster.runFor(Duration.ofMillis(10));
    });
    first.crash();
    for (int i = 0; i < 20; i++) {
      change(5_000);
    }
    assertThat(isBuilt(view)).isFalse();
    assertThat(scenario.await(cluster.split(ShardId.of(1))).state()).isEqualTo(RingSplit.State.COMMITTED);
    assertHasARowForEachEntry(view);
    assertThat(calls - called.size()).as("the entries that were read again").isLessThan(ENTRIES / 10);
  }
}
