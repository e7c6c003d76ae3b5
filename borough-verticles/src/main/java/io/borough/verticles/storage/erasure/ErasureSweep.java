package io.borough.verticles.storage.erasure;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.format.KeySpace.Effect;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * One step of a walk over the pointers by time, which finds what erased partitions have left outside their ranges.
 *
 * <p>A stale pointer has the key of an entry or the id of a timer, and is removed. A stored reply is emptied and stays
 * until it expires, so that its request does not take effect again. What was written after the erasure is not touched.
 * The bounds decide what entries do: other numbers need a feature level. One thread.
 */
final class ErasureSweep {
  private static final int MAX_WORK = 20_000; // in pointers that are passed over: some ten milliseconds
  private static final int LOOKUP_WORK = 10;
  private static final int BYTES_PER_WORK = 256;
  private static final int GROUP_BYTES = 1 + 2 * Long.BYTES;
  private static final List<Expiring> KINDS = Stream.of(Expiring.values())
      .filter(kind -> kind.pointers().onErasure() == Effect.SWEPT || kind.records().onErasure() == Effect.EMPTIED)
      .sorted(Comparator.comparing(Expiring::pointers)).toList();

  private final ReadableDb db;
  private final RawWriteBatch batch;
  private final ExpiryIndex.All indexes;
  private final Map<String, Long> revisions = new HashMap<>(); // of each partition's last erasure
  private final int maxWork = Probes.limit("the work of a sweep's step", MAX_WORK, 4);
  private long work;
  private boolean changed;

  ErasureSweep(ReadableDb db, RawWriteBatch batch, ExpiryIndex.All indexes, List<OpenErasure> erasures) {
    this.db = db;
    this.batch = batch;
    this.indexes = indexes;
    erasures.stream().filter(OpenErasure::drops).forEach(each -> revisions.put(each.partition(), each.revision()));
  }

  /**
   * Adds the step's changes to the batch. A position is a group: the pointers of one space, time and partition.
   *
   * @param from what the step before has returned, or null
   * @return where the next step begins, or null after the last one
   */
  byte[] step(byte[] from) throws RocksDBException {
    if (revisions.isEmpty()) {
      return null;
    }
    for (Expiring kind : KINDS) { // in the order of their spaces
      // This key differs between replicas. But none has a pointer before its own, so all find the same pointers.
      byte[] first = indexOf(kind).from();
      if (from == null || from[0] <= first[0]) {
        byte[] next = walk(kind, from != null && Arrays.compareUnsigned(from, first) > 0 ? from : first, from);
        if (next != null) {
          return next;
        }
      }
    }
    return null;
  }

  private byte[] walk(Expiring kind, byte[] first, byte[] begunAt) throws RocksDBException {
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, first)) {
      RocksIterator pointers = range.first();
      for (; pointers.isValid(); pointers.next()) {
        byte[] pointer = pointers.key();
        if (work++ >= maxWork) {
          byte[] group = Arrays.copyOf(pointer, GROUP_BYTES);
          if (changed || !Arrays.equals(group, begunAt)) { // a step without progress would be repeated for ever
            return group;
          }
        }
        byte[] key = kind.pointedTo(pointer);
        Long erasedAt = revisions.get(KeyLayout.partition(key));
        if (erasedAt != null) {
          examine(kind, key, kind.pointerMs(pointer), erasedAt);
        }
      }
      pointers.status(); // throws after a failure, which looks like the end
    }
    return null;
  }

  private void examine(Expiring kind, byte[] key, long pointerMs, long erasedAt) throws RocksDBException {
    byte[] header = new byte[KeyLayout.EXPIRING_HEADER_BYTES];
    int length = db.get(key, header);
    work += LOOKUP_WORK + (key.length + Math.max(0, length)) / BYTES_PER_WORK;
    if (length == ReadableDb.NOT_FOUND || KeyLayout.expiresMs(header) != pointerMs) {
      indexOf(kind).removePointer(batch, key, pointerMs);
      changed = true;
    } else if (kind.records().onErasure() == Effect.EMPTIED && length > header.length
        && KeyLayout.revision(header) < erasedAt) {
      Probes.reached("a sweep empties a stored reply");
      batch.put(key, header);
      changed = true;
    }
  }

  private ExpiryIndex indexOf(Expiring kind) {
    return switch (kind) {
      case ENTRIES -> indexes.entries();
      case REPLIES -> indexes.replies();
      case TIMERS -> indexes.timers();
      case MESSAGES -> indexes.messages();
    };
  }
}
