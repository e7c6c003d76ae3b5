package io.borough.verticles.storage.rocks;

import io.borough.error.ErrorCode;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.verticles.storage.format.KeyLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/**
 * Reads several keys of one store.
 *
 * <p>RocksDB's multiGet saves a quarter of the time of a present key. But its Java side reports a failed read as an
 * absent key, so each key without a value needs a single get as well, which reports the failure. While most keys are
 * absent, they are therefore read once, by single gets alone.
 *
 * <p>Thread: any; the caller keeps the database open.
 */
public final class MultiGet {
  private final RecentReads recent = new RecentReads();

  /** Returns how many keys of different callers {@link #readEach} may get. */
  public int valuesAtOnce(ReadBounds bounds) {
    return recent.valuesAtOnce(bounds);
  }

  /**
   * Returns the results in the order of the keys, as they all were at one moment.
   *
   * @param bounds of all values together; not checked for a single key
   * @throws io.borough.error.RejectedException {@code BATCH_TOO_LARGE} when the values have more bytes
   */
  public List<ReadResult> read(OverlaidRocksDb db, List<byte[]> keys, ReadBounds bounds) throws RocksDBException {
    return keys.size() == 1 ? List.of(KeyLayout.found(db.get(keys.get(0)))) : readMany(db, keys, bounds);
  }

  /** Reads keys of different callers, which need no common moment and therefore no snapshot. */
  public List<ReadResult> readEach(OverlaidRocksDb db, List<byte[]> keys) throws RocksDBException {
    if (keys.size() == 1) {
      List<ReadResult> found = List.of(KeyLayout.found(db.get(keys.get(0))));
      recent.note(found);
      return found;
    }
    try (ReadOptions options = new ReadOptions()) {
      return getSome(db, options, keys);
    }
  }

  private List<ReadResult> readMany(OverlaidRocksDb db, List<byte[]> keys, ReadBounds bounds) throws RocksDBException {
    Snapshot snapshot = db.getSnapshot();
    try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
      List<ReadResult> found = new ArrayList<>(keys.size());
      long bytes = 0;
      while (found.size() < keys.size()) {
        int end = Math.min(found.size() + valuesAtOnce(bounds), keys.size());
        for (ReadResult each : getSome(db, options, keys.subList(found.size(), end))) {
          bytes += each.value() == null ? 0 : each.value().length();
          found.add(each);
        }
        if (bytes > bounds.maxReplyBytes()) {
          throw ErrorCode.BATCH_TOO_LARGE.failure("the values of " + keys.size() + " keys have more than "
              + bounds.maxReplyBytes() + " bytes together: ask for fewer");
        }
      }
      return found;
    } finally {
      db.releaseSnapshot(snapshot);
    }
  }

  private List<ReadResult> getSome(OverlaidRocksDb db, ReadOptions options, List<byte[]> keys) throws RocksDBException {
    List<byte[]> values = recent.wereMostlyAbsent() ? null : db.multiGetAsList(options, keys);
    List<ReadResult> found = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      byte[] value = values == null ? null : values.set(i, null); // so that no value stays in memory twice
      found.add(KeyLayout.found(value != null ? value : db.get(options, keys.get(i))));
    }
    recent.note(found);
    return found;
  }

  /**
   * What the reads of one store have lately found, from which follows how the next keys are read.
   *
   * <p>Thread: any. Readers may overwrite each other's notes, which are estimates; {@link ReadBounds} holds regardless.
   */
  static final class RecentReads {
    /** A larger value costs more to copy than a shared call saves. */
    static final int SMALL_BYTES = 16 * 1_024;
    /** So many values must be small in a row before small ones are expected. */
    static final int SMALL_RUN = 4_096;

    private static final int MAX_ABSENT_LEAD = 64;

    private final AtomicInteger untilSmall = new AtomicInteger(SMALL_RUN);
    private volatile int absentLead = -MAX_ABSENT_LEAD; // by how many the absent keys outnumber the present ones

    void note(List<ReadResult> found) {
      int lead = absentLead;
      boolean large = false;
      for (ReadResult each : found) {
        lead += each.value() == null ? 1 : -1;
        large |= each.value() != null && each.value().length() > SMALL_BYTES;
      }
      lead = Math.max(-MAX_ABSENT_LEAD, Math.min(MAX_ABSENT_LEAD, lead));
      if (lead != absentLead) {
        absentLead = lead;
      }
      if (large) {
        untilSmall.set(SMALL_RUN);
      } else if (untilSmall.get() > 0) {
        untilSmall.addAndGet(-found.size());
      }
    }

    /** Returns how many values may be read before their bytes are checked. */
    int valuesAtOnce(ReadBounds bounds) {
      return untilSmall.get() > 0 ? bounds.valuesAtOnce() : bounds.smallValuesAtOnce();
    }

    boolean wereMostlyAbsent() {
      return absentLead > 0;
    }
  }
}
