package io.borough.impl.command;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One atomic write to one partition: if every condition holds, every mutation is applied in order, under one revision.
 *
 * <p>A caller cannot lock a key between its read and its write. It states what it has read as {@link Condition}s
 * instead, which every replica checks when it applies the command. For example, a compare-and-put is one condition on
 * the key's revision and one {@link Mutation.Put}. The write of a turn is a command too, whose {@link Mutation}s also
 * store the turn's reply, timers, messages and tasks.
 *
 * <p>The caller encodes a command once, in the format of {@code CommandCodec}. The same bytes go to the shard's leader,
 * into the log and to the store, which reads them as an {@link EncodedCommand}.
 *
 * @param partition the partition's name
 * @param term the only Raft term in which the command may be applied, or 0 for any term. A handler sets it, so that its
 *     writes end with its node's leadership
 * @param conditions all are checked against the state before the first mutation
 * @param mutations a command without any still takes a revision
 */
public record Command(String partition, long term, List<Condition> conditions, List<Mutation> mutations) {
  /** The most conditions of a command. Every replica looks each one up, and the shard waits meanwhile. */
  public static final int MAX_CONDITIONS = 1_000;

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

  /** Returns the command with one more condition, or unchanged if the condition is null or already present. */
  public Command with(Condition condition) {
    return condition == null || conditions.contains(condition) ? this
        : new Command(partition, term, joined(conditions, List.of(condition)), mutations);
  }

  /**
   * Returns the command with a last condition that the log checks on its own, even if the command has it already.
   *
   * @param link null for none
   */
  public Command withLink(Condition link) {
    return link == null ? this : new Command(partition, term, joined(conditions, List.of(link)), mutations);
  }

  /** Returns the command with a mutation before its own. */
  public Command withFirst(Mutation first) {
    return new Command(partition, term, conditions, joined(List.of(first), mutations));
  }

  /** Returns the command with mutations after its own. */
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

  /** Returns the encoded command with {@code further} mutations after its own. The argument may be null. */
  public byte[] toBytes(EncodedMutations further) {
    return CommandCodec.encode(this, further);
  }

  /** Returns a copy of an encoded command with its term replaced. The command must have a term. */
  public static byte[] inTerm(byte[] encoded, long term) {
    return CommandCodec.replaceTerm(encoded, term);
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
   * Something that must hold for a command to be applied. Usually an entry's key must have a certain revision.
   *
   * <p>Every condition is encoded as a key and a number. Revisions are positive, so the other numbers select other
   * kinds of conditions, whose arguments take the place of the key:
   *
   * <ul>
   *   <li>With {@link #ABSENT} and {@link #PRESENT}, the key is still that of an entry.
   *   <li>With {@link #REPLIED}, the key is the id of a request.
   *   <li>With {@link #UNCHANGED}, the key is an encoded {@link RangeCondition}.
   *   <li>{@link OutboxCondition}, {@link TaskCondition} and {@link ImportFlag} define lower numbers and their keys.
   * </ul>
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

  /** One change of a partition: of its entries, replies, timers, messages or tasks, or of all that it has. */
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
     * Writes an <i>anchor</i>: a value that expires as {@link PutExpiring} does, and then also removes every key that
     * begins with its key. If a plain value replaces the anchor, or the anchor is deleted, those keys stay.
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

    /** Deletes a key, if it exists. */
    record Delete(Buffer key) implements Mutation {}

    /**
     * Deletes a range.
     *
     * @param from the first key; empty is the partition's first
     * @param to the key after the last, or null for the partition's end
     */
    record Clear(Buffer from, Buffer to) implements Mutation {}

    /**
     * Stores the reply of the turn whose effects the command has, so that the same request is not run again.
     *
     * @param requestId 1 to 64 bytes, the same for every attempt of a request
     * @param reply what the turn answered, encoded
     * @param keepMs how long the reply is kept, by the log's clock; 1 or more
     * @param firstOpen 0 stores the reply in a record of its own. Any other number stores it in the caller's session,
     *     which the id names as a {@link GeneratedId}, and releases that session's replies below the number. If the
     *     session already has the command's first such reply, or has released it, the command is refused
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
     * @param byCron whether the timer has a cron schedule that a caller sets. If a timer with the same id and schedule
     *     exists, that timer takes the new payload, and keeps its time and its failures
     */
    record SetTimer(Buffer id, Buffer timer, long atMs, boolean byCron) implements Mutation {
      public SetTimer(Buffer id, Buffer timer, long atMs) {
        this(id, timer, atMs, false);
      }
    }

    /**
     * Removes a timer, if it exists.
     *
     * @param atMs removes the timer only if it is due at this time; 0 removes it anyway
     */
    record RemoveTimer(Buffer id, long atMs) implements Mutation {}

    /** Removes the partition's entries, timers and tasks. Its messages stay, and its replies stay until they expire. */
    record Drop() implements Mutation {}

    /**
     * Drops the partition, removes its dead letters, and begins an {@code OpenErasure}. It is its command's only
     * mutation, and is refused while the shard has {@code OpenErasure.MAX_OPEN} of its kind. From feature level 12 on,
     * it also removes the messages that the partition has sent to itself.
     */
    record Erase() implements Mutation {}

    /** Begins an {@code OpenErasure}, so that the partition's deleted data leaves the files. Its live data stays. */
    record Purge() implements Mutation {}
  }
}
