package io.borough.verticles.storage.batch;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.probe.Probes;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Arrays;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * The records of one kind that expire, in the order of their times: pointers in the store, and in memory the time of
 * the next one. What follows calls the records entries, whichever kind they are.
 *
 * <p>A pointer is stale when its entry was deleted or overwritten. So an entry is removed only when its own expiry is
 * the pointer's. Most pointers go with their entry; those that stay are removed when their time comes.
 *
 * <p>RocksDB reads a whole value to tell its expiry. So one entry of the log examines no further value after
 * {@link #MAX_READ_BYTES}: it would stop the shard for as long as the disk needs. What is left then is the same on
 * every replica, because the keys and values are. One thread; {@link #nextMs} may be asked from any.
 */
public final class ExpiryIndex {
  /** The next time of an index without pointers. */
  public static final long NEVER = ShardStore.NEVER;

  /**
   * After this many bytes of keys and values, an entry of the log examines no further expiry. It decides what entries
   * do: another number needs a feature level of its own.
   */
  public static final long MAX_READ_BYTES = 4 << 20;

  private static final int MAX_DROPPED = 1_024; // decides what entries do, as the bytes above
  private static final byte[] NOTHING = {};
  private static final byte[] ANCHOR = {1};

  private final Expiring kind;
  private final ReadOptions uncached;
  private final AddedTimers added; // null in the indexes of other records
  private final long maxReadBytes;
  private long readBytes; // for the entry of the log that is being applied
  private volatile byte[] from; // no pointer is before it, only the traces of those that were removed
  private boolean firstRemoved; // nextMs may be too early
  private volatile long nextMs = NEVER;

  private ExpiryIndex(Expiring kind, ReadOptions uncached) {
    this.kind = kind;
    this.uncached = uncached;
    this.added = kind == Expiring.TIMERS ? new AddedTimers() : null;
    this.maxReadBytes = kind != Expiring.ENTRIES ? MAX_READ_BYTES
        : Probes.limit("the bytes that are read for expiries", MAX_READ_BYTES, 128);
    this.from = kind.pointersFrom(0);
  }

  /**
   * The indexes of one store.
   *
   * @param entries of partitions
   * @param replies of requests
   * @param timers by the time at which they run next
   * @param messages the delayed ones
   */
  public record All(ExpiryIndex entries, ExpiryIndex replies, ExpiryIndex timers, ExpiryIndex messages) {
    public static All load(ReadableDb db, ReadOptions uncached) throws RocksDBException {
      return new All(ExpiryIndex.load(db, Expiring.ENTRIES, uncached),
          ExpiryIndex.load(db, Expiring.REPLIES, uncached), ExpiryIndex.load(db, Expiring.TIMERS, uncached),
          ExpiryIndex.load(db, Expiring.MESSAGES, uncached));
    }

    /** Begins an entry of the log. */
    public void begin() {
      entries.readBytes = 0;
      replies.readBytes = 0;
      timers.readBytes = 0;
    }

    /** See {@code StoreMemory.checkAtRest}. The next time of entries and of replies may be too early. */
    public boolean checkAtRest() {
      assert !timers.firstRemoved && !messages.firstRemoved || broken("a removed timer or message is still due");
      return entries.checkStart() && replies.checkStart() && timers.checkStart() && messages.checkStart()
          && timers.added.checkAtRest();
    }
  }

  private static ExpiryIndex load(ReadableDb db, Expiring kind, ReadOptions uncached) throws RocksDBException {
    ExpiryIndex index = new ExpiryIndex(kind, uncached);
    try (RangeIterator pointers = RangeIterator.toEndOfSpace(db, index.from)) {
      index.stopAt(pointers.first(), index.from);
    }
    return index;
  }

  /**
   * Returns when the next entry expires, by the log's clock, or {@link #NEVER}. The entry may have been deleted since.
   */
  public long nextMs() {
    return nextMs;
  }

  /** Returns whether the value of a pointer, which may be null, says that its entry is an anchor. */
  public static boolean isAnchor(byte[] pointerValue) {
    return Arrays.equals(pointerValue, ANCHOR);
  }

  /**
   * Returns a key before which there is no pointer. An iterator that begins there does not have to skip RocksDB's
   * tombstones of removed pointers. Any thread.
   */
  public byte[] from() {
    return from;
  }

  /** Returns what the index of timers notes for their reader. Any thread. */
  public AddedTimers added() {
    return added;
  }

  /** Adds the pointer to an entry that expires to the batch that the entry is written with. */
  public void add(RawWriteBatch changes, byte[] key, long expiresMs) {
    add(changes, key, expiresMs, false);
  }

  /**
   * Adds a pointer as above.
   *
   * @param isAnchor whether the entry's expiry also removes the keys that begin with its key
   */
  public void add(RawWriteBatch changes, byte[] key, long expiresMs, boolean isAnchor) {
    byte[] pointer = kind.pointer(expiresMs, key);
    changes.put(pointer, isAnchor ? ANCHOR : NOTHING);
    if (added != null) {
      added.stage(pointer);
    }
    if (nextMs == NEVER || Arrays.compareUnsigned(pointer, from) < 0) {
      from = pointer;
    }
    if (expiresMs < nextMs) {
      nextMs = expiresMs;
    }
    assert nextMs <= expiresMs && (expiresMs == NEVER || Arrays.compareUnsigned(from, pointer) <= 0)
        || broken("the index of " + kind + " would miss a pointer at " + expiresMs);
  }

  /**
   * Adds the removal of expired entries to a batch, oldest first.
   *
   * @param anchored clears the keys that begin with the key of an anchor
   * @param upToMs the log's clock
   * @param limit how many pointers it follows at most; fewer when their values are large
   * @param mayBeStale false when no entry is overwritten before its expiry, so that none has to be read
   * @param recorded is told each entry that is removed; null for none
   * @return how many entries it removes
   */
  public int remove(ReadableDb db, RawWriteBatch changes, RangeClearer anchored, long upToMs, int limit,
      boolean mayBeStale, FeedRecord.Builder recorded) throws RocksDBException {
    int removed = 0;
    byte[] last = from;
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, from)) {
      RocksIterator pointers = range.first();
      for (int followed = 0; followed < limit && readBytes < maxReadBytes && pointers.isValid(); followed++) {
        byte[] pointer = pointers.key();
        long expiresMs = kind.pointerMs(pointer);
        if (expiresMs > upToMs) {
          break;
        }
        last = pointer;
        byte[] key = kind.pointedTo(pointer);
        if (!mayBeStale || expiryOf(db, key) == expiresMs) {
          boolean isAnchor = isAnchor(pointers.value());
          if (recorded != null) {
            recorded.expired(key, isAnchor);
          }
          if (isAnchor) {
            anchored.clear(key, KeyLayout.afterAll(key));
          } else {
            changes.delete(key);
          }
          removed++;
        }
        changes.delete(pointer);
        pointers.next();
      }
      stopAt(pointers, last);
    }
    assert removed == 0 || kind.pointerMs(last) <= upToMs || broken("a record expires early, at " + upToMs);
    return removed;
  }

  /**
   * Notes the next pointer.
   *
   * @param passed a key before it, which counts when there is none
   */
  private void stopAt(RocksIterator pointers, byte[] passed) throws RocksDBException {
    pointers.status(); // throws after a failure, which looks like the end
    byte[] next = pointers.isValid() ? pointers.key() : null;
    nextMs = next == null ? NEVER : kind.pointerMs(next);
    from = nextMs == NEVER ? passed : next;
  }

  /** Notes that the changes were written, and finds the next pointer if they have removed the first one. */
  public void written(ReadableDb db) throws RocksDBException {
    if (added != null) {
      added.written();
    }
    if (firstRemoved) {
      firstRemoved = false;
      try (RangeIterator pointers = RangeIterator.toEndOfSpace(db, from)) {
        stopAt(pointers.first(), from);
      }
    }
  }

  /**
   * Adds the removal of an entry's pointer to a batch, if the entry has one. The entry itself is about to be deleted or
   * overwritten.
   */
  public void removePointer(ReadableDb db, RawWriteBatch changes, byte[] key) throws RocksDBException {
    long expiresMs = readBytes < maxReadBytes ? expiryOf(db, key) : 0;
    if (expiresMs != 0) {
      removePointer(changes, key, expiresMs);
    }
  }

  /**
   * Adds the removal of the pointers to a partition's records, which are about to be deleted as a range. Those beyond
   * the first {@value #MAX_DROPPED} records, or beyond {@link #MAX_READ_BYTES}, stay until their time.
   */
  public void removePointersOf(ReadableDb db, RawWriteBatch changes, byte[] prefix) throws RocksDBException {
    byte[] header = new byte[KeyLayout.EXPIRING_HEADER_BYTES];
    try (RangeIterator range = new RangeIterator(db, prefix, KeyLayout.afterAll(prefix), null)) {
      RocksIterator records = range.first();
      for (int read = 0; read < MAX_DROPPED && readBytes < maxReadBytes && records.isValid(); read++, records.next()) {
        byte[] key = records.key();
        readBytes += key.length + records.value(header);
        removePointer(changes, key, KeyLayout.expiresMs(header));
      }
      records.status(); // throws after a failure, which looks like the end
    }
  }

  /** Adds the removal of a pointer to a batch. */
  public void removePointer(RawWriteBatch changes, byte[] key, long expiresMs) {
    changes.delete(kind.pointer(expiresMs, key));
    firstRemoved |= expiresMs <= nextMs;
  }

  /**
   * Adds the removal of a pointer to a batch, and that of its entry unless that has another time meanwhile. Returns
   * whether it removes the entry.
   */
  public boolean remove(ReadableDb db, RawWriteBatch changes, byte[] key, long expiresMs) throws RocksDBException {
    removePointer(changes, key, expiresMs);
    boolean isCurrent = expiryOf(db, key) == expiresMs;
    if (isCurrent) {
      changes.delete(key);
    }
    return isCurrent;
  }

  /** Returns when a stored entry expires; 0 when it does not, or is absent. */
  private long expiryOf(ReadableDb db, byte[] key) throws RocksDBException {
    byte[] header = new byte[KeyLayout.EXPIRING_HEADER_BYTES];
    int length = db.get(uncached, key, header); // of the whole value
    readBytes += key.length + Math.max(0, length);
    return length == ReadableDb.NOT_FOUND ? 0 : KeyLayout.expiresMs(header);
  }

  /** Asserts that a search begins at the next time. A negative time is exempt, because its pointer sorts last. */
  private boolean checkStart() {
    return nextMs == NEVER || nextMs < 0 || kind.pointerMs(from) == nextMs
        || broken("the index of " + kind + " is due at " + nextMs + ", but begins at " + kind.pointerMs(from));
  }
}
