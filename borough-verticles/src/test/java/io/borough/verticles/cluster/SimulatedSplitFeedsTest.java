package io.borough.verticles.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.error.ErrorCode;
import io.borough.impl.message.feed.FeedMessages.FeedHeadRequest;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.ViewInfo;
import io.borough.testing.Futures;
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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Feeds and views of a cluster whose only shard splits. */
@NodeTest
class SimulatedSplitFeedsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final ShardId FIRST = ShardId.of(1);
  private static final String PREFIX = "p/";
  /** One in each quarter of the circle. */
  private static final List<String> PARTITIONS = IntStream.range(0, 4).mapToObj(at -> nameIn(PREFIX, at)).toList();

  @RegisterExtension
  private final Scenario scenario = new Scenario();

  private final List<Put> puts = new ArrayList<>();
  private SimulatedCluster cluster;
  private Borough borough;

  /** Each put has a key of its own. */
  private record Put(String partition, Buffer key, boolean expires, Future<Long> revision) {}

  private static String nameIn(String prefix, int quarter) {
    return IntStream.range(0, 100).mapToObj(i -> prefix + i).filter(name -> PartitionHash.of(name) >>> 62 == quarter)
        .findFirst().orElseThrow();
  }

  private void start(long historyBytes) {
    cluster = scenario.cluster().options(options -> options.setRequestTimeoutMs(LIMIT.toMillis()).setShards(1)
        .getFeed().setWindowBytes(4 << 20).setHistoryBytes(historyBytes)).start(3);
    borough = scenario.borough(cluster.addClient());
  }

  /** Puts a key into each partition, and does not wait. */
  private void putEach(Duration timeToLive) {
    for (String name : PARTITIONS) {
      Buffer key = Buffer.buffer("k" + puts.size());
      puts.add(new Put(name, key, timeToLive != null, timeToLive == null ? borough.partition(name).put(key, key)
          : borough.partition(name).put(key, key, timeToLive)));
    }
  }

  private void putEachAndWait() {
    putEach(null);
    puts.forEach(put -> scenario.await(put.revision()));
  }

  /** Splits a shard while entries of both halves are written and expire. */
  private void splitUnderWrites(ShardId shard) {
    for (int ms = 20; ms < 400; ms += 40) {
      putEach(Duration.ofMillis(ms));
    }
    Future<RingSplit> split = cluster.split(shard);
    while (!split.isComplete()) {
      putEach(Duration.ofMillis(100));
      cluster.runFor(Duration.ofMillis(50));
    }
    assertThat(scenario.await(split).state()).isEqualTo(RingSplit.State.COMMITTED);
    putEachAndWait();
    cluster.awaitSettled();
  }

  private void splitTwice() {
    splitUnderWrites(FIRST);
    splitUnderWrites(cluster.shardOf(PARTITIONS.get(3)));
  }

  private FeedRecorder follow(ChangeOptions options) {
    return FeedRecorder.started(scenario, borough.changes(PREFIX, options));
  }

  private FeedRecorder follow(String partition, ChangeOptions options) {
    return FeedRecorder.started(scenario, borough.partition(partition).changes(options));
  }

  /** Checks that a reader gets each put and each expiry of some partitions once, and in the order of the revisions. */
  private void assertReadsAll(FeedRecorder reader, List<String> partitions) {
    List<Put> expected = puts.stream().filter(put -> partitions.contains(put.partition()))
        .sorted(Comparator.comparing(put -> scenario.await(put.revision()))).toList();
    List<Buffer> expiring = expected.stream().filter(Put::expires).map(Put::key).toList();
    reader.until(read -> changesOf(read, Kind.PUT).size() >= expected.size()
        && changesOf(read, Kind.EXPIRED).size() >= expiring.size());
    cluster.runFor(Duration.ofMillis(200)); // for a duplicate
    assertThat(changesOf(reader, Kind.PUT).stream()
        .collect(groupingBy(Change::partition, mapping(change -> change.key() + " " + change.revision(), toList()))))
        .isEqualTo(expected.stream()
            .collect(groupingBy(Put::partition, mapping(put -> put.key() + " " + put.revision().result(), toList()))));
    assertThat(changesOf(reader, Kind.EXPIRED)).map(Change::key).containsExactlyInAnyOrderElementsOf(expiring);
    Map<String, List<Long>> revisions = reader.changes().stream().filter(change -> change.time() != null)
        .collect(groupingBy(Change::partition, mapping(Change::revision, toList())));
    assertThat(revisions).allSatisfy((partition, each) -> assertThat(each).isSorted());
    reader.close();
  }

  private static List<Change> changesOf(FeedRecorder reader, Kind kind) {
    return reader.changes().stream().filter(change -> change.kind() == kind).toList();
  }

  @Test
  void runningPausedAndResumedFeedsGetEachChangeOnceThroughTwoSplits() {
    start(0);
    String moving = PARTITIONS.get(3);
    FeedRecorder running = follow(new ChangeOptions().setProgress(true));
    FeedRecorder paused = follow(new ChangeOptions());
    FeedRecorder ofMoving = follow(moving, new ChangeOptions());
    FeedRecorder ofStaying = follow(PARTITIONS.get(0), new ChangeOptions());
    ChangeCursor before = running.feed().cursor();
    ChangeCursor beforeOfMoving = ofMoving.feed().cursor();
    paused.feed().pause();
    putEachAndWait();
    FeedRecorder scanning =
        new FeedRecorder(scenario, borough.changes(PREFIX, new ChangeOptions().setSnapshot(true)).pause());
    scanning.feed().fetch(2);
    scanning.until(read -> read.items().size() == 2);

    splitTwice();

    paused.feed().resume();
    scanning.feed().resume();
    for (FeedRecorder reader : List.of(scanning, running, paused, follow(new ChangeOptions().setAfter(before)))) {
      assertReadsAll(reader, PARTITIONS);
    }
    assertThat(scanning.kinds()).containsOnlyOnce(Kind.SNAPSHOT_BEGIN, Kind.SNAPSHOT_END);
    assertReadsAll(ofStaying, PARTITIONS.subList(0, 1));
    assertReadsAll(ofMoving, List.of(moving));
    assertReadsAll(follow(moving, new ChangeOptions().setAfter(beforeOfMoving)), List.of(moving));
    assertThat(running.feed().cursor().includes(before)).isTrue();
  }

  @Test
  void aFeedThatBeginsAtAnyMomentOfASplitEndsWithWhatAScanFinds() {
    start(0);
    putEachAndWait();
    List<FeedRecorder> readers = new ArrayList<>();
    Future<RingSplit> split = cluster.split(FIRST);
    while (!split.isComplete() || cluster.leaderOf(PARTITIONS.get(3)) == null) {
      readers.add(new FeedRecorder(scenario, borough.changes(PREFIX, new ChangeOptions().setSnapshot(true))));
      putEach(null);
      cluster.runFor(Duration.ofMillis(10L * readers.size()));
    }
    putEachAndWait();
    for (FeedRecorder reader : readers) {
      reader.until(read -> changesOf(read, Kind.PUT).size() >= puts.size());
      assertThat(changesOf(reader, Kind.PUT)).map(Change::key)
          .containsExactlyInAnyOrderElementsOf(puts.stream().map(Put::key).toList());
      reader.close();
    }
  }

  /** A reader with the former ring would begin there in the child too, and skip the child's first writes. */
  @Test
  void theParentTellsNoLastRevisionForItsFormerArc() {
    start(0);
    scenario.await(cluster.split(FIRST));
    cluster.awaitSettled();
    cluster.runFor(Duration.ofSeconds(5)); // the leaderships are spread anew, and the request is not repeated
    SimulatedNode leader = cluster.leaderOf(FIRST);
    FeedScope whole = new FeedScope(FIRST, 0, -1, PREFIX, true, Buffer.buffer(), null, true, true);
    Future<?> head = leader.call(node ->
        leader.messenger().request(leader.messenger().busId(), new FeedHeadRequest(FIRST, whole), LIMIT.toMillis()));
    scenario.until(head::isComplete);
    assertThat(Futures.failureCode(head)).isEqualTo(ErrorCode.PARTITION_MOVED);
  }

  @Test
  void whatExpiresInTheUpperHalfDuringASplitThatIsAbandonedIsDeliveredAfterIt() {
    start(0);
    FeedRecorder ofPrefix = follow(new ChangeOptions());
    FeedRecorder ofUpper = follow(PARTITIONS.get(3), new ChangeOptions());
    for (int ms = 100; ms < 3_000; ms += 200) {
      putEach(Duration.ofMillis(ms));
    }
    putEachAndWait();
    SimulatedNode leader = cluster.leaderOf(FIRST);
    SimulatedNode follower = cluster.nodes().stream()
        .filter(node -> node != leader && node != cluster.leaderOf(ShardId.SYSTEM)).findFirst().orElseThrow();
    Future<RingSplit> split = cluster.split(FIRST);
    cluster.runUntil("the narrowing", () -> leader.stores().arc(FIRST).last() != -1);
    follower.pause();
    assertThat(scenario.await(split).state()).isEqualTo(RingSplit.State.ABANDONED);
    follower.resume();
    putEachAndWait();
    assertReadsAll(ofPrefix, PARTITIONS);
    assertReadsAll(ofUpper, PARTITIONS.subList(3, 4));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1 << 20})
  void aCursorFromBeforeTwoSplitsResumesAfterARestartOfAllNodes(long historyBytes) {
    start(historyBytes);
    ChangeCursor before;
    try (FeedRecorder first = follow(new ChangeOptions())) {
      before = first.feed().cursor();
    }
    splitTwice();
    cluster.nodes().stream().map(SimulatedNode::stop).toList().forEach(scenario::await);
    cluster.nodes().stream().map(SimulatedNode::start).toList().forEach(scenario::await);
    assertReadsAll(follow(new ChangeOptions().setAfter(before)), PARTITIONS);
  }

  /** The first keeper is gone during the second split, so another node takes over at a cursor from before it. */
  @Test
  void aViewWhoseOwnPartitionMovesIsNotRebuiltAndItsWaitsEnd() {
    start(0);
    String name = nameIn(".view/v", 3).substring(".view/".length());
    List<Buffer> seen = new ArrayList<>();
    ViewFunction byKey = (partition, entry) -> {
      seen.add(entry.key());
      return List.of(new ViewRow(entry.key(), entry.value()));
    };
    putEachAndWait();
    SimulatedNode keeper = cluster.addClient();
    scenario.await(scenario.borough(keeper).view(name, 1, PREFIX + "*", byKey).awaitCurrent(LIMIT));
    View view = borough.view(name);

    splitUnderWrites(FIRST);
    Put last = puts.get(puts.size() - 1);
    scenario.await(view.awaitWrite(last.partition(), last.revision().result(), LIMIT));
    keeper.crash();
    splitUnderWrites(cluster.shardOf(PARTITIONS.get(3)));
    cluster.runFor(Duration.ofSeconds(3));
    assertThat(scenario.await(view.info()).state()).isEqualTo(ViewInfo.State.BEHIND);
    scenario.borough(cluster.node(0)).view(name, 1, PREFIX + "*", byKey);

    scenario.await(view.awaitCurrent(LIMIT));
    assertThat(scenario.await(view.info()).lag()).isZero();
    assertThat(scenario.await(ViewWorkload.list(view, new ScanOptions()))).map(ViewPage.Row::key)
        .containsExactlyInAnyOrderElementsOf(puts.stream().filter(put -> !put.expires()).map(Put::key).toList());
    assertThat(seen).as("a build calls the function for every entry").containsOnlyOnce(puts.get(0).key());
  }
}
