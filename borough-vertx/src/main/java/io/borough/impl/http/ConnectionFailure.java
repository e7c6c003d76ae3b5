package io.borough.impl.http;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;

/** Tells a server that has run out of memory from a client's fault, among the failures of a connection. */
public final class ConnectionFailure {
  private static final int MAX_CAUSES = 8; // causes may form a circle

  private ConnectionFailure() {}

  /** Returns {@code OVERLOADED} if a connection has failed for lack of heap or of direct memory, and otherwise null. */
  public static BoroughException ofMemory(Throwable failure) {
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError) {
        return ErrorCode.OVERLOADED.failure("the server has no memory left: " + Failures.messageOf(cause), failure);
      }
    }
    return null;
  }
}
