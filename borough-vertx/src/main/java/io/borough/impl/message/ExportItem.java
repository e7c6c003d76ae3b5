package io.borough.impl.message;

import io.borough.error.ErrorCode;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * The kinds of items in the pages that answer {@link StorageMessages.ExportOpen}. An item is a {@link ScanEntry} whose
 * key begins with the ordinal of its kind. The summary comes first, then entries and anchors by their keys, then timers
 * by their ids.
 */
public enum ExportItem {
  /** The value is a {@link Summary}. */
  SUMMARY,
  /** An entry, with its expiry by the log's clock. */
  ENTRY,
  /** An entry whose expiry also removes the keys that begin with its key. */
  ANCHOR,
  /** The key is the timer's id, the value the stored timer, and the expiry the time of its next run. */
  TIMER;

  private static final ExportItem[] KINDS = values();

  /**
   * What a snapshot says of a partition besides its entries and timers.
   *
   * @param clockLagMs what has to be added to a time of the log's clock to get the time of day
   * @param messages in the partition's outbox, with the delayed ones and the dead letters
   */
  public record Summary(long clockLagMs, long messages, long tasks) {
    public ScanEntry toItem() {
      return SUMMARY.item(Buffer.buffer(), new WireWriter().int64(clockLagMs).int64(messages).int64(tasks).toBuffer(),
          0);
    }

    public static Summary of(ScanEntry item) {
      WireReader wire = new WireReader(item.value());
      return new Summary(wire.int64(), wire.int64(), wire.int64());
    }
  }

  /** Returns an item of this kind. */
  public ScanEntry item(Buffer key, Buffer value, long atMs) {
    return new ScanEntry(Buffer.buffer(1 + key.length()).appendByte((byte) ordinal()).appendBuffer(key), value, 0,
        atMs);
  }

  /** Returns an item's kind. Throws {@code FORMAT_TOO_NEW} for an unknown one, which an export must not leave out. */
  public static ExportItem of(ScanEntry item) {
    int kind = item.key().getUnsignedByte(0);
    if (kind >= KINDS.length) {
      throw ErrorCode.FORMAT_TOO_NEW.failure("the partition has a record of kind " + kind
          + ", which only a later version exports");
    }
    return KINDS[kind];
  }

  /** Returns the key of an entry or an anchor, or the id of a timer. */
  public static Buffer keyOf(ScanEntry item) {
    return item.key().slice(1, item.key().length());
  }
}
