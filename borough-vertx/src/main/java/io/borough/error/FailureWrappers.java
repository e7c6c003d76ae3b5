package io.borough.error;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Knows the exceptions that only carry another one. See {@link BoroughException#unwrap}. Thread: any. */
final class FailureWrappers {
  private static final int MAX_DEPTH = 32; // causes may form a cycle
  private static final Set<String> OPTIONAL_CLASSES = Set.of("java.util.concurrent.StructuredTaskScope$FailedException",
      "com.google.common.util.concurrent.UncheckedExecutionException",
      "io.borough.impl.payload.UnreadableBody"); // by its name, because its package imports this one

  private FailureWrappers() {}

  static Throwable unwrap(Throwable failure) {
    Throwable inner = failure;
    for (int depth = 0; depth < MAX_DEPTH && inner != null && isWrapper(inner); depth++) {
      inner = inner.getCause();
    }
    return inner instanceof BoroughException || inner instanceof RetryLater ? inner : failure;
  }

  private static boolean isWrapper(Throwable failure) {
    if (failure.getClass() == RuntimeException.class || failure.getClass() == IllegalStateException.class) {
      return failure.getCause() instanceof ExecutionException cause && cause.toString().equals(failure.getMessage());
    }
    return failure instanceof CompletionException || failure instanceof ExecutionException
        || failure instanceof InvocationTargetException || failure instanceof UndeclaredThrowableException
        || OPTIONAL_CLASSES.contains(failure.getClass().getName());
  }
}
