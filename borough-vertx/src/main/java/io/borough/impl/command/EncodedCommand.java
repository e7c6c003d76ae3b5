package io.borough.impl.command;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads an encoded {@link Command} in place: its keys and values are not copied.
 *
 * <p>Any thread, one after the other; the bytes must not change.
 */
public final class EncodedCommand {
  private final byte[] bytes;
  private final WriteId id;
  private final long term;
  private final int nameAt;
  private final int nameLength;
  private final List<Condition> conditions;
  private final int rangeEntries;
  private final int mutationsAt;
  private final int mutations;
  private final boolean supported;
  private final int entryLevel;
  private int level = FeatureLevel.BASE; // the first one that has every mutation
  private final int start;
  private final int end;
  private boolean malformed;
  private OutboxChange.SetMark mark;
  private boolean changesEntries;
  private boolean setsCron;
  private boolean erases;
  private boolean purges;
  private GeneratedId answered;
  private int numbered; // the messages that its mutations may number
  private int numberedTasks; // likewise the changes of tasks

  /**
   * Reads a command.
   *
   * @param level the feature level by whose rules the command is applied
   */
  public EncodedCommand(byte[] bytes, int from, int length, WriteId idBeside, int level) {
    this(bytes, from, length, idBeside, level, Integer.MAX_VALUE); // what is in a log must stay readable
  }

  private EncodedCommand(byte[] bytes, int from, int length, WriteId idBeside, int level, int maxConditions) {
    WireReader wire = new WireReader(bytes, from, length);
    int flags = CommandCodec.readFlags(wire);
    this.bytes = bytes;
    this.start = from;
    this.end = from + length;
    this.term = (flags & CommandCodec.FLAG_TERM) == 0 ? 0 : wire.int64();
    this.id = (flags & CommandCodec.FLAG_ID) == 0 ? idBeside : WriteId.readFrom(wire);
    this.nameLength = wire.int32();
    this.nameAt = wire.position();
    wire.skip(nameLength);
    this.conditions = CommandCodec.readConditions(wire, maxConditions);
    this.rangeEntries = checkConditions();
    this.mutations = count(wire);
    this.mutationsAt = wire.position();
    int read = 0;
    while (read < mutations && check(wire)) {
      read++;
    }
    if (read == mutations) { // nobody knows where a mutation of an unknown kind ends
      wire.end();
    }
    this.entryLevel = level;
    this.supported = read == mutations && level() <= level;
  }

  /** Returns what stands in an entry for a command that cannot be read: it has the write's id, and no changes. */
  public static EncodedCommand malformed(WriteId id) {
    byte[] nothing = new Command("?", 0, List.of(), List.of()).toBytes();
    EncodedCommand standIn = new EncodedCommand(nothing, 0, nothing.length, id, FeatureLevel.BASE);
    standIn.malformed = true;
    return standIn;
  }

  /**
   * Checks a command before it goes into a log, where it would be refused without a reason, or below {@link
   * FeatureLevel#ENTRY_CHECKSUMS} would stop every replica.
   *
   * @return the command, which every replica of this version can apply
   * @throws io.borough.error.RejectedException {@code FORMAT_TOO_NEW} when a newer version wrote it; {@code
   *     UNSUPPORTED} when it has a mutation that this version does not know; {@code NAME_INVALID} when its partition's
   *     name is none; {@code INVALID_ARGUMENT} when it cannot be read to its end; {@code BATCH_TOO_LARGE} when it has
   *     more than {@link Command#MAX_CONDITIONS}
   */
  public static EncodedCommand checked(byte[] command) {
    if (command.length > 0 && (command[0] & 0xff) > CommandCodec.VERSION) {
      throw ErrorCode.FORMAT_TOO_NEW.failure("the write has format " + (command[0] & 0xff)
          + ", and the shard's leader reads those up to " + CommandCodec.VERSION);
    }
    EncodedCommand checked;
    try {
      checked = new EncodedCommand(command, 0, command.length, null, FeatureLevel.NEWEST, WireReader.MAX_ITEMS);
    } catch (WireFormatException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the write cannot be read: " + e.getMessage(), e);
    }
    if (checked.holdsId()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the write's id belongs beside its command");
    }
    if (!checked.supported) {
      throw ErrorCode.UNSUPPORTED.failure("the write has a kind of change that the shard's leader does not know");
    }
    checked.checkName();
    if (checked.conditions.size() > Command.MAX_CONDITIONS) { // not when it is applied: older logs may have more
      throw tooManyConditions();
    }
    return checked;
  }

  /** Reads a command again that a replica has applied, by its {@link #start} and {@link #length} in its entry. */
  public static EncodedCommand applied(byte[] entry, int start, int length) {
    return new EncodedCommand(entry, start, length, null, FeatureLevel.NEWEST);
  }

  /** Returns the partition's name of such a command, without reading the rest. */
  public static String partitionOf(byte[] entry, int start, int length) {
    WireReader wire = new WireReader(entry, start, length);
    int flags = CommandCodec.readFlags(wire);
    wire.skip((flags & CommandCodec.FLAG_TERM) == 0 ? 0 : Long.BYTES);
    wire.skip((flags & CommandCodec.FLAG_ID) == 0 ? 0 : WriteId.BYTES);
    return wire.text();
  }

  /** Returns the command's position in {@link #bytes()}. */
  public int start() {
    return start;
  }

  /** Returns the command's length in bytes. */
  public int length() {
    return end - start;
  }

  /** Returns whether the command writes or removes entries, and not only timers, replies, messages or tasks. */
  public boolean changesEntries() {
    return changesEntries;
  }

  /** Returns the failure of a write with more than {@link Command#MAX_CONDITIONS}. */
  public static BoroughException tooManyConditions() {
    return ErrorCode.BATCH_TOO_LARGE.failure("a write depends on more than " + Command.MAX_CONDITIONS
        + " keys and ranges");
  }

  /** Returns whether the command is a {@link Mutation.Erase}. */
  public boolean erases() {
    return erases;
  }

  /** Returns whether the command begins an {@code OpenErasure} of either kind. */
  public boolean purges() {
    return purges;
  }

  /** Returns whether a message takes effect by the command, or is refused by it. */
  public boolean setsMark() {
    return mark != null;
  }

  /** Returns the last mark that the command sets, or null. */
  public OutboxChange.SetMark mark() {
    return mark;
  }

  /** Returns the request of the first reply that the command stores in a session, or null. */
  public GeneratedId answered() {
    return answered;
  }

  /** Returns whether the id stands inside the command, as in logs of former versions. */
  public boolean holdsId() {
    return (bytes[start + 1] & CommandCodec.FLAG_ID) != 0;
  }

  /** Throws {@code NAME_INVALID} when the partition's name is none. */
  public void checkName() {
    checkName(bytes, nameAt, nameLength);
  }

  private static int count(WireReader wire) {
    int count = wire.int32();
    if (count < 0 || count > wire.remaining()) {
      throw new WireFormatException("a list of " + count + " items in " + wire.remaining() + " bytes");
    }
    return count;
  }

  /** Notes the feature level of the conditions, and returns the entries in all their ranges. */
  private int checkConditions() {
    int entries = 0;
    for (Condition condition : conditions) {
      if (condition.revision() == Condition.REPLIED) {
        level = Math.max(level, FeatureLevel.TURNS);
      } else if (condition.revision() == Condition.UNCHANGED) {
        level = Math.max(level, FeatureLevel.RANGES);
        entries += RangeCondition.of(condition).entries();
      } else if (OutboxCondition.isOne(condition)) {
        level = Math.max(level, FeatureLevel.MESSAGES);
        OutboxCondition.of(condition);
      } else if (TaskCondition.isOne(condition)) {
        level = Math.max(level, FeatureLevel.MESSAGES);
        TaskCondition.of(condition);
      } else if (ImportFlag.isCondition(condition)) {
        level = Math.max(level, FeatureLevel.MESSAGES);
        ImportFlag.revisionOf(condition);
      } else if (condition.equals(ImportFlag.NO_OPEN_ERASURE)) {
        level = Math.max(level, FeatureLevel.LEVEL_12);
      }
    }
    if (entries > RangeCondition.MAX_ENTRIES) {
      throw new WireFormatException("conditions on " + entries + " entries");
    }
    return entries;
  }

  /** Skips a mutation, or returns false when its kind is unknown. */
  private boolean check(WireReader wire) {
    int kind = wire.int8();
    changesEntries |= isOfEntries(kind);
    switch (kind) {
      case CommandCodec.PUT -> {
        wire.skip(wire.int32());
        wire.skip(wire.int32());
      }
      case CommandCodec.PUT_EXPIRING -> checkExpiring(wire, FeatureLevel.ENTRY_KINDS);
      case CommandCodec.PUT_ANCHOR -> checkExpiring(wire, FeatureLevel.ANCHORS);
      case CommandCodec.PUT_UNTIL -> {
        checkExpiring(wire, FeatureLevel.MESSAGES);
        wire.bool();
      }
      case CommandCodec.STORE_REPLY -> checkExpiring(wire, FeatureLevel.TURNS);
      case CommandCodec.SESSION_REPLY -> checkSessionReply(wire);
      case CommandCodec.SET_TIMER, CommandCodec.SET_CRON -> {
        wire.skip(wire.int32());
        wire.skip(wire.int32());
        wire.int64();
        setsCron |= kind == CommandCodec.SET_CRON;
        level = Math.max(level, setsCron ? FeatureLevel.LEVEL_11 : FeatureLevel.TIMERS);
      }
      case CommandCodec.REMOVE_TIMER -> {
        wire.skip(wire.int32());
        wire.int64();
        level = Math.max(level, FeatureLevel.TIMERS);
      }
      case CommandCodec.DROP -> level = Math.max(level, FeatureLevel.TIMERS);
      case CommandCodec.ERASE, CommandCodec.PURGE -> checkErasure(kind);
      case CommandCodec.DELETE -> wire.skip(wire.int32());
      case CommandCodec.CLEAR -> {
        wire.skip(wire.int32());
        int to = wire.int32();
        wire.skip(Math.max(0, to));
        if (to < -1) {
          throw new WireFormatException("a key of " + to + " bytes");
        }
      }
      default -> {
        return OutboxChange.isKind(kind) && checkOutbox(OutboxChange.read(kind, wire))
            || TaskChange.isKind(kind) && checkTask(TaskChange.read(kind, wire));
      }
    }
    return true;
  }

  private static boolean isOfEntries(int kind) {
    return switch (kind) {
      case CommandCodec.PUT, CommandCodec.PUT_EXPIRING, CommandCodec.PUT_ANCHOR, CommandCodec.PUT_UNTIL,
          CommandCodec.DELETE, CommandCodec.CLEAR, CommandCodec.DROP, CommandCodec.ERASE -> true;
      default -> false;
    };
  }

  private void checkErasure(int kind) {
    if (mutations > 1) {
      throw new WireFormatException("an erasure beside other mutations");
    }
    erases = kind == CommandCodec.ERASE;
    purges = true;
    level = Math.max(level, FeatureLevel.LEVEL_11);
  }

  private void checkSessionReply(WireReader wire) {
    int idLength = wire.int32();
    int idAt = wire.position();
    wire.skip(idLength);
    wire.skip(wire.int32());
    long keepMs = wire.int64();
    long firstOpen = wire.int64();
    GeneratedId request = GeneratedId.of(bytes, idAt, idLength);
    if (request == null || keepMs < 1 || !request.isOpen(firstOpen)) {
      throw new WireFormatException("a reply in a session has no generated id, or is released at once");
    }
    level = Math.max(level, FeatureLevel.MESSAGES);
    answered = answered == null ? request : answered;
  }

  private boolean checkOutbox(OutboxChange change) {
    mark = change instanceof OutboxChange.SetMark set ? set : mark;
    if (change.numbersMessage() && ++numbered > OutboxChange.MAX_MESSAGES) {
      throw new WireFormatException("more than " + OutboxChange.MAX_MESSAGES + " messages");
    }
    level = Math.max(level, change instanceof OutboxChange.SetAside ? FeatureLevel.LEVEL_13 : FeatureLevel.MESSAGES);
    return true;
  }

  private boolean checkTask(TaskChange change) {
    if (!(change instanceof TaskChange.Cancel) && ++numberedTasks > TaskChange.MAX_NUMBERED) {
      throw new WireFormatException("more than " + TaskChange.MAX_NUMBERED + " tasks");
    }
    boolean hasCause = change instanceof TaskChange.Start start && start.cause() != null;
    level = Math.max(level, hasCause ? FeatureLevel.LEVEL_12 : FeatureLevel.MESSAGES);
    return true;
  }

  private void checkExpiring(WireReader wire, int needed) {
    wire.skip(wire.int32());
    wire.skip(wire.int32());
    long ttlMs = wire.int64();
    if (ttlMs < 1) {
      throw new WireFormatException("a time to live of " + ttlMs + " ms");
    }
    level = Math.max(level, needed);
  }

  /** Returns the write's id, or null when the write is sent only once. */
  public WriteId id() {
    return id;
  }

  /**
   * Returns whether every mutation is of a kind that the entry's feature level has. If not, the command is refused, and
   * its mutations cannot be visited.
   */
  public boolean isSupported() {
    return supported;
  }

  /** Returns whether the command could not be read. Then it is refused, and only its id is known. */
  public boolean isMalformed() {
    return malformed;
  }

  /** Returns the feature level by whose rules the command is applied. */
  public int entryLevel() {
    return entryLevel;
  }

  /** Returns the feature level from which on every node can apply the command. */
  public int level() {
    return level;
  }

  /** Returns whether the command sets a timer {@link Mutation.SetTimer#byCron by cron}. */
  public boolean setsCron() {
    return setsCron;
  }

  /** See {@link Command#term()}. */
  public long term() {
    return term;
  }

  /** See {@link Command#conditions()}. */
  public List<Condition> conditions() {
    return conditions;
  }

  /** Returns how many entries a replica reads to check the conditions on ranges. */
  public int rangeEntries() {
    return rangeEntries;
  }

  /** Returns the array that all positions are in. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the partition's name. */
  public String partition() {
    return new String(bytes, nameAt, nameLength, StandardCharsets.UTF_8);
  }

  /** Returns the position of the partition's name, in UTF-8. */
  public int nameAt() {
    return nameAt;
  }

  /** Returns the length of the partition's name in bytes. */
  public int nameLength() {
    return nameLength;
  }

  /** Returns the number of mutations. */
  public int mutations() {
    return mutations;
  }

  /** Returns the mutations if they all remove timers; otherwise none. */
  public List<Mutation.RemoveTimer> onlyTimerRemovals() {
    WireReader wire = new WireReader(bytes, mutationsAt, end - mutationsAt);
    List<Mutation.RemoveTimer> removals = new ArrayList<>();
    while (removals.size() < mutations && wire.int8() == CommandCodec.REMOVE_TIMER) {
      removals.add(new Mutation.RemoveTimer(wire.buffer(), wire.int64()));
    }
    return removals.size() == mutations ? removals : List.of();
  }

  /** Returns whether the first mutation drops the partition. */
  public boolean beginsWithDrop() {
    return mutations > 0 && bytes[mutationsAt] == CommandCodec.DROP;
  }

  /** Returns whether this is the first of an import's several commands, which begins by setting the flag. */
  public boolean beginsImport() {
    int drops = beginsWithDrop() ? 1 : 0;
    if (mutations <= drops || bytes[mutationsAt + drops] != CommandCodec.SET_TIMER) {
      return false;
    }
    WireReader wire = new WireReader(bytes, mutationsAt + drops + 1, end - mutationsAt - drops - 1);
    Buffer id = wire.buffer();
    wire.skip(wire.int32());
    return ImportFlag.is(id, wire.int64());
  }

  /** Calls the visitor for each mutation, in order. */
  public <E extends Exception> void forEach(Visitor<E> visitor) throws E {
    WireReader wire = new WireReader(bytes, mutationsAt, end - mutationsAt);
    for (int i = 0; i < mutations; i++) {
      int kind = wire.int8();
      if (kind == CommandCodec.DROP) {
        visitor.drop();
        continue;
      } else if (kind == CommandCodec.ERASE) {
        visitor.erase();
        continue;
      } else if (kind == CommandCodec.PURGE) {
        continue; // it changes nothing in its partition
      } else if (OutboxChange.isKind(kind)) {
        visitor.outbox(OutboxChange.read(kind, wire));
        continue;
      } else if (TaskChange.isKind(kind)) {
        visitor.task(TaskChange.read(kind, wire));
        continue;
      }
      int keyLength = wire.int32();
      int key = wire.position();
      wire.skip(keyLength);
      if (kind == CommandCodec.DELETE) {
        visitor.delete(key, keyLength);
      } else if (kind == CommandCodec.REMOVE_TIMER) {
        visitor.removeTimer(key, keyLength, wire.int64());
      } else {
        int otherLength = wire.int32();
        int other = wire.position();
        wire.skip(Math.max(0, otherLength));
        if (kind == CommandCodec.PUT) {
          visitor.put(key, keyLength, other, otherLength);
        } else if (kind == CommandCodec.PUT_EXPIRING) {
          visitor.putExpiring(key, keyLength, other, otherLength, wire.int64());
        } else if (kind == CommandCodec.PUT_ANCHOR) {
          visitor.putAnchor(key, keyLength, other, otherLength, wire.int64());
        } else if (kind == CommandCodec.PUT_UNTIL) {
          visitor.putUntil(key, keyLength, other, otherLength, wire.int64(), wire.bool());
        } else if (kind == CommandCodec.STORE_REPLY) {
          visitor.storeReply(key, keyLength, other, otherLength, wire.int64());
        } else if (kind == CommandCodec.SESSION_REPLY) {
          visitor.storeSessionReply(key, keyLength, other, otherLength, wire.int64(), wire.int64());
        } else if (kind == CommandCodec.SET_TIMER) {
          visitor.setTimer(key, keyLength, other, otherLength, wire.int64());
        } else if (kind == CommandCodec.SET_CRON) {
          visitor.setCron(key, keyLength, other, otherLength, wire.int64());
        } else {
          visitor.clear(key, keyLength, other, otherLength);
        }
      }
    }
  }

  /**
   * Visits mutations: its methods get the positions and lengths of its parts in {@link EncodedCommand#bytes()}.
   *
   * @param <E> the exception that its methods may throw
   */
  public interface Visitor<E extends Exception> {
    /** See {@link Mutation.Put}. */
    void put(int key, int keyLength, int value, int valueLength) throws E;

    /** See {@link Mutation.PutExpiring}. */
    void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) throws E;

    /** See {@link Mutation.PutAnchor}. By default visits it as any put that expires. */
    default void putAnchor(int key, int keyLength, int value, int valueLength, long ttlMs) throws E {
      putExpiring(key, keyLength, value, valueLength, ttlMs);
    }

    /** See {@link Mutation.PutUntil}. By default visits it as any put. */
    default void putUntil(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isAnchor)
        throws E {
      put(key, keyLength, value, valueLength);
    }

    /** See {@link Mutation.StoreReply}. By default refuses a command that has one. */
    default void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) throws E {
      throw new UnsupportedOperationException("a command with the reply of a turn");
    }

    /** See {@link Mutation.StoreReply#firstOpen}. By default visits it as any reply. */
    default void storeSessionReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs,
        long firstOpen) throws E {
      storeReply(requestId, requestIdLength, reply, replyLength, keepMs);
    }

    /** See {@link Mutation.SetTimer}. By default refuses a command that has one. */
    default void setTimer(int id, int idLength, int timer, int timerLength, long atMs) throws E {
      throw new UnsupportedOperationException("a command that sets a timer");
    }

    /** See {@link Mutation.SetTimer#byCron}. By default visits it as any timer. */
    default void setCron(int id, int idLength, int timer, int timerLength, long atMs) throws E {
      setTimer(id, idLength, timer, timerLength, atMs);
    }

    /** See {@link Mutation.RemoveTimer}. By default refuses a command that has one. */
    default void removeTimer(int id, int idLength, long atMs) throws E {
      throw new UnsupportedOperationException("a command that removes a timer");
    }

    /** See {@link Mutation.Drop}. By default refuses a command that has one. */
    default void drop() throws E {
      throw new UnsupportedOperationException("a command that drops a partition");
    }

    /** See {@link Mutation.Erase}. By default visits it as a drop. */
    default void erase() throws E {
      drop();
    }

    /** Visits a change that concerns messages. By default refuses a command that has one. */
    default void outbox(OutboxChange change) throws E {
      throw new UnsupportedOperationException("a command that changes an outbox");
    }

    /** Visits a change of a task. By default refuses a command that has one. */
    default void task(TaskChange change) throws E {
      throw new UnsupportedOperationException("a command that changes a task");
    }

    /** See {@link Mutation.Delete}. */
    void delete(int key, int keyLength) throws E;

    /** See {@link Mutation.Clear}; without an end its length is -1. */
    void clear(int from, int fromLength, int to, int toLength) throws E;
  }

  /**
   * Throws {@code NAME_INVALID} when the bytes of a partition's name are too few, too many, or not UTF-8. Part of the
   * data format: replicas refuse by this check, so that another rule needs another feature level.
   */
  private static void checkName(byte[] bytes, int from, int length) {
    if (length < 1 || length > PartitionHash.MAX_NAME_BYTES) {
      throw ErrorCode.NAME_INVALID.failure(
          "a partition's name has " + length + " bytes, and not 1 to " + PartitionHash.MAX_NAME_BYTES);
    }
    for (int i = from; i < from + length; i++) {
      if (bytes[i] < 0) {
        checkEncoding(ByteBuffer.wrap(bytes, from, length));
        return;
      }
    }
  }

  private static void checkEncoding(ByteBuffer name) {
    try {
      StandardCharsets.UTF_8.newDecoder().decode(name);
    } catch (CharacterCodingException e) {
      throw ErrorCode.NAME_INVALID.failure("a partition's name is not UTF-8", e);
    }
  }
}
