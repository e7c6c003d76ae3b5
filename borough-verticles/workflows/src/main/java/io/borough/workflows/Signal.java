package io.borough.workflows;

import io.borough.TableDeclaration;
import io.borough.codec.Codec;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.impl.Inbox;
import io.borough.workflows.impl.StepRow;
import java.util.regex.Pattern;

/**
 * A kind of value that reaches a run from outside. The actor {@link WorkflowActor#deliver delivers} it, and the method
 * {@link Flow#signal(Signal) awaits} it. The values are the rows of the declared table {@code signal.NAME}, so the
 * schema check and migrations apply to them. Immutable.
 *
 * @param <T> the value
 */
public final class Signal<T> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1," + StepRow.MAX_NAME_BYTES + "}");

  final TableDeclaration<String, T> table;
  final Codec<T> codec;
  private final String name;

  private Signal(String name, Class<T> type) {
    this.name = name;
    this.table = TableDeclaration.of(Inbox.TABLES + name, Codec.string(), type);
    this.codec = DescribedCall.asDeclared(Codec.of(type));
  }

  /**
   * Makes a signal.
   *
   * @param name 1 to 48 ASCII letters, digits, '_', '.' or '-'
   * @param type a class that Jackson can write and read
   * @param <T> the value
   * @return the signal, for a constant
   * @throws IllegalArgumentException for another name
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for another class
   */
  public static <T> Signal<T> of(String name, Class<T> type) {
    if (name == null || !NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("the name of a signal has 1 to " + StepRow.MAX_NAME_BYTES
          + " ASCII letters, digits, '_', '.' or '-', and is not " + name);
    }
    return new Signal<>(name, type);
  }

  /** {@return the signal's name} */
  public String name() {
    return name;
  }
}
