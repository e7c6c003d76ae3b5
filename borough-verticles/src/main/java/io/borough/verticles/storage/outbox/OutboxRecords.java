package io.borough.verticles.storage.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.invariant.Invariants;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.batch.Journal;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.rocksdb.RocksDBException;

/**
 * The records of one database's outboxes, apart from marks, with the changes of the entry that is being applied. The
 * changes go to a {@link Journal}, in which a message that arrives soon costs no write of its own.
 *
 * <p>The queues, counts and totals that were used last stay in memory, since a message's removal reads what its turn
 * has just written. Whoever changes these records in another way calls {@link #clear}.
 *
 * <p>Thread: the one that applies. Bounds: those of the journal, and {@value #MAX_BYTES} bytes.
 */
public final class OutboxRecords {
  private static final int MAX_BYTES = 256 << 10;
  private static final int RECORD_BYTES = 120; // of the objects, besides the key and the value
  private static final byte[] ABSENT = {};

  private final Journal journal;
  private final Map<Key, byte[]> cached = new LinkedHashMap<>(16, 0.75f, true);
  private int bytes;
  private boolean mustSettle; // at the end of the entry

  /** Comparable, so that names with equal hashes do not make a map slow. */
  private record Key(byte[] bytes, int hash) implements Comparable<Key> {
    Key(byte[] bytes) {
      this(bytes, Arrays.hashCode(bytes));
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public int compareTo(Key other) {
      return Arrays.compare(bytes, other.bytes);
    }
  }

  public OutboxRecords(Journal journal) {
    this.journal = journal;
  }

  public Journal journal() {
    return journal;
  }

  /** Returns a record's value, which the caller does not change, or null. */
  public byte[] get(ReadableDb db, byte[] stored) throws RocksDBException {
    byte[] value = isCached(stored) ? cached.get(new Key(stored)) : null;
    if (value == null) {
      value = journal.get(db, stored);
      cache(stored, value);
    }
    assert journal.agreesWith(stored, value == ABSENT ? null : value)
        || broken("the cache has a stale record of the key space " + stored[0]);
    return value == ABSENT ? null : value;
  }

  /** Adds a message, a queue or a count for which {@link #get} would return null. */
  void add(byte[] stored, byte[] value) {
    journal.add(stored, value);
    cache(stored, value);
  }

  /**
   * Changes a record, or removes it when the value is null. A delayed message or a dead letter is written at once: the
   * former must agree with its pointer, and either may move into a queue between two reads.
   */
  void set(byte[] stored, byte[] value) {
    journal.set(stored, value);
    cache(stored, value);
    mustSettle |= stored[0] == KeySpace.DELAYED.id() || stored[0] == KeySpace.DEAD_LETTER.id();
  }

  /** See {@link Journal#finish}. */
  void finish(RawWriteBatch batch, boolean mayDefer) {
    journal.finish(batch, mayDefer && !mustSettle);
    mustSettle = false;
  }

  /** Forgets what the database had. */
  public void clear() {
    cached.clear();
    bytes = 0;
  }

  private static boolean isCached(byte[] stored) {
    byte space = stored[0];
    return space == KeySpace.OUTBOX_COUNT.id() || space == KeySpace.METADATA.id() || space == KeySpace.QUEUE.id();
  }

  private void cache(byte[] stored, byte[] read) {
    if (!isCached(stored)) {
      return;
    }
    Key key = new Key(stored);
    if (read == null && stored[0] == KeySpace.QUEUE.id()) { // as many as the pairs, so they would evict the others
      bytes -= bytesOf(key, cached.remove(key));
      return;
    }
    byte[] value = read == null ? ABSENT : read;
    bytes += bytesOf(key, value) - bytesOf(key, cached.put(key, value));
    while (bytes > Probes.limit("the cached bytes of outboxes", MAX_BYTES, 200)) {
      Iterator<Map.Entry<Key, byte[]>> oldestFirst = cached.entrySet().iterator();
      Map.Entry<Key, byte[]> oldest = oldestFirst.next();
      bytes -= bytesOf(oldest.getKey(), oldest.getValue());
      oldestFirst.remove();
    }
  }

  private static int bytesOf(Key key, byte[] value) {
    return value == null ? 0 : RECORD_BYTES + key.bytes().length + value.length;
  }

  /** See {@code StoreMemory.checkAtRest}. */
  public boolean checkAtRest() {
    assert !mustSettle || broken("an entry has left its need to settle to the next one");
    assert bytes <= MAX_BYTES && (cached.size() > Invariants.MAX_ITEMS || bytes == recountBytes())
        || broken("the cache of outboxes counts " + bytes + " bytes for " + recountBytes());
    return journal.checkAtRest();
  }

  private int recountBytes() {
    int sum = 0;
    for (Map.Entry<Key, byte[]> each : cached.entrySet()) {
      sum += bytesOf(each.getKey(), each.getValue());
    }
    return sum;
  }
}
