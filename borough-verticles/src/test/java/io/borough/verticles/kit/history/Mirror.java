package io.borough.verticles.kit.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Change;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Keeps a copy of the entries that a feed describes, and notes what a feed must never deliver. Thread: any. */
public final class Mirror implements AutoCloseable {
  private final ChangeStream stream;
  private final Map<String, Map<Buffer, Entry>> entries;
  private final Map<String, Long> revisions = new HashMap<>(); // of each partition's last whole write
  private final List<Change> changes = new ArrayList<>(); // since the last snapshot
  private final List<Position> positions = new ArrayList<>();
  private final List<String> mistakes = new ArrayList<>();
  private boolean inSnapshot;
  private int snapshots;
  private Throwable failure;

  /**
   * What a reader stores to resume.
   *
   * @param snapshots how many snapshots had begun
   * @param changes how many changes had followed the last one
   */
  public record Position(String cursor, Map<String, Map<Buffer, Entry>> entries, int snapshots, int changes) {}

  /** Begins to read a feed that continues from these entries. */
  public Mirror(ChangeStream stream, Map<String, Map<Buffer, Entry>> entries) {
    this.stream = stream;
    this.entries = copy(entries);
    stream.exceptionHandler(this::failed);
    stream.handler(this::apply);
  }

  private synchronized void failed(Throwable cause) {
    failure = cause;
  }

  private synchronized void apply(Change change) {
    switch (change.kind()) {
      case SNAPSHOT_BEGIN -> {
        Stream.of(entries, revisions).forEach(Map::clear);
        changes.clear();
        inSnapshot = true;
        snapshots++;
        return;
      }
      case SNAPSHOT_END -> {
        inSnapshot = false;
        return;
      }
      case PUT -> of(change).put(change.key(),
          new Entry(change.key(), change.value(), change.revision(), change.expiresAt()));
      case DELETE, EXPIRED -> of(change).remove(change.key());
      case CLEAR -> of(change).keySet().removeIf(change.range()::contains);
      case DROPPED -> of(change).clear();
      default -> mistakes.add("a mark that was not asked for: " + change);
    }
    if (change.time() == null) { // an entry of a snapshot
      revisions.merge(change.partition(), change.revision(), Math::max);
    } else {
      note(change);
    }
  }

  private Map<Buffer, Entry> of(Change change) {
    return entries.computeIfAbsent(change.partition(), name -> new HashMap<>());
  }

  private void note(Change change) {
    if (change.revision() <= revisions.getOrDefault(change.partition(), 0L)) {
      mistakes.add(change + " follows revision " + revisions.get(change.partition()));
    }
    changes.add(change);
    if (change.last()) {
      revisions.put(change.partition(), change.revision());
      if (!inSnapshot) {
        positions.add(new Position(stream.cursor().toString(), copy(entries), snapshots, changes.size()));
      }
    }
  }

  /** Copies the partitions that have entries. */
  public static Map<String, Map<Buffer, Entry>> copy(Map<String, Map<Buffer, Entry>> partitions) {
    return partitions.entrySet().stream().filter(each -> !each.getValue().isEmpty())
        .collect(Collectors.toMap(Map.Entry::getKey, each -> new HashMap<>(each.getValue())));
  }

  public synchronized Map<String, Map<Buffer, Entry>> entries() {
    return copy(entries);
  }

  public synchronized List<Change> changes() {
    return List.copyOf(changes);
  }

  /** Returns the position after each write. */
  public synchronized List<Position> positions() {
    return List.copyOf(positions);
  }

  public synchronized boolean hasSnapshot() {
    return snapshots > 0 && !inSnapshot;
  }

  public synchronized int snapshots() {
    return snapshots;
  }

  /** Waits until the copy equals these entries or the feed has failed. Returns the failure, or null. */
  public Throwable awaitEqual(Map<String, Map<Buffer, Entry>> scanned) {
    Awaitility.await().atMost(90, TimeUnit.SECONDS).untilAsserted(() -> {
      synchronized (this) {
        assertThat(failure == null ? entries() : scanned).isEqualTo(scanned);
        assertThat(failure == null && inSnapshot).as("within a snapshot").isFalse();
      }
    });
    return check();
  }

  /** Fails if the feed has delivered what it must not. Returns the feed's failure, or null. */
  public synchronized Throwable check() {
    assertThat(mistakes).as("the mistakes of the feed").isEmpty();
    return failure;
  }

  @Override
  public void close() {
    stream.close();
  }
}
