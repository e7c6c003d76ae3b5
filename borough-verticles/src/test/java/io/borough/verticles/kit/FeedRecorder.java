package io.borough.verticles.kit;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeCursor;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.testing.Futures;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads a feed, and keeps each item with the cursor that the feed had in its handler. Thread: the test's. */
public final class FeedRecorder implements AutoCloseable {
  private final Waits waits;
  private final ChangeStream feed;
  private final List<Item> items = new ArrayList<>(); // guarded by itself
  private final Promise<Void> failed = Promise.promise();

  /** A change or a mark, and the cursor after it. */
  public record Item(Change change, ChangeCursor cursor) {}

  /** Sets the handlers of a feed. */
  public FeedRecorder(ChangeStream feed) {
    this(Waits.REAL, feed);
  }

  public FeedRecorder(Waits waits, ChangeStream feed) {
    this.waits = waits;
    this.feed = feed;
    feed.exceptionHandler(failed::fail).handler(change -> {
      synchronized (items) {
        items.add(new Item(change, feed.cursor()));
      }
    });
  }

  /** Sets the handlers of a feed, and waits until the feed has started. */
  public static FeedRecorder started(ChangeStream feed) {
    return started(Waits.REAL, feed);
  }

  public static FeedRecorder started(Waits waits, ChangeStream feed) {
    FeedRecorder recorder = new FeedRecorder(waits, feed);
    waits.await(feed.started());
    return recorder;
  }

  public ChangeStream feed() {
    return feed;
  }

  public List<Item> items() {
    synchronized (items) {
      return List.copyOf(items);
    }
  }

  public List<Change> changes() {
    return items().stream().map(Item::change).toList();
  }

  public List<Kind> kinds() {
    return changes().stream().map(Change::kind).toList();
  }

  /** Waits until a condition holds. Fails at once when the feed does. */
  public FeedRecorder until(Predicate<FeedRecorder> condition) {
    waits.until(Duration.ofSeconds(60), () -> condition.test(this) || failed.future().failed());
    if (failed.future().failed()) {
      throw new AssertionError("the feed has failed", failed.future().cause());
    }
    return this;
  }

  /** Waits for the last change of a write. */
  public FeedRecorder untilWrite(String partition, long revision) {
    return until(read -> read.items().stream().anyMatch(item -> item.cursor().includes(partition, revision)));
  }

  /** Waits until the feed fails. */
  public ErrorCode failure() {
    waits.until(Duration.ofSeconds(60), failed.future()::isComplete);
    return Futures.failureCode(failed.future());
  }

  /** Waits for the feed's failure, and returns its message. */
  public String failureMessage() {
    failure();
    return failed.future().cause().getMessage();
  }

  /** Returns the entries that result from applying changes to none, by partition and key. */
  public static Map<String, Map<Buffer, Entry>> replay(List<Change> changes) {
    Map<String, Map<Buffer, Entry>> partitions = new HashMap<>();
    for (Change change : changes) {
      Map<Buffer, Entry> entries = partitions.computeIfAbsent(change.partition(), name -> new HashMap<>());
      switch (change.kind()) {
        case PUT -> entries.put(
            change.key(), new Entry(change.key(), change.value(), change.revision(), change.expiresAt()));
        case DELETE, EXPIRED -> entries.remove(change.key());
        case CLEAR -> entries.keySet().removeIf(change.range()::contains);
        case DROPPED -> entries.clear();
        case SNAPSHOT_BEGIN -> partitions.clear();
        default -> { }
      }
    }
    partitions.values().removeIf(Map::isEmpty);
    return partitions;
  }

  /** Returns the entries of the partitions with a prefix, as {@link #replay} does. */
  public static Map<String, Map<Buffer, Entry>> scan(Borough node, String prefix) {
    return scan(Waits.REAL, node, prefix);
  }

  public static Map<String, Map<Buffer, Entry>> scan(Waits waits, Borough node, String prefix) {
    Map<String, Map<Buffer, Entry>> partitions = new HashMap<>();
    for (String name : waits.await(node.partitions(prefix).collect(Collectors.toList()))) {
      partitions.put(name, waits.await(node.partition(name).scan(new ScanOptions())
          .collect(Collectors.toMap(Entry::key, entry -> entry))));
    }
    partitions.values().removeIf(Map::isEmpty);
    return partitions;
  }

  @Override
  public void close() {
    waits.await(feed.close());
  }
}
