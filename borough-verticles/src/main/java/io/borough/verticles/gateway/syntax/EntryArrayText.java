package io.borough.verticles.gateway.syntax;

import io.borough.Entry;
import io.vertx.core.buffer.Buffer;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The JSON array of a multi-get, made piece by piece. The whole text may be six times as large as the values, and a
 * heap that has space for its bytes need not have space for them in one array. Not thread-safe.
 */
public final class EntryArrayText implements Iterator<Buffer> {
  /** 32 KiB: a piece ends with the entry, or the slice of a value, that reaches this size. */
  private static final int PIECE_BYTES = 32 * 1_024;

  private static final int NOT_BEGUN = -1;

  private final List<Entry> entries;
  private final EntryJson writer;
  private int next; // the entry
  private int valueAt = NOT_BEGUN; // the next slice of that entry's value
  private boolean ended;

  /**
   * Creates the text.
   *
   * @param entries with null for each key that is absent
   */
  public EntryArrayText(List<Entry> entries, ByteEncoding encoding) {
    this.entries = entries;
    this.writer = new EntryJson(encoding, false, true);
  }

  @Override
  public boolean hasNext() {
    return !ended;
  }

  @Override
  public Buffer next() {
    if (ended) {
      throw new NoSuchElementException();
    }
    Buffer piece = Buffer.buffer();
    while (next < entries.size() && piece.length() < PIECE_BYTES) {
      appendMore(piece, entries.get(next));
    }
    ended = next == entries.size();
    return ended ? piece.appendString(entries.isEmpty() ? "[]" : "]") : piece;
  }

  private void appendMore(Buffer piece, Entry entry) {
    if (valueAt == NOT_BEGUN) {
      piece.appendByte((byte) (next == 0 ? '[' : ','));
      if (entry == null) {
        piece.appendString("null");
        next++;
      } else {
        writer.appendBeforeValue(piece, entry);
        valueAt = 0;
      }
    } else if (valueAt < entry.value().length()) {
      valueAt = writer.encoding().appendSlice(piece, entry.value(), valueAt);
    } else {
      writer.appendAfterValue(piece, entry);
      valueAt = NOT_BEGUN;
      next++;
    }
  }
}
