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
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.verticles.kit.Pace;
import io.borough.verticles.kit.history.Mirror;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Random writes of every kind to the partitions of a prefix, and a reader that follows them all the time. Afterwards
 * feeds are replayed from cursors that the reader had, and compared with a scan. Thread: the test's.
 */
final class FeedTrial implements AutoCloseable {
  private static final int PARTITIONS = 8;
  private static final int KEYS = 12;
  private static final int WRITERS = 4;
  private static final long PAUSE_MS = 5;

  private final Borough borough;
  private final Random random;
  private final String prefix;
  private final Mirror live;
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>(); // revisions by value; no value repeats
  private final AtomicInteger values = new AtomicInteger();
  private final AtomicInteger served = new AtomicInteger();
  private final AtomicInteger running = new AtomicInteger(WRITERS);
  private volatile boolean over;

  /** Begins to read and to write. The seed decides the writes, but not their order among the writers. */
  FeedTrial(Borough borough, long seed) {
    this.borough = borough;
    this.random = new Random(seed);
    this.prefix = "trial" + seed + "/";
    live = new Mirror(borough.changes(prefix, new ChangeOptions().setSnapshot(true).setStartOver(true)), Map.of());
    Awaitility.await("the first snapshot ends").atMost(60, TimeUnit.SECONDS).until(live::hasSnapshot);
    IntStream.range(0, WRITERS).forEach(writer -> next(new Random(random.nextLong())));
  }

  private void next(Random choices) {
    if (over) {
      running.decrementAndGet();
      return;
    }
    write(choices).onSuccess(done -> served.incrementAndGet())
        .onComplete(done -> Pace.after(PAUSE_MS, () -> next(choices)));
  }

  private Future<Long> write(Random choices) {
    String name = (choices.nextInt(10) == 0 ? "other/" : prefix) + choices.nextInt(PARTITIONS);
    Partition partition = borough.partition(name);
    Buffer key = key(choices);
    Buffer value = Buffer.buffer(values.incrementAndGet() + "-" + "x".repeat(choices.nextInt(200)));
    int choice = choices.nextInt(40);
    Future<Long> put;
    if (choice < 1) {
      return partition.drop();
    } else if (choice < 3) {
      return partition.clear(choices.nextBoolean() ? KeyRange.all().gte(key) : KeyRange.all().lt(key));
    } else if (choice < 7) {
      return partition.delete(key);
    } else if (choice < 9) {
      return partition.cancelTimer("none"); // a revision without a change
    } else if (choice < 12) {
      put = partition.compareAndPut(key, value, 0); // mostly refused
    } else if (choice < 18) {
      put = partition.put(key, value, Duration.ofMillis(1 + choices.nextInt(200)));
    } else if (choice < 22) {
      put = partition.batch().clear(KeyRange.all().gte(key(choices))).put(key, value).delete(key(choices)).write();
    } else {
      put = partition.put(key, value);
    }
    return put.onSuccess(revision -> {
      if (name.startsWith(prefix)) {
        acknowledged.put(value.toString(), revision);
      }
    });
  }

  private static Buffer key(Random choices) {
    return Buffer.buffer("k" + choices.nextInt(KEYS));
  }

  /** Waits until so many more writes have succeeded. */
  void awaitWritten(int more) {
    int target = served.get() + more;
    Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> served.get() >= target);
  }

  /**
   * Ends the writes, and checks the reader and replays from its first, its last and some random cursors.
   *
   * @return how many of these cursors were compacted; their feeds were checked after starting over
   */
  int verify(int cursors) {
    over = true;
    Awaitility.await("the writers end").atMost(120, TimeUnit.SECONDS).until(() -> running.get() == 0);
    Map<String, Map<Buffer, Entry>> scanned = finalEntries();
    assertThat(live.awaitEqual(scanned)).isNull();
    List<Change> puts = live.changes().stream().filter(change -> change.kind() == Change.Kind.PUT).toList();
    assertThat(puts).map(Change::value).as("a repeated write is one change").doesNotHaveDuplicates();
    if (live.snapshots() == 1) {
      assertThat(puts.stream().collect(Collectors.toMap(put -> put.value().toString(), Change::revision)))
          .containsAllEntriesOf(acknowledged);
    }
    List<Mirror.Position> positions = live.positions();
    int compacted = 0;
    for (int i = 0; i < cursors; i++) {
      int index = i == 0 ? 0 : i == 1 ? positions.size() - 1 : random.nextInt(positions.size());
      compacted += replay(positions.get(index), scanned) ? 0 : 1;
    }
    System.out.printf("%s: %d writes, %d snapshots, %d of %d cursors compacted, changes %s%n", prefix, served.get(),
        live.snapshots(), compacted, cursors,
        live.changes().stream().collect(Collectors.groupingBy(Change::kind, Collectors.counting())));
    return compacted;
  }

  /** Waits until no entry is left to expire, and ends each partition with a put that only a whole feed has. */
  private Map<String, Map<Buffer, Entry>> finalEntries() {
    Awaitility.await("all expire").atMost(90, TimeUnit.SECONDS).until(() -> Stream.of(scan(), live.entries())
        .flatMap(all -> all.values().stream()).flatMap(entries -> entries.values().stream())
        .allMatch(entry -> entry.expiresAt() == null));
    partitions().forEach(partition -> await(partition.put(Buffer.buffer("end"), Buffer.buffer(partition.name()))));
    return scan();
  }

  private Stream<Partition> partitions() {
    return IntStream.range(0, PARTITIONS).mapToObj(number -> borough.partition(prefix + number));
  }

  private Map<String, Map<Buffer, Entry>> scan() {
    return Mirror.copy(partitions().collect(Collectors.toMap(Partition::name, partition ->
        await(partition.list(new ScanOptions())).stream().collect(Collectors.toMap(Entry::key, entry -> entry)))));
  }

  /** Returns whether the history has reached back to the position. */
  private boolean replay(Mirror.Position position, Map<String, Map<Buffer, Entry>> scanned) {
    ChangeOptions options = new ChangeOptions().setAfter(ChangeCursor.parse(position.cursor()));
    try (Mirror replayed = new Mirror(borough.changes(prefix, options), position.entries())) {
      Throwable failure = replayed.awaitEqual(scanned);
      if (failure == null) {
        assertThat(replayed.snapshots()).isZero();
        if (position.snapshots() == live.snapshots()) { // equal entries would hide a hole that was overwritten
          assertThat(byPartition(replayed.changes().stream()))
              .isEqualTo(byPartition(live.changes().stream().skip(position.changes())));
        }
        return true;
      }
      assertThat(Failures.of(failure).code()).as("%s", failure).isEqualTo(ErrorCode.COMPACTED);
    }
    try (Mirror startedOver = new Mirror(borough.changes(prefix, options.setStartOver(true)), position.entries())) {
      assertThat(startedOver.awaitEqual(scanned)).isNull();
    }
    return false;
  }

  private static Map<String, List<Change>> byPartition(Stream<Change> changes) {
    return changes.collect(Collectors.groupingBy(Change::partition));
  }

  @Override
  public void close() {
    over = true;
    live.close();
  }
}
