package io.borough.verticles.storage.format;

import io.borough.error.ErrorCode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The two journals of a store, byte by byte; since feature level 12. A record of a journal has the changes that one log
 * entry has made to records which are still to be written. No checkpoint has a journal. Thread: any.
 *
 * <pre>
 * 10 | 01 for outboxes or 02 for tasks | int32 position, from 0 -> for each change:
 *     int32 length | key | int32 length, or -1 for a removal | value
 * </pre>
 */
public enum JournalLayout {
  OUTBOXES(1),
  TASKS(2);

  private static final int REMOVAL = -1;

  private final byte id;

  /** A stored key and its new value, which is null for a removal. */
  public record Change(byte[] key, byte[] value) {
    /** Returns its length in a record. */
    public int bytes() {
      return 2 * Integer.BYTES + key.length + (value == null ? 0 : value.length);
    }
  }

  JournalLayout(int id) {
    this.id = (byte) id;
  }

  /** Returns what the keys of this journal begin with. */
  public byte[] prefix() {
    return new byte[] {KeySpace.JOURNAL.id(), id};
  }

  public byte[] key(int position) {
    return ByteBuffer.allocate(2 + Integer.BYTES).put(prefix()).putInt(position).array();
  }

  public static byte[] value(List<Change> changes) {
    ByteBuffer record = ByteBuffer.allocate(changes.stream().mapToInt(Change::bytes).sum());
    for (Change change : changes) {
      record.putInt(change.key().length).put(change.key());
      if (change.value() == null) {
        record.putInt(REMOVAL);
      } else {
        record.putInt(change.value().length).put(change.value());
      }
    }
    return record.array();
  }

  /** Reads a record's value. Throws {@code CORRUPT_DATA}. */
  public static List<Change> changesOf(byte[] value) {
    List<Change> changes = new ArrayList<>();
    ByteBuffer record = ByteBuffer.wrap(value);
    while (record.hasRemaining()) {
      changes.add(new Change(next(record, false), next(record, true)));
    }
    return changes;
  }

  private static byte[] next(ByteBuffer record, boolean mayBeRemoval) {
    int length = record.remaining() < Integer.BYTES ? Integer.MAX_VALUE : record.getInt();
    if (length == REMOVAL && mayBeRemoval) {
      return null;
    } else if (length < 0 || length > record.remaining()) {
      throw ErrorCode.CORRUPT_DATA.failure("a record of a journal cannot be read");
    }
    byte[] bytes = new byte[length];
    record.get(bytes);
    return bytes;
  }
}
