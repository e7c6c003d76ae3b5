package io.borough.verticles.entry;

import io.borough.error.RejectedException;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.command.outbox.OutboxSweep;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.wire.WireFormatException;
import java.util.List;

/**
 * One entry of a shard's log, as replicas read it.
 *
 * <p>Format 3, all numbers big-endian: the format (1 byte), the kind (1), the feature level (1), the log's clock (8),
 * from level 8 on the {@link EntryChecksum} (4), and the content. The level says by which rules the entry is applied. A
 * replica of a later version applies it by the same rules; one that does not know the level stops until its node is
 * upgraded. A kind or mutation that the level does not have is refused by every replica alike, and the refusal is the
 * entry's result. So is a command or other content that cannot be read although the checksum matches. An entry that
 * does not match its checksum, or has none and cannot be read, is taken for damage to this replica's copy. What
 * can be read is thus part of the format: a version that reads more must do so only in entries of a new level.
 *
 * <p>An entry may end with an {@link EntryDate}.
 *
 * <p>Formats 1 and 2 have only commands: the format (1), the clock (8), the commands. In format 1 each command holds
 * its write's id itself.
 *
 * <p>Each kind is a record. A reader of all kinds uses a switch expression over {@link #kind} without a default, so
 * that the compiler finds a forgotten one.
 */
public sealed interface LogEntry {
  /**
   * The lag that a leader logs when it does not know the voters' time. After an outage, the log's clock jumps to the
   * voters' time minus the lag; this lag is so large that the clock does not jump.
   *
   * <p>From feature level 13 on the leader adds how far the log's clock is behind the latest clock that it knows.
   */
  long UNKNOWN_LAG_MS = 1L << 50;

  /** Names an entry's record. Each kind has its number in the format, and the first feature level that has it. */
  enum Kind {
    COMMANDS(0, FeatureLevel.BASE),
    EXPIRE(1, FeatureLevel.ENTRY_KINDS),
    SPLIT(2, FeatureLevel.LEVEL_11),
    SET_ARC(3, FeatureLevel.ENTRY_KINDS),
    SET_CLOCK_LAG(4, FeatureLevel.ENTRY_KINDS),
    HOLD(5, FeatureLevel.MESSAGES),
    TRIM(6, FeatureLevel.LEVEL_11),
    ERASURE(7, FeatureLevel.LEVEL_11),
    SET_SEARCH_ARC(8, FeatureLevel.LEVEL_12),
    SWEEP(9, FeatureLevel.LEVEL_13),
    UNSUPPORTED(-1, Integer.MAX_VALUE), // these two are never written
    MALFORMED(-2, Integer.MAX_VALUE);

    private static final Kind[] ALL = values();

    private final int number;
    private final int firstLevel;

    Kind(int number, int firstLevel) {
      this.number = number;
      this.firstLevel = firstLevel;
    }

    /** Returns the kind that has a number at a feature level, or {@link #UNSUPPORTED}. */
    static Kind of(int number, int level) {
      for (Kind kind : ALL) {
        if (kind.number == number && level >= kind.firstLevel) {
          return kind;
        }
      }
      return UNSUPPORTED;
    }

    int number() {
      return number;
    }
  }

  Kind kind();

  /** Returns the feature level by whose rules the entry is applied. */
  int level();

  /** Returns the log's clock when the entry was proposed. */
  long timeMs();

  /** Returns the entry's commands in order. Only {@link Commands} has any. */
  default List<EncodedCommand> commands() {
    return List.of();
  }

  /**
   * Returns an encoded entry that removes what has expired.
   *
   * @param limit how many expired entries it examines, 1 or more
   */
  static byte[] expire(int level, long timeMs, int limit) {
    return EntryCodec.encode(Kind.EXPIRE, level, timeMs, Integer.BYTES, wire -> wire.int32(limit));
  }

  /** Returns an encoded entry that says which partitions the shard holds. */
  static byte[] setArc(int level, long timeMs, Arc arc) {
    return EntryCodec.encode(Kind.SET_ARC, level, timeMs, 0, wire -> wire.message(arc));
  }

  /** Returns an encoded entry after which the shard refuses the upper half of its arc. */
  static byte[] split(int level, long timeMs, RingSplit split) {
    return EntryCodec.encode(Kind.SPLIT, level, timeMs, 0, wire -> wire.message(split));
  }

  /**
   * Returns an encoded entry that narrows the shard to an arc for good, and removes records of other partitions.
   *
   * @param limit how many records it examines, 1 or more
   */
  static byte[] trim(int level, long timeMs, Arc arc, int limit) {
    return EntryCodec.encode(Kind.TRIM, level, timeMs, 0, wire -> wire.message(arc).int32(limit));
  }

  /** Returns an encoded entry that says how far the log's clock is behind the median of the voters' clocks. */
  static byte[] setClockLag(int level, long timeMs, long lagMs) {
    return EntryCodec.encode(Kind.SET_CLOCK_LAG, level, timeMs, Long.BYTES, wire -> wire.int64(lagMs));
  }

  /** Returns an encoded entry with a step of a hold. */
  static byte[] hold(int level, long timeMs, MessageHold hold) {
    return EntryCodec.encode(Kind.HOLD, level, timeMs, 0, wire -> wire.message(hold));
  }

  /** Returns an encoded entry that advances the open erasures. */
  static byte[] erasure(int level, long timeMs, ErasureStep step) {
    return EntryCodec.encode(Kind.ERASURE, level, timeMs, 0, wire -> wire.message(step));
  }

  /** Returns an encoded entry that says within which arc shards may have bytes of this shard's partitions. */
  static byte[] setSearchArc(int level, long timeMs, Arc arc) {
    return EntryCodec.encode(Kind.SET_SEARCH_ARC, level, timeMs, 0, wire -> wire.message(arc));
  }

  /** Returns an encoded entry that raises the floors of messages, and removes marks below them. */
  static byte[] sweep(int level, long timeMs, OutboxSweep step) {
    return EntryCodec.encode(Kind.SWEEP, level, timeMs, 0, wire -> wire.message(step));
  }

  /**
   * Returns the time by which timers run: that of the voters' clocks, as far as the log knows it.
   *
   * @param timeMs the log's clock
   * @param lagMs how far it is behind the median of the voters' clocks, as the log has last said
   */
  static long timersMs(long timeMs, long lagMs) {
    return isUnknownLag(lagMs) ? timeMs : timeMs + lagMs;
  }

  /** See {@link #UNKNOWN_LAG_MS}. */
  static boolean isUnknownLag(long lagMs) {
    return lagMs >= UNKNOWN_LAG_MS;
  }

  /** Returns a logged lag, or the most that it can be if it is unknown. */
  static long mostLagMs(long lagMs) {
    return isUnknownLag(lagMs) ? lagMs - UNKNOWN_LAG_MS : lagMs;
  }

  /**
   * Reads an entry with all its commands, each to its end.
   *
   * @throws WireFormatException when the entry is damaged: it does not match its checksum, or has none and cannot be
   *     read
   * @throws RejectedException {@code FORMAT_TOO_NEW} when only later versions can apply the entry
   */
  static LogEntry of(byte[] entry) {
    return EntryCodec.read(entry);
  }

  /** Writes, which are applied in order. {@link CommandBatch} has the format. */
  record Commands(int level, long timeMs, List<EncodedCommand> commands) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.COMMANDS;
    }
  }

  /** Removes what has expired by the log's clock, oldest first. Content: how many entries to examine (4). */
  record Expire(int level, long timeMs, int limit) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.EXPIRE;
    }
  }

  /** Makes the shard stop serving the upper half of its arc. Content: an open {@link RingSplit}. */
  record Split(int level, long timeMs, RingSplit split) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.SPLIT;
    }
  }

  /** Says which partitions the shard holds, unless it knows a newer arc. Content: an {@link Arc}. */
  record SetArc(int level, long timeMs, Arc arc) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.SET_ARC;
    }
  }

  /** Says how far the log's clock is behind the median of the voters' clocks. Content: the milliseconds (8). */
  record SetClockLag(int level, long timeMs, long lagMs) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.SET_CLOCK_LAG;
    }
  }

  /** Keeps messages from taking effect for a while. Content: a token (8), a step (4) and milliseconds (4). */
  record Hold(int level, long timeMs, MessageHold step) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.HOLD;
    }
  }

  /**
   * Narrows the shard to a part of its arc for good, and removes records of other partitions. Content: an {@link Arc},
   * and how many records to examine (4).
   */
  record Trim(int level, long timeMs, Arc arc, int limit) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.TRIM;
    }
  }

  /** Advances the open erasures. Content: a count (4), revisions (8 each), and a backup (8). */
  record Erasure(int level, long timeMs, ErasureStep step) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.ERASURE;
    }
  }

  /** Says that no shard outside an arc has bytes of this shard's partitions. Content: an {@link Arc}. */
  record SetSearchArc(int level, long timeMs, Arc arc) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.SET_SEARCH_ARC;
    }
  }

  /** Raises the floors of messages, and removes marks below them. Content: an {@link OutboxSweep}. */
  record Sweep(int level, long timeMs, OutboxSweep step) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.SWEEP;
    }
  }

  /** Stands for every kind that the entry's level does not have. */
  record Unsupported(int level, long timeMs) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.UNSUPPORTED;
    }
  }

  /** Stands for an entry that matches its checksum, and whose content cannot be read. */
  record Malformed(int level, long timeMs) implements LogEntry {
    @Override
    public Kind kind() {
      return Kind.MALFORMED;
    }
  }
}
