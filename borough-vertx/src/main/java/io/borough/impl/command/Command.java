package io.borough.impl.command;

import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * One atomic write to one partition: if every condition holds, every mutation is applied in order, under one revision.
 *
 * <p>Encoded once, where the caller called ({@link #toBytes}); the same bytes go to the shard's leader, into its log
 * and to the store, which reads them with {@link EncodedCommand}.
 *
 * <p>Format 1: the format (1 byte), flags (1), the term if flag 1 is set (8), the partition's name, the conditions, and
 * the mutations, each behind its kind (1). Texts, keys and values have their length before them (4), lists their count.
 * The kinds of mutations: 1 put, 2 delete, 3 clear, 4 put with a time to live, 6 set a timer, 7 remove a timer, 10
 * store the reply of a turn, 11 drop the partition, 12 put an anchor, 24 put until a time, 25 store a
 * reply in a session, 26 erase the partition, 27 purge it, 28 set a timer by cron. Kinds 8, 9 and 13 to 17 are those
 * of {@link OutboxChange}, and 20 to 23 those of {@link TaskChange}. Reserved: 5 add to a number.
 *
 * @param partition the name
 * @param term when not 0, the Raft term in which alone the command counts: a handler's writes end with its leadership
 * @param conditions checked against the state before the first mutation
 * @param mutations in order; a command without any only takes a revision
 */
public record Command(String partition, long term, List<Condition> conditions, List<Mutation> mutations) {
  /**
   * The most conditions of a command: every replica looks each of them up while it applies the command, and its shard
   * waits.
   */
  public static final int MAX_CONDITIONS = 1_000;

  static final int VERSION = 1;
  static final int FLAG_TERM = 1;
  /** In logs of former versions: the write's id stands inside the command, behind the term. Not written any more. */
  static final int FLAG_ID = 2;
  static final int PUT = 1;
  static final int DELETE = 2;
  static final int CLEAR = 3;
  static final int PUT_EXPIRING = 4;
  static final int SET_TIMER = 6;
  static final int REMOVE_TIMER = 7;
  static final int STORE_REPLY = 10;
  static final int DROP = 11;
  static final int PUT_ANCHOR = 12;
  static final int PUT_UNTIL = 24;
  static final int SESSION_REPLY = 25;
  static final int ERASE = 26;
  static final int PURGE = 27;
  static final int SET_CRON = 28;

  public Command {
    conditions = List.copyOf(conditions);
    mutations = List.copyOf(mutations);
  }

  /** Returns a command of one mutation, without a term or conditions. */
  public static Command of(String partition, Mutation mutation) {
    return new Command(partition, 0, List.of(), List.of(mutation));
  }

  /** Returns the same command for one Raft term alone. */
  public Command withTerm(long next) {
    return new Command(partition, next, conditions, mutations);
  }

  /** Returns a copy of an encoded command that has a term, with another term. */
  public static byte[] inTerm(byte[] encoded, long term) {
    return ByteBuffer.wrap(encoded.clone()).putLong(2, term).array(); // behind the version and the flags
  }

  /** Returns the command with one more condition; the same command for null, and when it has that condition. */
  public Command with(Condition condition) {
    return condition == null || conditions.contains(condition) ? this
        : new Command(partition, term, joined(conditions, List.of(condition)), mutations);
  }

  /** Returns the command with a mutation before its own. */
  public Command withFirst(Mutation first) {
    return new Command(partition, term, conditions, joined(List.of(first), mutations));
  }

  /** Returns the command with mutations behind its own. */
  public Command withLast(List<Mutation> last) {
    return new Command(partition, term, conditions, joined(mutations, last));
  }

  private static <T> List<T> joined(List<T> first, List<T> last) {
    List<T> all = new ArrayList<>(first.size() + last.size());
    all.addAll(first);
    all.addAll(last);
    return all;
  }

  /** Returns the encoded command; its keys and values are copied once, into an array of just its size. */
  public byte[] toBytes() {
    return toBytes(null);
  }

  /** Returns the encoded command with further mutations behind its own; null for none. */
  public byte[] toBytes(EncodedMutations further) {
    byte[] name = partition.getBytes(StandardCharsets.UTF_8);
    WireWriter wire = new WireWriter(length(name) + (further == null ? 0 : further.length()));
    wire.int8(VERSION).int8(term == 0 ? 0 : FLAG_TERM);
    if (term != 0) {
      wire.int64(term);
    }
    wire.bytes(name);
    wire.list(conditions, (out, condition) -> out.bytes(condition.key()).int64(condition.revision()));
    int countAt = wire.length();
    wire.list(mutations, Command::write);
    if (further != null) {
      wire.patchInt32(countAt, mutations.size() + further.count());
      further.writeTo(wire);
    }
    return wire.takeBytes();
  }

  private int length(byte[] name) {
    long length = 2 + (term == 0 ? 0 : Long.BYTES) + 3 * Integer.BYTES + name.length;
    for (Condition condition : conditions) {
      length += Integer.BYTES + condition.key().length() + Long.BYTES;
    }
    for (Mutation mutation : mutations) {
      length += 1 + 2 * Integer.BYTES;
      if (mutation instanceof Mutation.Put put) {
        length += put.key().length() + put.value().length();
      } else if (mutation instanceof Mutation.PutExpiring put) {
        length += put.key().length() + put.value().length() + Long.BYTES;
      } else if (mutation instanceof Mutation.PutAnchor put) {
        length += put.key().length() + put.value().length() + Long.BYTES;
      } else if (mutation instanceof Mutation.StoreReply stored) {
        length += stored.requestId().length() + stored.reply().length() + (stored.isInSession() ? 2 : 1) * Long.BYTES;
      } else if (mutation instanceof Mutation.SetTimer set) {
        length += set.id().length() + set.timer().length() + Long.BYTES;
      } else if (mutation instanceof Mutation.RemoveTimer remove) {
        length += remove.id().length() + Integer.BYTES;
      } else if (mutation instanceof Mutation.Delete delete) {
        length += delete.key().length() - Integer.BYTES;
      } else if (mutation instanceof Mutation.Clear clear) {
        length += clear.from().length() + (clear.to() == null ? 0 : clear.to().length());
      } else if (mutation instanceof OutboxChange change) {
        length += change.roughBytes();
      } else if (mutation instanceof TaskChange change) {
        length += change.roughBytes();
      } else if (mutation instanceof Mutation.PutUntil put) {
        length += put.key().length() + put.value().length() + Long.BYTES + 1;
      }
    }
    return Math.toIntExact(length);
  }

  static void write(WireWriter wire, Mutation mutation) {
    if (mutation instanceof Mutation.Put put) {
      wire.int8(PUT).bytes(put.key()).bytes(put.value());
    } else if (mutation instanceof Mutation.PutExpiring put) {
      wire.int8(PUT_EXPIRING).bytes(put.key()).bytes(put.value()).int64(put.ttlMs());
    } else if (mutation instanceof Mutation.PutAnchor put) {
      wire.int8(PUT_ANCHOR).bytes(put.key()).bytes(put.value()).int64(put.ttlMs());
    } else if (mutation instanceof Mutation.StoreReply stored) {
      wire.int8(stored.isInSession() ? SESSION_REPLY : STORE_REPLY);
      wire.bytes(stored.requestId()).bytes(stored.reply()).int64(stored.keepMs());
      if (stored.isInSession()) {
        wire.int64(stored.firstOpen());
      }
    } else if (mutation instanceof Mutation.SetTimer set) {
      wire.int8(set.byCron() ? SET_CRON : SET_TIMER).bytes(set.id()).bytes(set.timer()).int64(set.atMs());
    } else if (mutation instanceof Mutation.RemoveTimer remove) {
      wire.int8(REMOVE_TIMER).bytes(remove.id()).int64(remove.atMs());
    } else if (mutation instanceof Mutation.Drop) {
      wire.int8(DROP);
    } else if (mutation instanceof Mutation.Erase) {
      wire.int8(ERASE);
    } else if (mutation instanceof Mutation.Purge) {
      wire.int8(PURGE);
    } else if (mutation instanceof Mutation.Delete delete) {
      wire.int8(DELETE).bytes(delete.key());
    } else if (mutation instanceof Mutation.Clear clear) {
      wire.int8(CLEAR).bytes(clear.from()).nullableBytes(clear.to());
    } else if (mutation instanceof OutboxChange change) {
      change.writeTo(wire);
    } else if (mutation instanceof TaskChange change) {
      change.writeTo(wire);
    } else if (mutation instanceof Mutation.PutUntil put) {
      wire.int8(PUT_UNTIL).bytes(put.key()).bytes(put.value()).int64(put.expiresMs()).bool(put.isAnchor());
    }
  }

  static int readFlags(WireReader wire) {
    wire.version(VERSION);
    int flags = wire.int8();
    if ((flags & ~(FLAG_TERM | FLAG_ID)) != 0) {
      throw new WireFormatException("unknown flags " + flags + " in a command");
    }
    return flags;
  }

  static List<Condition> readConditions(WireReader wire, int most) {
    return wire.list(most, in -> new Condition(in.buffer(), in.int64()));
  }

  /** Collects the parts of a command. */
  public static final class Builder {
    private final String partition;
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Mutation> mutations = new ArrayList<>();

    public Builder(String partition) {
      this.partition = partition;
    }

    public Builder expect(Buffer key, long revision) {
      conditions.add(new Condition(key, revision));
      return this;
    }

    public Builder add(Mutation mutation) {
      mutations.add(mutation);
      return this;
    }

    public Command build() {
      return new Command(partition, 0, conditions, mutations);
    }
  }

  /**
   * A condition on one key. A command changes entries only when all its conditions hold.
   *
   * @param key of an entry; the id of a request for {@link #REPLIED}; a {@link RangeCondition} for {@link #UNCHANGED}
   * @param revision the one the key must have, {@link #ABSENT}, {@link #PRESENT}, {@link #REPLIED}, {@link
   *     #UNCHANGED}, or the kind of an {@link OutboxCondition}, a {@link TaskCondition} or an {@link ImportFlag}'s
   *     condition, whose fields are the key
   */
  public record Condition(Buffer key, long revision) {
    /** The key must not exist. */
    public static final long ABSENT = 0;
    /** The key must exist, at any revision. */
    public static final long PRESENT = -1;
    /** The request must have a stored reply: the turn that the command builds on was applied. */
    public static final long REPLIED = -2;
    /** A range of keys must be as it was: see {@link RangeCondition}. */
    public static final long UNCHANGED = -3;

    /** Returns whether a key with the revision {@code current}, 0 when absent, meets the condition. */
    public boolean isMetBy(long current) {
      return revision < ABSENT ? current != ABSENT : revision == current;
    }
  }

  /** One change of a partition's entries. */
  public sealed interface Mutation permits Mutation.Put, Mutation.PutExpiring, Mutation.PutAnchor, Mutation.StoreReply,
      Mutation.SetTimer, Mutation.RemoveTimer, Mutation.Drop, Mutation.Delete, Mutation.Clear, OutboxChange,
      TaskChange, Mutation.PutUntil, Mutation.Erase, Mutation.Purge {
    /** Writes a value. */
    record Put(Buffer key, Buffer value) implements Mutation {}

    /**
     * Writes a value that expires.
     *
     * @param ttlMs its time to live by the log's clock, from the entry that applies the write; 1 or more
     */
    record PutExpiring(Buffer key, Buffer value, long ttlMs) implements Mutation {}

    /**
     * Writes a value that expires, as {@link PutExpiring} does. Its expiry also removes every key that begins with its
     * key. Any other write of the key, and its deletion, ends the anchor and leaves those keys.
     */
    record PutAnchor(Buffer key, Buffer value, long ttlMs) implements Mutation {}

    /**
     * Writes a value or an anchor that expires at a given time, so that several commands can give the same time. If
     * that time has passed, removes what the expiry would have removed.
     *
     * @param expiresMs by the log's clock
     * @param isAnchor as for {@link PutAnchor}
     */
    record PutUntil(Buffer key, Buffer value, long expiresMs, boolean isAnchor) implements Mutation {}

    /**
     * Stores the reply of the turn whose effects the command has, so that the same request is not run again.
     *
     * @param requestId 1 to 64 bytes, the same for every attempt of a request
     * @param reply what the turn answered, encoded
     * @param keepMs how long the reply is kept, by the log's clock; 1 or more
     * @param firstOpen 0 gives the reply a record of its own. Otherwise the id is a {@link GeneratedId}, its session
     *     keeps the reply, and that session's replies below this number are released. The command is refused if the
     *     session has or has released the number of the command's first such reply
     */
    record StoreReply(Buffer requestId, Buffer reply, long keepMs, long firstOpen) implements Mutation {
      /** A reply with a record of its own. */
      public StoreReply(Buffer requestId, Buffer reply, long keepMs) {
        this(requestId, reply, keepMs, 0);
      }

      public boolean isInSession() {
        return firstOpen != 0;
      }
    }

    /**
     * Sets a timer in place of the one with the same id.
     *
     * @param id 1 to 64 bytes
     * @param timer what the timer is for, encoded
     * @param atMs when it is due, by the time that {@code LogEntry.timersMs} returns; when negative, so many
     *     milliseconds after the entry that applies the write
     * @param byCron whether a caller sets a timer by cron: then one with the same id and schedule only takes the
     *     payload, and keeps its time and its failures
     */
    record SetTimer(Buffer id, Buffer timer, long atMs, boolean byCron) implements Mutation {
      public SetTimer(Buffer id, Buffer timer, long atMs) {
        this(id, timer, atMs, false);
      }
    }

    /**
     * Removes a timer; absent is no error.
     *
     * @param atMs removes the timer only if it is due at this time; 0 removes it anyway
     */
    record RemoveTimer(Buffer id, long atMs) implements Mutation {}

    /** Removes what the partition has: entries, timers, tasks. Its messages stay, and replies until they expire. */
    record Drop() implements Mutation {}

    /**
     * Drops the partition, removes its dead letters, and begins an {@link OpenErasure}. It is its command's only
     * mutation, and is refused while the shard has {@link OpenErasure#MAX_OPEN} of its kind. From feature level 12 on,
     * it also removes the messages that the partition has sent to itself.
     */
    record Erase() implements Mutation {}

    /** Removes nothing, and begins an {@link OpenErasure} of what the partition has deleted, as {@link Erase} does. */
    record Purge() implements Mutation {}

    /** Deletes a key; absent is no error. */
    record Delete(Buffer key) implements Mutation {}

    /**
     * Deletes a range.
     *
     * @param from the first key; empty is the partition's first
     * @param to the key after the last, or null for the partition's end
     */
    record Clear(Buffer from, Buffer to) implements Mutation {}
  }
}
