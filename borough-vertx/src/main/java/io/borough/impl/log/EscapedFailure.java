package io.borough.impl.log;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A copy of a failure for a log: it has the same stack trace, causes and suppressed exceptions, with escaped messages.
 *
 * <p>Its message begins with the name of the original's class, because some loggers print the copy's class.
 */
public final class EscapedFailure extends Throwable {
  private static final long serialVersionUID = 1L;

  private EscapedFailure(Throwable original) {
    super(Escapes.logged(original.toString()));
    setStackTrace(original.getStackTrace());
  }

  /** Returns the failure itself, which may be null, when no message needs an escape or a cut; otherwise a copy. */
  public static Throwable of(Throwable failure) {
    return copyIfChanged(failure, Escapes::logged);
  }

  /** Returns a copy only when a message needs a cut: for a tracer, which needs no escapes. */
  public static Throwable ifTooLong(Throwable failure) {
    return failure == null ? null : copyIfChanged(failure, Escapes::cut);
  }

  private static Throwable copyIfChanged(Throwable failure, UnaryOperator<String> change) {
    Predicate<String> plain = text -> Objects.equals(text, change.apply(text));
    return isPlain(failure, plain, Collections.newSetFromMap(new IdentityHashMap<>())) ? failure
        : copy(failure, new IdentityHashMap<>());
  }

  private static boolean isPlain(Throwable failure, Predicate<String> plain, Set<Throwable> seen) {
    if (failure == null || !seen.add(failure)) { // causes may form a cycle
      return true;
    }
    for (Throwable suppressed : failure.getSuppressed()) {
      if (!isPlain(suppressed, plain, seen)) {
        return false;
      }
    }
    return plain.test(failure.toString()) && plain.test(failure.getMessage())
        && isPlain(failure.getCause(), plain, seen);
  }

  private static Throwable copy(Throwable failure, Map<Throwable, Throwable> copies) {
    Throwable copy = copies.get(failure);
    if (copy == null) {
      copy = new EscapedFailure(failure);
      copies.put(failure, copy);
      Throwable cause = failure.getCause();
      if (cause != null && cause != failure) {
        copy.initCause(copy(cause, copies));
      }
      for (Throwable suppressed : failure.getSuppressed()) {
        copy.addSuppressed(copy(suppressed, copies));
      }
    }
    return copy;
  }

  @Override
  public String toString() {
    return getMessage();
  }
}
