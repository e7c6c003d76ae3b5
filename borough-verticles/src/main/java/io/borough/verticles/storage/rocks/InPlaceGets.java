package io.borough.verticles.storage.rocks;

import io.borough.impl.async.Environment;
import io.borough.impl.probe.Probes;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Reads a few small values from RocksDB's write buffers and cache alone, so that an event loop may read them.
 *
 * <p>With {@link ReadTier#BLOCK_CACHE_TIER} a get neither opens a table nor reads a block. It throws when it would have
 * to, so a key that it reports as absent is absent. {@code keyMayExist} would save that exception, but it reports a key
 * as absent after any failure.
 *
 * <p>Thread: any. Closed after the last database.
 */
public final class InPlaceGets implements MetricSource, AutoCloseable {
  /** The most keys of one read, which keeps its thread for some microseconds for each. */
  public static final int MAX_KEYS = 64;
  /** The most bytes of one read's values. The node's memory budget counts the replies of readers, but not these. */
  public static final int MAX_BYTES = 16 * 1_024;

  private static final int USUAL_BYTES = 1_024; // a larger value takes a second get
  private static final int ALL_PERCENT = 100;

  private final Environment environment;
  private final ReadOptions options = new ReadOptions();
  private final LongAdder answered = new LongAdder();
  private final LongAdder missed = new LongAdder();

  /**
   * By how many the recent misses of one store outnumber its hits. A miss costs an exception on top of the reader's
   * work, so a store that mostly misses is rarely tried. Threads may overwrite each other's counts, which are
   * estimates.
   */
  public static final class Misses {
    private static final int MAX_LEAD = 32;
    private static final int RARE_FROM_LEAD = 16;
    private static final int READS_FOR_A_TRY = 16;

    private int lead;
    private int skipped;

    boolean isWorthTrying() {
      if (lead < RARE_FROM_LEAD) {
        return true;
      }
      skipped = (skipped + 1) % READS_FOR_A_TRY;
      return skipped == 0;
    }

    void note(boolean isHit) {
      int next = Math.max(0, Math.min(MAX_LEAD, lead + (isHit ? -1 : 1)));
      if (next != lead) {
        lead = next;
      }
    }
  }

  InPlaceGets(Environment environment) {
    this.environment = environment;
    options.setReadTier(environment.followsStoreCache() ? ReadTier.BLOCK_CACHE_TIER : ReadTier.READ_ALL_TIER);
  }

  /**
   * Returns the stored values of keys as they all were at one moment, with null for an absent key.
   *
   * @return null when the read needs a reader's thread: for the disk, for its size, or to report a failure
   */
  public List<byte[]> read(GuardedRocksDb database, List<byte[]> keys, Misses misses) {
    List<byte[]> values = null;
    if (keys.size() <= MAX_KEYS && misses.isWorthTrying()) {
      values = missesByChance() ? null : tryRead(database, keys);
      misses.note(values != null);
    }
    (values == null ? missed : answered).increment();
    Probes.reached("a turn reads in place", values != null);
    Probes.reached("a turn's read needs a reader", values == null);
    return values;
  }

  /** In the simulation the seed takes the place of the cache. */
  private boolean missesByChance() {
    int hitPercent = Probes.limit("the percentage of reads that the cache answers", ALL_PERCENT, 12);
    return hitPercent < ALL_PERCENT && environment.random().nextInt(ALL_PERCENT) >= hitPercent;
  }

  private List<byte[]> tryRead(GuardedRocksDb database, List<byte[]> keys) {
    try {
      return database.tryUse(db -> keys.size() == 1 ? getAll(db, keys) : getAtOneMoment(db, keys));
    } catch (RocksDBException e) { // mostly Incomplete; the reader meets any other failure again, and reports it
      return null;
    }
  }

  /** Returns null if anything was written meanwhile. A snapshot would take the database's mutex. */
  private List<byte[]> getAtOneMoment(RocksDB db, List<byte[]> keys) throws RocksDBException {
    long sequence = db.getLatestSequenceNumber();
    List<byte[]> values = getAll(db, keys);
    return db.getLatestSequenceNumber() == sequence ? values : null;
  }

  private List<byte[]> getAll(RocksDB db, List<byte[]> keys) throws RocksDBException {
    List<byte[]> values = new ArrayList<>(keys.size());
    byte[] buffer = new byte[USUAL_BYTES];
    int freeBytes = MAX_BYTES;
    for (byte[] key : keys) {
      int length = db.get(options, key, buffer); // of the whole value
      if (length > buffer.length && length <= freeBytes) {
        buffer = new byte[length];
        length = db.get(options, key, buffer);
      }
      if (length > Math.min(buffer.length, freeBytes)) {
        return null;
      }
      values.add(length == RocksDB.NOT_FOUND ? null : Arrays.copyOf(buffer, length));
      freeBytes -= Math.max(0, length);
    }
    return values;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.storage.reads.memory.total", "Reads of actors that the stores answered from memory",
        answered::sum);
    metrics.register("borough.storage.reads.missed.total", "Reads of actors that needed a reader's thread",
        missed::sum);
  }

  @Override
  public void close() {
    options.close();
  }
}
