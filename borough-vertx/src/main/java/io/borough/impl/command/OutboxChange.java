package io.borough.impl.command;

import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * A mutation that concerns messages between partitions. Each is encoded as its kind (1 byte) and its fields in their
 * order. The store does not look into a message, a failure or a refusal.
 *
 * <p>A message gets its number when it is applied: the command's revision times {@link #MAX_MESSAGES}, plus its place
 * in the command. So numbers ascend within a shard, also when a partition was dropped, and no turn needs a counter.
 * After a {@link SetAside}, the revision counts as higher than it is.
 */
public sealed interface OutboxChange extends Command.Mutation {
  /** The most messages that one command numbers. Part of the format. */
  int MAX_MESSAGES = 1_024;

  /** The kind of {@link Send}. */
  int SEND = 8;

  /** The kind of {@link RemoveArrived}. */
  int REMOVE_ARRIVED = 9;

  /** The kind of {@link SetMark}. */
  int SET_MARK = 13;

  /** The kind of {@link NoteFailure}. */
  int NOTE_FAILURE = 14;

  /** The kind of {@link Release}. */
  int RELEASE = 15;

  /** The kind of {@link AddDeadLetter}. */
  int ADD_DEAD_LETTER = 16;

  /** The kind of {@link EndDeadLetter}. */
  int END_DEAD_LETTER = 17;

  /** The kind of {@link SetAside}. */
  int SET_ASIDE = 30;

  /** Appends the kind and the fields. */
  void writeTo(WireWriter wire);

  /** Returns about the length of the encoding, for the capacity of its writer. */
  default int roughBytes() {
    return 64 + (this instanceof Send send ? send.message().length() : 0);
  }

  /** Returns whether the change may give a message its number. */
  default boolean numbersMessage() {
    return switch (this) {
      case Send _, Release _ -> true;
      case EndDeadLetter end -> end.retry();
      case RemoveArrived _, SetAside _, SetMark _, NoteFailure _, AddDeadLetter _ -> false;
    };
  }

  /** Returns whether mutations of a kind are changes of this type. */
  static boolean isKind(int kind) {
    return kind == SEND || kind == REMOVE_ARRIVED || kind >= SET_MARK && kind <= END_DEAD_LETTER || kind == SET_ASIDE;
  }

  /** Reads the fields of a change whose kind has been read. */
  static OutboxChange read(int kind, WireReader wire) {
    return switch (kind) {
      case SEND -> new Send(name(wire), wire.buffer(), natural(wire));
      case REMOVE_ARRIVED -> new RemoveArrived(name(wire), natural(wire));
      case SET_MARK -> new SetMark(name(wire), natural(wire));
      case NOTE_FAILURE -> new NoteFailure(name(wire), natural(wire), wire.buffer(), natural(wire));
      case RELEASE -> new Release(name(wire), natural(wire), natural(wire));
      case ADD_DEAD_LETTER -> new AddDeadLetter(natural(wire), name(wire), wire.buffer(), wire.buffer());
      case END_DEAD_LETTER -> new EndDeadLetter(natural(wire), wire.bool());
      case SET_ASIDE -> new SetAside(name(wire), natural(wire), natural(wire));
      default -> throw new WireFormatException("no change of an outbox has the kind " + kind);
    };
  }

  private static String name(WireReader wire) {
    String name = wire.text();
    if (name.isEmpty() || name.length() > PartitionHash.MAX_NAME_BYTES) {
      throw new WireFormatException("a partition's name of " + name.length() + " characters");
    }
    return name;
  }

  private static long natural(WireReader wire) {
    long number = wire.int64();
    if (number < 0 || number == Long.MAX_VALUE) {
      throw new WireFormatException("a message's number or time is " + number);
    }
    return number;
  }

  /**
   * Appends a message to the partition's queue for a receiver. Written by a turn.
   *
   * @param delayMs when not 0, the message waits apart for so long, by the time of timers, until a {@link Release}
   */
  record Send(String receiver, Buffer message, long delayMs) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(SEND).text(receiver).bytes(message).int64(delayMs);
    }
  }

  /** Removes the messages of a queue up to a number, because the receiver has them. Written by the leader. */
  record RemoveArrived(String receiver, long upTo) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(REMOVE_ARRIVED).text(receiver).int64(upTo);
    }
  }

  /**
   * Makes dead letters of a queue's messages up to a number, which lie below the receiver's {@code MessageFloor}.
   * Written by the leader, since feature level 13.
   *
   * <p>The floor says that these messages have left the queue, so the change usually does nothing. If the queue has
   * them, the shard has lost writes. Its later messages then get numbers far above the floor.
   */
  record SetAside(String receiver, long upTo, long floor) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(SET_ASIDE).text(receiver).int64(upTo).int64(floor);
    }
  }

  /** Stores the number of the last message of a sender that the partition has taken. Written by a turn. */
  record SetMark(String sender, long number) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(SET_MARK).text(sender).int64(number);
    }
  }

  /**
   * Stores why a queue's message has failed, and pauses the queue; does nothing when the message has been removed.
   * Written by the leader.
   *
   * @param pauseMs by the time of timers
   */
  record NoteFailure(String receiver, long number, Buffer failure, long pauseMs) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(NOTE_FAILURE).text(receiver).int64(number).bytes(failure).int64(pauseMs);
    }
  }

  /**
   * Moves a delayed message to the end of its queue, with a new number; absent is no error. Written by the leader, or
   * by a turn before its own messages.
   */
  record Release(String receiver, long number, long dueMs) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(RELEASE).text(receiver).int64(number).int64(dueMs);
    }
  }

  /**
   * Keeps a refused message for an operator. Written by a turn.
   *
   * @param number the one that the message had
   * @param message what a retry sends
   */
  record AddDeadLetter(long number, String receiver, Buffer message, Buffer refusal) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(ADD_DEAD_LETTER).int64(number).text(receiver).bytes(message).bytes(refusal);
    }
  }

  /**
   * Removes a dead letter; absent is no error. The only change of an outbox that callers write.
   *
   * @param retry whether its message is appended to its queue again, with a new number
   */
  record EndDeadLetter(long number, boolean retry) implements OutboxChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(END_DEAD_LETTER).int64(number).bool(retry);
    }
  }
}
