package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.FeedRecorder.Item;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Feeds of a client, while the nodes that serve them fail. The test kit prints the seed of a failure. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class FeedsUnderFaultsTest {
  private static final int PARTITIONS = 6;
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
}
