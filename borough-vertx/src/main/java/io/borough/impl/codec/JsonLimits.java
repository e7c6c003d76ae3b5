package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;

/** The JSON parser's limits: widens them, and tells a text that exceeds one from one that is not JSON. Thread: any. */
public final class JsonLimits {
  private static final int MAX_CAUSES = 8;
  private static final int REPLY_LEVELS = 32; // a page adds four, and the application's own records some more

  private JsonLimits() {}

  /** Lets a factory read and write the deepest value that a release has stored, within a page or a reply. */
  public static JsonFactory withRoomForReplies(JsonFactory factory) {
    StreamReadConstraints reads = factory.streamReadConstraints();
    StreamWriteConstraints writes = factory.streamWriteConstraints();
    return factory
        .setStreamReadConstraints(reads.rebuild().maxNestingDepth(reads.getMaxNestingDepth() + REPLY_LEVELS).build())
        .setStreamWriteConstraints(
            writes.rebuild().maxNestingDepth(writes.getMaxNestingDepth() + REPLY_LEVELS).build());
  }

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
