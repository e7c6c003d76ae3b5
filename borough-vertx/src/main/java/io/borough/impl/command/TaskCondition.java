package io.borough.impl.command;

import io.borough.impl.command.Command.Condition;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.List;

/**
 * A condition that concerns durable tasks. It travels as a {@link Condition} whose revision tells its kind, and whose
 * key has its fields in their order.
 */
public sealed interface TaskCondition {
  /** The revision that stands for {@link IsStarted}. */
  long IS_STARTED = -7;
  /** The revision that stands for {@link Fit}. */
  long FIT = -8;

  /** Returns the form in which a command has this condition. */
  Condition toCondition();

  /** Returns whether a command's condition is one of this type. */
  static boolean isOne(Condition condition) {
    return condition.revision() == IS_STARTED || condition.revision() == FIT;
  }

  /** Reads a condition of which {@link #isOne} holds. */
  static TaskCondition of(Condition condition) {
    WireReader wire = new WireReader(condition.key());
    TaskCondition read = condition.revision() == IS_STARTED ? new IsStarted(wire.text(), wire.int64())
        : new Fit(wire.int32(), wire.list(WireReader.MAX_ITEMS, WireReader::text));
    wire.end();
    return read;
  }

  /** The partition's task with this key must be the one whose start has this number. So no result counts twice. */
  record IsStarted(String key, long started) implements TaskCondition {
    @Override
    public Condition toCondition() {
      return new Condition(new WireWriter().text(key).int64(started).toBuffer(), IS_STARTED);
    }
  }

  /**
   * The partition must not have more than so many tasks beside those that the command replaces or cancels. Otherwise
   * the command's result is {@code CommandResult.Status.TASKS_FULL}.
   *
   * @param changed the distinct keys of the tasks that the command starts or cancels
   */
  record Fit(int others, List<String> changed) implements TaskCondition {
    @Override
    public Condition toCondition() {
      WireWriter wire = new WireWriter().int32(others);
      wire.list(changed, WireWriter::text);
      return new Condition(wire.toBuffer(), FIT);
    }
  }
}
