package io.borough.verticles.storage.feed.history;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Opens the {@link FeedLog}s of a node and bounds their bytes together. The largest log loses its oldest file first, so
 * that a busy shard does not evict the history of a quiet one.
 *
 * <p>Thread: any that may block.
 */
public final class FeedLogs implements MetricSource {
  /** The name of a replica's history in the folder of its group. */
  public static final String FOLDER = "history";

  /** The most bytes of a window that a closed replica keeps. They bound the time of its close and its opening. */
  public static final long SAVED_BYTES = 16 << 20;

  private static final Logger LOG = EscapingLogger.of(FeedLogs.class);
  private static final int SEGMENTS = 64; // so that an eviction takes little of the history
  private static final long MIN_SEGMENT_BYTES = 4 << 10;
  private static final long MAX_SEGMENT_BYTES = 16 << 20; // opening a replica reads one

  private final long maxBytes;
  private final long minFreeBytes;
  private final Ticker ticker;
  private final Set<FeedLog> open;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();

  /**
   * Creates the logs of a node.
   *
   * @param maxBytes of all their files; 0 for no files
   * @param minFreeBytes what they leave free on the disk, because writes are refused with less
   */
  public FeedLogs(long maxBytes, long minFreeBytes, Ticker ticker) {
    this.maxBytes = maxBytes;
    this.minFreeBytes = minFreeBytes;
    this.ticker = ticker;
    this.open = ticker.environment().newConcurrentSet();
  }

  /**
   * Opens a replica's log. If the node keeps no history in files, deletes the replica's and returns null.
   *
   * @param root the group's folder
   * @param revision the last that the replica's store has given
   */
  public FeedLog open(ShardId shard, Path root, long revision) {
    if (maxBytes == 0) {
      try {
        DurableFiles.delete(root.resolve(FOLDER));
      } catch (IOException e) {
        LOG.warn("shard {}: the unused history of changes is not deleted: {}", shard, e.toString());
      }
      return null;
    }
    FeedLog log = new FeedLog(this, shard, root.resolve(FOLDER), revision);
    open.add(log);
    log.recover();
    trim();
    return log;
  }

  public boolean keepsFiles() {
    return maxBytes > 0;
  }

  /** Opens the log in which a node that keeps no files has a replica's window while the replica is closed. */
  public FeedLog openSaved(ShardId shard, Path root, long revision) {
    return new FeedLogs(SAVED_BYTES, minFreeBytes, ticker).open(shard, root, revision);
  }

  void closed(FeedLog log) {
    open.remove(log);
  }

  long segmentBytes() {
    return Math.max(MIN_SEGMENT_BYTES, Math.min(MAX_SEGMENT_BYTES, maxBytes / SEGMENTS));
  }

  public Ticker ticker() {
    return ticker;
  }

  /** Fails unless every log can fill a segment without taking the space that writes need. */
  void requireSpace(Path folder) throws IOException {
    long free = Files.getFileStore(folder).getUsableSpace();
    if (free - Math.min(maxBytes, segmentBytes() * open.size()) < minFreeBytes) {
      throw new IOException("the disk has " + free + " bytes free, and storage.minFreeBytes is " + minFreeBytes);
    }
  }

  void count(long moreBytes) {
    bytes.addAndGet(moreBytes);
  }

  void failed() {
    failures.incrementAndGet();
  }

  /** Evicts files until the logs fit. The caller holds no lock of a log. */
  void trim() {
    if (bytes.get() <= maxBytes) {
      return;
    }
    synchronized (this) { // otherwise two threads would evict for the same excess
      while (bytes.get() > maxBytes) {
        open.stream().max(Comparator.comparingLong(FeedLog::bytes)).ifPresent(FeedLog::evictOldest);
      }
    }
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.feed.history.bytes", "Bytes of the files with the history of changes", bytes::get);
    metrics.register("borough.feed.history.failures.total",
        "Times that a replica lost history of changes to a full or failing disk, a damaged file or a power cut",
        failures::get);
  }
}
