package io.borough.impl.text;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A copy of a failure for a log: it has the same stack trace, causes and suppressed exceptions, with escaped messages.
 *
 * <p>Its message begins with the name of the original's class, because some loggers print the copy's class.
 */
public final class EscapedFailure extends Throwable {
  private static final long serialVersionUID = 1L;

  private EscapedFailure(Throwable original) {
    super(Escapes.line(original.toString()));
    setStackTrace(original.getStackTrace());
  }

  /** Returns the failure itself, which may be null, when none of its messages needs an escape; otherwise a copy. */
  public static Throwable of(Throwable failure) {
    return isPlain(failure, Collections.newSetFromMap(new IdentityHashMap<>())) ? failure
        : copy(failure, new IdentityHashMap<>());
  }

  private static boolean isPlain(Throwable failure, Set<Throwable> seen) {
    if (failure == null || !seen.add(failure)) { // causes may form a cycle
      return true;
    }
    for (Throwable suppressed : failure.getSuppressed()) {
      if (!isPlain(suppressed, seen)) {
        return false;
      }
    }
    return isPlain(failure.toString()) && isPlain(failure.getMessage()) && isPlain(failure.getCause(), seen);
  }

  private static boolean isPlain(String text) {
    return Objects.equals(text, Escapes.line(text));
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
