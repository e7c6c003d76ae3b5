package io.borough.verticles.storage.compaction;

import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.TableProperties;

/**
 * Estimates how much of one table is obsolete: removed, expired or overwritten. RocksDB counts only deletion markers,
 * which say nothing of the sizes of the values that they hide.
 *
 * <p>The table is divided into {@value #PARTS} parts of equal bytes, and the record at a random byte of each stands for
 * its part. A record is obsolete when the database has another value for its key, or none. A table never changes, so
 * it is read once, and a record that is obsolete stays so. One thread at a time; blocks on the disk.
 */
final class TableSample {
  private static final int PARTS = 64;
  private static final int KEY_TRAILER_BYTES = 8; // RocksDB's sequence number and type, which a table's size includes

  private final long rawBytes; // of keys and values, before compression
  private final List<Drawn> current = new ArrayList<>();
  private final List<Obsolete> obsolete = new ArrayList<>();
  private long largestRecordBytes;

  /** A record that stands for a number of the table's bytes. Its value's header has the revision of its write. */
  private record Drawn(byte[] key, byte[] header, int valueBytes, long bytes) {}

  /** Bytes that no reader sees from a sequence number of the database on. */
  private record Obsolete(long bytes, long sequence) {}

  private TableSample(long rawBytes) {
    this.rawBytes = Math.max(1, rawBytes);
  }

  /** Reads a table of a database. */
  static TableSample of(OverlaidRocksDb db, Path table, RocksSettings settings) throws RocksDBException {
    try (SstFileReader reader = new SstFileReader(settings.existing())) {
      reader.open(table.toString());
      TableProperties properties = reader.getTableProperties();
      TableSample sample = new TableSample(properties.getRawKeySize() + properties.getRawValueSize());
      RandomGenerator random = settings.ticker().environment().random();
      try (SstFileReaderIterator records = reader.newIterator(settings.uncached())) {
        long hidden = sample.rawBytes - sample.draw(records, random); // deletion markers, and all hidden values
        sample.obsolete.add(new Obsolete(Math.max(0, hidden), db.getLatestSequenceNumber()));
      }
      return sample;
    }
  }

  /** Draws the records, and returns the bytes of all that the iterator shows. */
  private long draw(SstFileReaderIterator records, RandomGenerator random) throws RocksDBException {
    long partBytes = Math.max(1, rawBytes / PARTS);
    ByteBuffer nothing = ByteBuffer.allocateDirect(1); // only lengths are needed of most records
    long passed = 0;
    long part = 0;
    long nextByte = random.nextLong(partBytes);
    for (records.seekToFirst(); records.isValid(); records.next()) {
      int keyBytes = records.key(nothing.clear());
      int valueBytes = records.value(nothing.clear());
      long recordBytes = (long) keyBytes + KEY_TRAILER_BYTES + valueBytes;
      largestRecordBytes = Math.max(largestRecordBytes, recordBytes);
      passed += recordBytes;
      long firstPart = part;
      while (nextByte < passed) {
        nextByte = ++part * partBytes + random.nextLong(partBytes);
      }
      if (part > firstPart) {
        byte[] key = new byte[keyBytes];
        byte[] header = new byte[KeyLayout.EXPIRING_HEADER_BYTES];
        records.key(ByteBuffer.wrap(key));
        records.value(ByteBuffer.wrap(header));
        current.add(new Drawn(key, header, valueBytes, (part - firstPart) * partBytes));
      }
    }
    records.status();
    return passed;
  }

  /** Looks up the drawn records that were not obsolete the last time. */
  void compareWith(OverlaidRocksDb db, ReadOptions uncached) throws RocksDBException {
    for (int i = current.size() - 1; i >= 0; i--) {
      Drawn drawn = current.get(i);
      byte[] header = new byte[drawn.header().length];
      if (db.get(uncached, drawn.key(), header) != drawn.valueBytes() || !Arrays.equals(header, drawn.header())) {
        obsolete.add(new Obsolete(current.remove(i).bytes(), db.getLatestSequenceNumber()));
      }
    }
  }

  /** Returns whether so many puts and deletions of single keys can make one more part of the table obsolete. */
  boolean mayChangeBy(long writes) {
    return (double) writes * largestRecordBytes >= (double) rawBytes / PARTS;
  }

  /**
   * Returns the share of the table that a compaction can drop, from 0 to 1.
   *
   * @param oldestSequence of the oldest state that an open scan reads, which a compaction keeps
   */
  double obsoleteShare(long oldestSequence) {
    long bytes = obsolete.stream().filter(each -> each.sequence() <= oldestSequence).mapToLong(Obsolete::bytes).sum();
    return Math.min(1, (double) bytes / rawBytes);
  }
}
