package io.borough.impl.codec;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;

/** Tells a text that is too deep or too long for the JSON parser from one that is not JSON. Thread: any. */
public final class JsonLimits {
  private static final int MAX_CAUSES = 8;

  private JsonLimits() {}

  /**
   * Returns what is wrong with a text that the parser has refused, to follow the subject of a sentence.
   *
   * @param otherwise the result unless the failure or a cause of it is a limit. It may be null
   */
  public static String problem(Throwable failure, String otherwise) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++, cause = cause.getCause()) {
      if (cause instanceof StreamConstraintsException limit) { // its message has only sizes, and Jackson's method
        return "exceeds a limit of the JSON parser: " + limit.getOriginalMessage().replaceFirst(", from `[^`]*`", "");
      }
    }
    return otherwise;
  }
}
