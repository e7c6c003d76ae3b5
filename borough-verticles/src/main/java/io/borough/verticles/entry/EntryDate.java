package io.borough.verticles.entry;

import io.borough.impl.topology.FeatureLevel;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The time of day at which a leader has proposed a {@link LogEntry}. Feeds, histories, erasures and backups use the
 * date; timers and expiries never do, because it may come from one wrong clock.
 *
 * <p>Format, from feature level 12 on: the kind has the bit 0x40, and the date (8) follows the content. Thread: any.
 */
public final class EntryDate {
  /** Stands for no date. */
  public static final long NONE = 0;

  static final int BIT = 0x40;

  private static final int KIND_AT = 1;
  private static final int LEVEL_AT = 2;

  private EntryDate() {}

  /** Returns an encoded entry with a date in milliseconds since 1970, or unchanged if its level has no dates. */
  public static byte[] add(byte[] entry, long dateMs) {
    if (dateMs == NONE || !hasLevel(entry)) {
      return entry;
    }
    byte[] dated = Arrays.copyOf(entry, entry.length + Long.BYTES);
    dated[KIND_AT] |= BIT;
    ByteBuffer.wrap(dated).putLong(entry.length, dateMs);
    EntryChecksum.write(dated);
    return dated;
  }

  /**
   * Returns the date of an encoded entry.
   *
   * @param timersMs see {@link LogEntry#timersMs}; the date of an entry without one, and the least at level 12
   */
  public static long of(byte[] entry, long timersMs) {
    if (!isIn(entry)) {
      return timersMs;
    }
    long dateMs = ByteBuffer.wrap(entry).getLong(entry.length - Long.BYTES);
    return entry[LEVEL_AT] >= FeatureLevel.LEVEL_13 ? dateMs : Math.max(timersMs, dateMs);
  }

  static boolean isIn(byte[] entry) {
    return entry.length >= EntryCodec.HEADER_BYTES + Long.BYTES && hasLevel(entry) && (entry[KIND_AT] & BIT) != 0;
  }

  private static boolean hasLevel(byte[] entry) {
    return entry[0] == EntryCodec.VERSION && entry[LEVEL_AT] >= FeatureLevel.LEVEL_12;
  }
}
