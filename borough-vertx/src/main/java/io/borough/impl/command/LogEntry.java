package io.borough.impl.command;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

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
 * <table>
 *   <caption>Kinds of entries</caption>
 *   <tr><th>number</th><th>kind</th><th>content</th></tr>
 *   <tr><td>0</td><td>commands</td><td>{@link CommandBatch}</td></tr>
 *   <tr><td>1</td><td>expire</td><td>how many entries to examine (4): removes those that have expired by the log's
 *       clock, oldest first</td></tr>
 *   <tr><td>2</td><td>split</td><td>an open {@link RingSplit}: the shard stops serving the upper half of its
 *       arc</td></tr>
 *   <tr><td>3</td><td>set arc</td><td>an {@link Arc}: the partitions that the shard holds, unless it knows a newer
 *       one</td></tr>
 *   <tr><td>4</td><td>set clock lag</td><td>int64: how many milliseconds the log's clock is behind the median of the
 *       voters' clocks</td></tr>
 *   <tr><td>5</td><td>hold</td><td>a {@link MessageHold}: its token (8), step (4) and milliseconds (4)</td></tr>
 *   <tr><td>6</td><td>trim</td><td>an {@link Arc}, and how many records to examine (4): the shard holds that part of
 *       its arc for good, and removes the records of other partitions</td></tr>
 *   <tr><td>7</td><td>erasure</td><td>an {@link ErasureStep}: a count (4), revisions (8 each), a backup (8)</td></tr>
 * </table>
 *
 * <p>Formats 1 and 2 have only commands: the format (1), the clock (8), the commands. In format 1 each command holds
 * its write's id itself.
 *
 * @param level the feature level by whose rules the entry is applied
 * @param kind a number of the table, {@link #UNSUPPORTED} or {@link #MALFORMED}
 * @param timeMs the log's clock when the entry was proposed
 * @param commands in order; none for other kinds
 * @param limit of an entry that expires others or trims: how many records it examines
 * @param arc of an entry that sets the arc or trims; otherwise null
 * @param clockLagMs of an entry that sets it; otherwise 0
 * @param hold of an entry that holds messages; otherwise null
 * @param erasure of an entry that advances erasures; otherwise null
 * @param split of an entry that splits the shard; otherwise null
 */
public record LogEntry(int level, int kind, long timeMs, List<CommandView> commands, int limit, Arc arc,
    long clockLagMs, MessageHold hold, ErasureStep erasure, RingSplit split) {
  /** The kind of a {@link CommandBatch}. */
  public static final int COMMANDS = 0;
  /** The kind of an entry that removes what has expired. */
  public static final int EXPIRE = 1;
  /** The kind of an entry after which the shard refuses the upper half of its arc. */
  public static final int SPLIT = 2;
  /** The kind of an entry that says which partitions the shard holds. */
  public static final int SET_ARC = 3;
  /** The kind of an entry that says how far the log's clock is behind the voters'. */
  public static final int SET_CLOCK_LAG = 4;
  /** The kind of an entry that keeps messages from taking effect for a while. */
  public static final int HOLD = 5;
  /** The kind of an entry that removes records of partitions which have left the shard. */
  public static final int TRIM = 6;
  /** The kind of an entry that advances the open erasures. */
  public static final int ERASURE = 7;
  /** Stands for a clock's lag that no leader knows: so large that the next start adds nothing. */
  public static final long UNKNOWN_LAG_MS = 1L << 50;
  /** Stands for every kind that the entry's level does not have. */
  public static final int UNSUPPORTED = -1;
  /** Stands for an entry that matches its checksum, and whose content cannot be read. */
  public static final int MALFORMED = -2;

  /** The most bytes before an entry's content. */
  static final int HEADER_BYTES = EntryChecksum.END;

  private static final int IDS_WITHIN_COMMANDS = 1;
  private static final int COMMANDS_ALONE = 2;
  private static final int VERSION = 3;

  /** Creates an entry of another kind than {@link #SPLIT}, {@link #HOLD} and {@link #ERASURE}. */
  public LogEntry(int level, int kind, long timeMs, List<CommandView> commands, int limit, Arc arc, long clockLagMs) {
    this(level, kind, timeMs, commands, limit, arc, clockLagMs, null, null, null);
  }

  /**
   * Returns an encoded entry. Below its first level an entry has format 2, which has only commands.
   *
   * @param contentBytes about as many as {@code content} writes
   */
  static byte[] encode(int kind, int level, long timeMs, int contentBytes, Consumer<WireWriter> content) {
    boolean hasChecksum = level >= FeatureLevel.ENTRY_CHECKSUMS;
    WireWriter wire = new WireWriter((hasChecksum ? HEADER_BYTES : EntryChecksum.AT) + contentBytes);
    if (level >= FeatureLevel.ENTRY_KINDS) {
      wire.int8(VERSION).int8(kind).int8(level).int64(timeMs);
    } else if (kind == COMMANDS) {
      wire.int8(COMMANDS_ALONE).int64(timeMs);
    } else {
      throw new IllegalArgumentException("at feature level " + level + " there are no entries of kind " + kind);
    }
    content.accept(hasChecksum ? wire.int32(0) : wire);
    byte[] entry = wire.takeBytes();
    if (hasChecksum) {
      EntryChecksum.write(entry);
    }
    return entry;
  }

  /**
   * Returns an encoded entry that removes what has expired.
   *
   * @param limit how many expired entries it examines, 1 or more
   */
  public static byte[] expire(int level, long timeMs, int limit) {
    return encode(EXPIRE, level, timeMs, Integer.BYTES, wire -> wire.int32(limit));
  }

  /** Returns an encoded entry that says which partitions the shard holds. */
  public static byte[] setArc(int level, long timeMs, Arc arc) {
    return encode(SET_ARC, level, timeMs, 0, wire -> wire.message(arc));
  }

  /** Returns an encoded entry after which the shard refuses the upper half of its arc. */
  public static byte[] split(int level, long timeMs, RingSplit split) {
    return encode(SPLIT, level, timeMs, 0, wire -> wire.message(split));
  }

  /**
   * Returns an encoded entry that narrows the shard to an arc for good, and removes records of other partitions.
   *
   * @param limit how many records it examines, 1 or more
   */
  public static byte[] trim(int level, long timeMs, Arc arc, int limit) {
    return encode(TRIM, level, timeMs, 0, wire -> wire.message(arc).int32(limit));
  }

  /** Returns an encoded entry that says how far the log's clock is behind the median of the voters' clocks. */
  public static byte[] setClockLag(int level, long timeMs, long lagMs) {
    return encode(SET_CLOCK_LAG, level, timeMs, Long.BYTES, wire -> wire.int64(lagMs));
  }

  /** Returns an encoded entry with a step of a hold. */
  public static byte[] hold(int level, long timeMs, MessageHold hold) {
    return encode(HOLD, level, timeMs, 0, wire -> wire.message(hold));
  }

  /** Returns an encoded entry that advances the open erasures. */
  public static byte[] erasure(int level, long timeMs, ErasureStep step) {
    return encode(ERASURE, level, timeMs, 0, wire -> wire.message(step));
  }

  /**
   * Returns the time by which timers run: that of the voters' clocks, as far as the log knows it.
   *
   * @param timeMs the log's clock
   * @param lagMs how far it is behind the median of the voters' clocks, as the log has last said
   */
  public static long timersMs(long timeMs, long lagMs) {
    return lagMs == UNKNOWN_LAG_MS ? timeMs : timeMs + lagMs;
  }

  /**
   * Reads an entry with all its commands, each to its end.
   *
   * @throws WireFormatException when the entry is damaged: it does not match its checksum, or has none and cannot be
   *     read
   * @throws RejectedException {@code FORMAT_TOO_NEW} when only later versions can apply the entry
   */
  public static LogEntry of(byte[] entry) {
    WireReader wire = new WireReader(entry);
    int version = wire.int8();
    if (version < IDS_WITHIN_COMMANDS) {
      throw new WireFormatException("an entry of format " + version);
    } else if (version < VERSION) {
      return new LogEntry(FeatureLevel.BASE, COMMANDS, wire.int64(),
          commands(wire, entry, version, FeatureLevel.BASE), 0, null, 0);
    } else if (version > VERSION) {
      throw tooNew("format " + version, VERSION);
    }
    int kind = wire.int8();
    int level = wire.int8();
    if (level > FeatureLevel.NEWEST) {
      throw tooNew("feature level " + level, FeatureLevel.NEWEST);
    } else if (level < FeatureLevel.ENTRY_KINDS) { // no leader writes that, and it is level 8 with one bit flipped
      throw new WireFormatException("an entry of format " + version + " and feature level " + level);
    }
    long timeMs = wire.int64();
    if (level < FeatureLevel.ENTRY_CHECKSUMS) {
      return content(wire, entry, kind, level, timeMs);
    }
    EntryChecksum.verify(entry, wire.int32());
    try {
      return content(wire, entry, kind, level, timeMs);
    } catch (WireFormatException | RejectedException e) {
      return new LogEntry(level, MALFORMED, timeMs, List.of(), 0, null, 0);
    }
  }

  private static LogEntry content(WireReader wire, byte[] entry, int kind, int level, long timeMs) {
    return switch (level < levelOf(kind) ? UNSUPPORTED : kind) {
      case COMMANDS -> new LogEntry(level, kind, timeMs, commands(wire, entry, VERSION, level), 0, null, 0);
      case EXPIRE -> expiring(level, timeMs, wire);
      case SET_ARC -> settingArc(level, timeMs, wire);
      case SPLIT -> splitting(level, timeMs, wire);
      case TRIM -> trimming(level, timeMs, wire);
      case SET_CLOCK_LAG -> settingClockLag(level, timeMs, wire);
      case HOLD -> holding(level, timeMs, wire);
      case ERASURE -> erasing(level, timeMs, wire);
      default -> new LogEntry(level, UNSUPPORTED, timeMs, List.of(), 0, null, 0);
    };
  }

  /** Returns the first feature level that has a kind of entry. */
  private static int levelOf(int kind) {
    return switch (kind) {
      case COMMANDS -> FeatureLevel.BASE;
      case EXPIRE, SET_ARC, SET_CLOCK_LAG -> FeatureLevel.ENTRY_KINDS;
      case HOLD -> FeatureLevel.MESSAGES;
      case SPLIT, TRIM, ERASURE -> FeatureLevel.LEVEL_11;
      default -> Integer.MAX_VALUE;
    };
  }

  private static LogEntry expiring(int level, long timeMs, WireReader wire) {
    int limit = wire.int32();
    wire.end();
    if (limit < 1) {
      throw new WireFormatException("an entry that expires " + limit + " entries");
    }
    return new LogEntry(level, EXPIRE, timeMs, List.of(), limit, null, 0);
  }

  private static LogEntry settingArc(int level, long timeMs, WireReader wire) {
    Arc arc = Arc.readFrom(wire);
    wire.end();
    return new LogEntry(level, SET_ARC, timeMs, List.of(), 0, arc, 0);
  }

  private static LogEntry splitting(int level, long timeMs, WireReader wire) {
    RingSplit split = RecordCodec.of(RingSplit.class).read(wire);
    wire.end();
    return new LogEntry(level, SPLIT, timeMs, List.of(), 0, null, 0, null, null, split);
  }

  private static LogEntry trimming(int level, long timeMs, WireReader wire) {
    Arc arc = Arc.readFrom(wire);
    int limit = wire.int32();
    wire.end();
    if (limit < 1) {
      throw new WireFormatException("an entry that trims " + limit + " records");
    }
    return new LogEntry(level, TRIM, timeMs, List.of(), limit, arc, 0);
  }

  private static LogEntry settingClockLag(int level, long timeMs, WireReader wire) {
    long lagMs = wire.int64();
    wire.end();
    return new LogEntry(level, SET_CLOCK_LAG, timeMs, List.of(), 0, null, lagMs);
  }

  private static LogEntry holding(int level, long timeMs, WireReader wire) {
    MessageHold hold = new MessageHold(wire.int64(), wire.int32(), wire.int32());
    wire.end();
    return new LogEntry(level, HOLD, timeMs, List.of(), 0, null, 0, hold, null, null);
  }

  private static LogEntry erasing(int level, long timeMs, WireReader wire) {
    ErasureStep step = new ErasureStep(wire.list(WireReader::int64), wire.int64());
    wire.end();
    return new LogEntry(level, ERASURE, timeMs, List.of(), 0, null, 0, null, step, null);
  }

  private static RuntimeException tooNew(String what, int newest) {
    return ErrorCode.FORMAT_TOO_NEW.failure("the entry has " + what + ", and this version reads those up to " + newest);
  }

  private static List<CommandView> commands(WireReader wire, byte[] entry, int version, int level) {
    int count = wire.int32();
    if (count < 0 || count > wire.remaining()) {
      throw new WireFormatException("an entry of " + count + " commands in " + wire.remaining() + " bytes");
    }
    boolean idsBeside = version != IDS_WITHIN_COMMANDS;
    List<CommandView> commands = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int length = wire.int32();
      WriteId id = idsBeside && wire.bool() ? WriteId.readFrom(wire) : null;
      int from = wire.position();
      wire.skip(length);
      CommandView command = level < FeatureLevel.ENTRY_CHECKSUMS ? new CommandView(entry, from, length, id, level)
          : commandOrMalformed(entry, from, length, id, level);
      if (idsBeside && command.holdsId()) {
        throw new WireFormatException("a command holds an id itself, in an entry of format " + version);
      }
      if (version != VERSION && !command.isSupported()) {
        throw new WireFormatException("a command has a mutation of a later level, in an entry of format " + version);
      }
      commands.add(command);
    }
    wire.end();
    return commands;
  }

  /** Reads a command of an entry that matches its checksum. One that cannot be read does not touch the others. */
  private static CommandView commandOrMalformed(byte[] entry, int from, int length, WriteId id, int level) {
    try {
      CommandView command = new CommandView(entry, from, length, id, level);
      command.checkName();
      return command.holdsId() ? CommandView.malformed(id) : command;
    } catch (WireFormatException | RejectedException e) {
      return CommandView.malformed(id);
    }
  }
}
