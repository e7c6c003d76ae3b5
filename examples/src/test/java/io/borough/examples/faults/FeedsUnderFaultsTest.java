package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.FeedRecorder.Item;
import io.borough.verticles.kit.history.ViewWorkload;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Feeds of a client, while the nodes that serve them fail. The test kit prints the seed of a failure. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class FeedsUnderFaultsTest {
  private static final int PARTITIONS = 6;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Buffer END = Buffer.buffer("z");

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(2).getFeed().setWindowBytes(4 << 20);
  }

  @Test
  void replayingFromAnyCursorEqualsAScan(Borough borough, BoroughCluster cluster) {
    Random random = cluster.random();
    try (FeedRecorder whole = FeedRecorder.started(borough.changes("walk/", new ChangeOptions()))) {
      write(borough, cluster);
      TestNode crashed = cluster.leaderOf("walk/0").crash();
      write(borough, cluster);
      crashed.restart(); // its window now lacks the first cursors
      write(borough, cluster);
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> FeedRecorder.scan(borough, "walk/").values().stream()
          .flatMap(entries -> entries.values().stream()).allMatch(entry -> entry.expiresAt() == null));
      Map<String, Long> ends = new HashMap<>();
      IntStream.range(0, PARTITIONS).mapToObj(i -> "walk/" + i)
          .forEach(name -> ends.put(name, await(borough.partition(name).put(END, END))));
      ends.forEach(whole::untilWrite);

      Map<String, Map<Buffer, Entry>> scanned = FeedRecorder.scan(borough, "walk/");
      List<Item> items = whole.items();
      assertThat(FeedRecorder.replay(whole.changes())).isEqualTo(scanned);
      assertThat(whole.changes()).filteredOn(change -> change.value() != null && !change.key().equals(END))
          .extracting(Change::value).doesNotHaveDuplicates();
      for (int i = 0; i < 12; i++) {
        ChangeCursor cursor = items.get(i == 0 ? 0 : random.nextInt(items.size())).cursor();
        Borough reading = i % 2 == 0 ? crashed.borough() : borough;
        assertResumes(reading, cursor, whole.changes(), ends, scanned);
      }
    }
  }

  private static void assertResumes(Borough node, ChangeCursor cursor, List<Change> all, Map<String, Long> ends,
      Map<String, Map<Buffer, Entry>> scanned) {
    List<Change> joined = new ArrayList<>(all);
    joined.removeIf(change -> !cursor.includes(change.partition(), change.revision()));
    try (FeedRecorder rest = new FeedRecorder(node.changes("walk/", new ChangeOptions().setAfter(cursor)))) {
      ends.forEach((name, end) -> rest.until(read -> cursor.includes(name, end)
          || read.changes().stream().anyMatch(change -> change.partition().equals(name) && change.revision() == end)));
      joined.addAll(rest.changes());
    }
    assertThat(joined.stream().collect(Collectors.groupingBy(Change::partition)))
        .isEqualTo(all.stream().collect(Collectors.groupingBy(Change::partition)));
    assertThat(FeedRecorder.replay(joined)).isEqualTo(scanned);
  }

  /** Writes at random. Each put has a value of its own, and lost replies make the client repeat writes. */
  private static void write(Borough borough, BoroughCluster cluster) {
    Random random = cluster.random();
    for (int round = 0; round < 6; round++) {
      cluster.loseNextReply();
      List<Future<Long>> writes = new ArrayList<>();
      for (int i = 0; i < 12; i++) {
        Partition partition = borough.partition("walk/" + random.nextInt(PARTITIONS));
        writes.add(switch (random.nextInt(12)) {
          case 0 -> partition.drop();
          case 1 -> partition.clear(KeyRange.all().gte(key(random)).lt(key(random)));
          case 2 -> partition.delete(key(random));
          case 3, 4 -> partition.put(key(random), value(random), Duration.ofMillis(1 + random.nextInt(30)));
          case 5, 6 -> partition.batch().put(key(random), value(random)).delete(key(random)).write();
          default -> partition.put(key(random), value(random));
        });
      }
      await(Future.all(writes));
    }
  }

  private static Buffer key(Random random) {
    return Buffer.buffer("k" + random.nextInt(8));
  }

  private static Buffer value(Random random) {
    return Buffer.buffer(Long.toString(random.nextLong()));
  }

  /** The quiet reader's first cursor is out of every window by then. */
  @Test
  void aQuietReaderLeavesALeaderThatIsCutOffAndALostSnapshotBeginsAgain(Borough borough, BoroughCluster cluster) {
    Partition partition = borough.partition("cut/1");
    FeedRecorder waits = FeedRecorder.started(partition.changes(new ChangeOptions().setRange(KeyRange.prefix(END))));
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      written.add(await(partition.put(Buffer.buffer("k" + i % 4), Buffer.buffer(new byte[300_000])))); // a page each
      if (i >= 8) { // a reader that stalls for a whole window is rightly COMPACTED
        long earlier = written.get(i - 8);
        waits.until(read -> read.feed().cursor().includes(partition.name(), earlier));
      }
    }
    try (waits;
        FeedRecorder scans = new FeedRecorder(partition.changes(new ChangeOptions().setSnapshot(true)).pause())) {
      scans.feed().fetch(2);
      scans.until(read -> read.items().size() == 2);
      TestNode cut = cluster.leaderOf(partition.name()).isolate();
      cluster.awaitSettled();
      long revision = await(partition.put(END, END));
      assertThat(waits.untilWrite(partition.name(), revision).changes()).extracting(Change::key).containsExactly(END);

      cut.crash();
      scans.feed().resume();
      assertThat(scans.untilWrite(partition.name(), revision).kinds())
          .filteredOn(kind -> kind != Kind.PUT)
          .containsExactly(Kind.SNAPSHOT_BEGIN, Kind.SNAPSHOT_BEGIN, Kind.SNAPSHOT_END);
      assertThat(FeedRecorder.replay(scans.changes())).isEqualTo(FeedRecorder.scan(borough, "cut/"));
    }
  }

  /** The paused node also keeps the view and reads a feed, and resumes with what it believed before. */
  @Test
  void feedsAndAViewLoseAndRepeatNothingWhileTheLeaderIsPausedAndAfterItResumes(Borough borough,
      BoroughCluster cluster) {
    Partition partition = borough.partition("hung/1");
    ViewFunction byValue = (name, entry) -> List.of(new ViewRow(entry.value(), entry.key()));
    cluster.awaitSettled();
    TestNode leader = cluster.leaderOf(partition.name());
    await(leader.borough().view("hung", 1, "hung/*", byValue).awaitCurrent(LIMIT));
    View view = borough.view("hung", 1, "hung/*", byValue); // on the other nodes, which can take over
    try (FeedRecorder ofClient = FeedRecorder.started(partition.changes(new ChangeOptions()));
        FeedRecorder ofLeader = FeedRecorder.started(leader.borough().changes("hung/", new ChangeOptions()))) {
      List<Future<Long>> writes = new ArrayList<>();
      IntConsumer put = i -> writes.add(partition.put(Buffer.buffer("k" + i % 25), Buffer.buffer("v" + i)));
      IntStream.range(0, 20).forEach(put);
      await(writes.get(0));

      leader.pause(); // while writes, polls and a step of the view may be open
      IntStream.range(20, 40).forEach(put);
      ofClient.untilWrite(partition.name(), Collections.max(revisions(writes)));
      assertHasARowForEachEntry(view, partition);

      leader.resume();
      IntStream.range(40, 60).forEach(put);
      revisions(writes);
      cluster.awaitSettled();
      put.accept(60);
      List<Long> revisions = revisions(writes);
      List<String> written = IntStream.range(0, revisions.size()).boxed().sorted(Comparator.comparing(revisions::get))
          .map(i -> revisions.get(i) + " v" + i).toList();
      for (FeedRecorder reader : List.of(ofClient, ofLeader)) {
        assertThat(reader.untilWrite(partition.name(), revisions.get(60)).changes())
            .map(change -> change.revision() + " " + change.value()).isEqualTo(written);
      }
      assertHasARowForEachEntry(view, partition);
    }
    await(view.remove());
  }

  private static List<Long> revisions(List<Future<Long>> writes) {
    return writes.stream().map(write -> await(write)).toList();
  }

  private static void assertHasARowForEachEntry(View view, Partition partition) {
    await(view.awaitCurrent(LIMIT));
    assertThat(ViewWorkload.all(view, new ScanOptions())).containsExactlyInAnyOrderElementsOf(
        await(partition.list(new ScanOptions())).stream()
            .map(entry -> new ViewPage.Row(entry.value(), entry.key(), partition.name(), entry.key())).toList());
  }
}
