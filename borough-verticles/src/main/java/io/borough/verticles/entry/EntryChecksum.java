package io.borough.verticles.entry;

import io.borough.impl.wire.WireFormatException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The CRC-32C that a leader puts into a {@link LogEntry}: of all the entry's other bytes. When it matches, every
 * replica has the same bytes. Ratis's checksum does not show that, because each replica computes its own when it writes
 * its file. Thread: any.
 */
final class EntryChecksum {
  /** The position of the checksum: behind the format, the kind, the level and the clock. */
  static final int AT = 11;
  static final int END = AT + Integer.BYTES;

  private static final int LEVEL_AT = 2;

  private EntryChecksum() {}

  /** Writes the checksum into an entry that has space for it. */
  static void write(byte[] entry) {
    ByteBuffer.wrap(entry).putInt(AT, of(entry));
  }

  /**
   * Compares an entry with the checksum that was read from it.
   *
   * @throws WireFormatException when the entry has changed since its leader wrote it
   */
  static void verify(byte[] entry, int checksum) {
    if (checksum != of(entry)) {
      throw new WireFormatException("the entry does not match the checksum that its leader wrote");
    }
  }

  /** Returns whether an entry would match a checksum if it had another level. */
  static boolean matchesAt(int level, byte[] entry) {
    byte[] changed = entry.clone();
    changed[LEVEL_AT] = (byte) level;
    return changed.length >= END && ByteBuffer.wrap(changed).getInt(AT) == of(changed);
  }

  private static int of(byte[] entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry, 0, AT);
    crc.update(entry, END, entry.length - END);
    return (int) crc.getValue();
  }
}
