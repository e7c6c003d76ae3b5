package io.borough.verticles.storage.batch;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.JournalLayout.Change;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.rocksdb.RocksDBException;

/**
 * Keeps the changes of short-lived records in memory, so that a record which is added and soon removed is never
 * written. A log entry writes all its changes as one record of the journal instead, in its own batch. So the database
 * is complete after each entry, and memory is rebuilt from the journal after a crash.
 *
 * <p>To <i>settle</i> is to write the changes in memory and to delete the journal, in one batch. Outside the journal,
 * the database thus has these records as they all were after one earlier entry. Who reads them there settles first.
 *
 * <p>Threads: one at a time; {@link #isSettled} from any. Bounds: the journal settles beyond {@value #MAX_ENTRIES}
 * entries, {@value #MAX_JOURNAL_BYTES} bytes of its records, or {@value #MAX_MEMORY_BYTES} bytes of memory.
 */
public final class Journal {
  private static final int MAX_ENTRIES = 1_024;
  private static final int MAX_JOURNAL_BYTES = 4 << 20;
  private static final int MAX_MEMORY_BYTES = 512 << 10;
  private static final int OBJECT_BYTES = 100; // of a change in memory, besides its key and its value

  private final JournalLayout layout;
  private final NavigableMap<byte[], Unwritten> unwritten = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Unwritten> ofEntry = new ArrayList<>(); // those that the current entry has changed
  private int entries; // in the journal
  private long journalBytes;
  private long memoryBytes;
  private volatile boolean settled = true;

  private static final class Unwritten {
    private final byte[] key;
    private final boolean isNew; // whether the database is known to lack the key
    private byte[] value; // null for a removal
    private boolean isOfEntry;

    Unwritten(byte[] key, boolean isNew) {
      this.key = key;
      this.isNew = isNew;
    }
  }

  private Journal(JournalLayout layout) {
    this.layout = layout;
  }

  /** Reads a journal, and writes nothing. Throws {@code CORRUPT_DATA}. */
  public static Journal load(ReadableDb db, JournalLayout layout) throws RocksDBException {
    Journal journal = new Journal(layout);
    RangeIterator.forEach(db, layout.prefix(), each -> journal.replay(each.key(), each.value()));
    return journal;
  }

  private void replay(byte[] key, byte[] record) {
    if (!Arrays.equals(key, layout.key(entries))) {
      throw ErrorCode.CORRUPT_DATA.failure("a journal lacks its record " + entries);
    }
    JournalLayout.changesOf(record).forEach(change -> set(change.key(), change.value()));
    endChanges();
    count(record);
  }

  /** Returns whether the database has all changes of the applied entries in their own records. */
  public boolean isSettled() {
    return settled;
  }

  /** Returns a record's value, which the caller does not change, or null. */
  public byte[] get(ReadableDb db, byte[] key) throws RocksDBException {
    Unwritten change = unwritten.get(key);
    return change == null ? db.get(key) : change.value;
  }

  /** Returns the keys of the records from one key, included, to another, excluded. */
  public NavigableSet<byte[]> keys(ReadableDb db, byte[] first, byte[] end) throws RocksDBException {
    NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    RangeIterator.forEach(db, first, end, each -> keys.add(each.key()));
    unwritten.subMap(first, end).forEach((key, change) -> {
      if (change.value == null) {
        keys.remove(key);
      } else {
        keys.add(key);
      }
    });
    return keys;
  }

  /** Returns whether a record was added since the journal has last settled, and the database lacks its key. */
  public boolean isNew(byte[] key) {
    Unwritten change = unwritten.get(key);
    return change != null && change.isNew;
  }

  /** Returns what {@link #keys} does, for a range in which the database has no record. */
  public List<byte[]> newKeys(byte[] first, byte[] end) {
    return unwritten.subMap(first, end).values().stream().filter(each -> each.value != null).map(each -> each.key)
        .toList();
  }

  /** Adds a record for which {@link #get} would return null. */
  public void add(byte[] key, byte[] value) {
    assert agreesWith(key, null) || broken("a record of the key space " + key[0] + " is added twice");
    change(key, value, true);
  }

  /** Adds or replaces a record, or removes it when the value is null. */
  public void set(byte[] key, byte[] value) {
    change(key, value, false);
  }

  private void change(byte[] key, byte[] value, boolean isAbsent) {
    Unwritten change = unwritten.computeIfAbsent(key, absent -> {
      memoryBytes += OBJECT_BYTES + key.length;
      return new Unwritten(key, isAbsent);
    });
    memoryBytes += (value == null ? 0 : value.length) - (change.value == null ? 0 : change.value.length);
    change.value = value;
    assert !change.isOfEntry || !ofEntry.isEmpty() || broken("a journal takes a change for one of an earlier entry");
    if (!change.isOfEntry) {
      change.isOfEntry = true;
      ofEntry.add(change);
    }
  }

  /**
   * Ends an entry, and adds its changes to its batch. A store whose batch is not written applies no further entry.
   *
   * @param mayDefer false to settle, if the entry has changed a record
   */
  public void finish(RawWriteBatch batch, boolean mayDefer) {
    if (ofEntry.isEmpty()) {
      return;
    }
    List<Change> changes = endChanges();
    if (mayDefer && entries < Probes.limit("the entries of a journal", MAX_ENTRIES, 2)
        && journalBytes < MAX_JOURNAL_BYTES && memoryBytes < MAX_MEMORY_BYTES) {
      byte[] record = JournalLayout.value(changes);
      batch.put(layout.key(entries), record);
      count(record);
    } else {
      settle(batch);
    }
  }

  /** Returns the entry's changes, and forgets the records that were removed before they were written. */
  private List<Change> endChanges() {
    List<Change> changes = new ArrayList<>(ofEntry.size());
    for (Unwritten change : ofEntry) {
      changes.add(new Change(change.key, change.value));
      change.isOfEntry = false;
      if (change.isNew && change.value == null) {
        unwritten.remove(change.key);
        memoryBytes -= OBJECT_BYTES + change.key.length;
      }
    }
    ofEntry.clear();
    return changes;
  }

  private void count(byte[] record) {
    entries++;
    journalBytes += record.length;
    settled = false;
  }

  /** Adds the writes that settle the journal to a batch. Memory keeps the changes until that is written. */
  public void settle(RawWriteBatch batch) {
    assert ofEntry.isEmpty() || broken("a journal settles in the middle of an entry");
    assert memoryBytes == recountBytes() || broken("a journal counts " + memoryBytes + " bytes for " + recountBytes());
    unwritten.forEach((key, change) -> {
      if (change.value == null) {
        batch.delete(key);
      } else {
        batch.put(key, change.value);
      }
    });
    for (int position = 0; position < entries; position++) {
      batch.delete(layout.key(position));
    }
    batch.whenWritten(this::written);
  }

  private void written() {
    unwritten.clear();
    entries = 0;
    journalBytes = 0;
    memoryBytes = 0;
    settled = true;
  }

  /** Returns how many records the current entry has changed. */
  public int changesOfEntry() {
    return ofEntry.size();
  }

  /** Returns false if memory has a change of the record to another value. Null stands for an absent record. */
  public boolean agreesWith(byte[] key, byte[] value) {
    Unwritten change = unwritten.get(key);
    return change == null || Arrays.equals(change.value, value);
  }

  /** See {@code StoreMemory.checkAtRest}. */
  public boolean checkAtRest() {
    assert ofEntry.isEmpty() || broken("an entry has left " + ofEntry.size() + " changes out of its batch");
    assert (settled ? entries == 0 && journalBytes == 0 && memoryBytes == 0 && unwritten.isEmpty()
        : entries > 0 && entries <= MAX_ENTRIES && journalBytes > 0)
        || broken("a journal that is " + (settled ? "settled" : "unsettled") + " has " + entries + " entries of "
            + journalBytes + " bytes, and " + unwritten.size() + " changes of " + memoryBytes + " bytes in memory");
    return true;
  }

  private long recountBytes() {
    return unwritten.values().stream()
        .mapToLong(each -> OBJECT_BYTES + each.key.length + (each.value == null ? 0 : each.value.length)).sum();
  }
}
