package io.borough.impl.command;

import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.vertx.core.buffer.Buffer;

/**
 * A mutation that concerns a durable task. Each is encoded as its kind (1 byte) and its fields in their order. The
 * store does not look into an input or an outcome.
 *
 * <p>Each change but a cancellation gets a number when it is applied: the command's revision times {@link
 * #MAX_NUMBERED}, plus its place in the command. The number of its start tells a task from every other that has had its
 * key, also before a drop.
 */
public sealed interface TaskChange extends Command.Mutation {
  /** The most changes that one command numbers. Part of the format. */
  int MAX_NUMBERED = 1_024;
  /** The kind of {@link Start}. */
  int START = 20;
  /** The kind of {@link Cancel}. */
  int CANCEL = 21;
  /** The kind of {@link StoreOutcome}. */
  int STORE_OUTCOME = 22;
  /** The kind of {@link NoteFailure}. */
  int NOTE_FAILURE = 23;

  /** The kind of a {@link Start} with a cause; since feature level 12. */
  int CAUSED_START = 29;

  /** Returns the task's key within its partition. */
  String key();

  /** Appends the kind and the fields. */
  void writeTo(WireWriter wire);

  /** Returns about the length of the encoding. */
  default int roughBytes() {
    return 64 + key().length() + (this instanceof Start start ? start.input().length()
        : this instanceof StoreOutcome stored ? stored.outcome().length() : 0);
  }

  /** Returns whether mutations of a kind are changes of this type. */
  static boolean isKind(int kind) {
    return kind >= START && kind <= NOTE_FAILURE || kind == CAUSED_START;
  }

  /** Reads the fields of a change whose kind has been read. */
  static TaskChange read(int kind, WireReader wire) {
    return switch (kind) {
      case START -> new Start(shortText(wire), shortText(wire), wire.buffer());
      case CAUSED_START -> new Start(shortText(wire), shortText(wire), wire.buffer(), Cause.read(wire));
      case CANCEL -> new Cancel(shortText(wire));
      case STORE_OUTCOME -> new StoreOutcome(shortText(wire), wire.int64(), wire.buffer());
      case NOTE_FAILURE ->
          new NoteFailure(shortText(wire), wire.int64(), wire.bool(), wire.int32(), wire.text(), wire.int64());
      default -> throw new WireFormatException("no change of a task has the kind " + kind);
    };
  }

  private static String shortText(WireReader wire) {
    String text = wire.text();
    if (text.isEmpty() || text.length() > 64) {
      throw new WireFormatException("a task's key or name of " + text.length() + " characters");
    }
    return text;
  }

  /**
   * Starts a task in place of the one with the same key. It is due at once. Written by a turn.
   *
   * @param cause null below feature level 12
   */
  record Start(String key, String name, Buffer input, Cause cause) implements TaskChange {
    /** Makes a start without a cause. */
    public Start(String key, String name, Buffer input) {
      this(key, name, input, null);
    }

    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(cause == null ? START : CAUSED_START).text(key).text(name).bytes(input);
      if (cause != null) {
        cause.write(wire);
      }
    }
  }

  /** Removes a task; absent is no error. The only change of a task that callers write. */
  record Cancel(String key) implements TaskChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(CANCEL).text(key);
    }
  }

  /**
   * Stores an outcome in place of the input, and has its turn due at once. Does nothing when the task has an outcome,
   * or is gone. Written by the leader.
   *
   * @param started the number of the task's start
   */
  record StoreOutcome(String key, long started, Buffer outcome) implements TaskChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(STORE_OUTCOME).text(key).int64(started).bytes(outcome);
    }
  }

  /**
   * Stores a failure, and pauses the task. Does nothing when the task has as many failures, is in the other phase, or
   * is gone; so it may be applied twice. Written by the leader.
   *
   * @param started the number of the task's start
   * @param ended whether the turn of the outcome has failed, and not an attempt
   * @param failures how many there are with this one
   * @param pauseMs by the time of timers
   */
  record NoteFailure(String key, long started, boolean ended, int failures, String text, long pauseMs)
      implements TaskChange {
    @Override
    public void writeTo(WireWriter wire) {
      wire.int8(NOTE_FAILURE).text(key).int64(started).bool(ended).int32(failures).text(text).int64(pauseMs);
    }
  }
}
