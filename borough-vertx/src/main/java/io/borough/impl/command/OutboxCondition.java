package io.borough.impl.command;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;

/**
 * A condition that concerns messages between partitions. It travels as a {@link Condition} whose revision tells its
 * kind, and whose key has its fields in their order.
 */
public sealed interface OutboxCondition {
  /** The revision that stands for {@link MarkIs}. */
  long MARK_IS = -4;

  /** The revision that stands for {@link HoldsAtMost}. */
  long HOLDS_AT_MOST = -5;

  /** The revision that stands for {@link HasDeadLetter}. */
  long HAS_DEAD_LETTER = -6;

  /** Returns the form in which a command has this condition. */
  Condition toCondition();

  /** Returns whether a command's condition is one of this type. */
  static boolean isOne(Condition condition) {
    return condition.revision() <= MARK_IS && condition.revision() >= HAS_DEAD_LETTER;
  }

  /** Reads a condition of which {@link #isOne} holds. */
  static OutboxCondition of(Condition condition) {
    WireReader wire = new WireReader(condition.key());
    OutboxCondition read = condition.revision() == MARK_IS ? new MarkIs(wire.text(), wire.int64())
        : condition.revision() == HOLDS_AT_MOST ? new HoldsAtMost(wire.int64()) : new HasDeadLetter(wire.int64());
    wire.end();
    return read;
  }

  /**
   * The last message of a sender that the partition has taken must be this one. So no message takes effect twice, and
   * a turn can depend on the turn of a message that is still on its way to the log.
   *
   * <p>A sweep may remove a mark that a turn has read. So a command's first condition on the mark that it sets also
   * holds when that mark and this number both lie below the {@code MessageFloor}. Any other condition is a link, and
   * holds only for the stored number.
   *
   * @param number 0 when the partition must have taken none
   */
  record MarkIs(String sender, long number) implements OutboxCondition {
    @Override
    public Condition toCondition() {
      return new Condition(new WireWriter().text(sender).int64(number).toBuffer(), MARK_IS);
    }
  }

  /**
   * The partition's outbox must not have more messages than this, with the delayed ones and the dead letters.
   * Otherwise the command's result is {@code CommandResult.Status.OUTBOX_FULL}.
   */
  record HoldsAtMost(long messages) implements OutboxCondition {
    @Override
    public Condition toCondition() {
      return new Condition(new WireWriter().int64(messages).toBuffer(), HOLDS_AT_MOST);
    }
  }

  /** The partition must have a dead letter with this number. */
  record HasDeadLetter(long number) implements OutboxCondition {
    @Override
    public Condition toCondition() {
      return new Condition(new WireWriter().int64(number).toBuffer(), HAS_DEAD_LETTER);
    }
  }
}
