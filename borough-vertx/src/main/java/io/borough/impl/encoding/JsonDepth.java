package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The limit on how deeply a value's objects and arrays nest. It holds where a value comes in or is stored. It does not
 * hold for what is read or replied, since a page or a feed adds levels, and releases have stored deeper values. Pure.
 */
public final class JsonDepth {
  /** 200 levels: more than data has, and few enough for the stack of any code that visits a value recursively. */
  public static final int MAX_LEVELS = 200;

  private static final int MAX_CAUSES = 8;

  /** The refusal of a value whose levels have exhausted the stack. */
  static final class StackExhausted extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    StackExhausted() {
      super("has no JSON form: it is nested too deeply, or contains itself");
    }
  }

  private JsonDepth() {}

  /**
   * Checks a JSON text.
   *
   * @param subject names the text in the refusal
   * @param wrappers how many of the outer levels are no part of a value, as the array of a call's arguments is
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when a value in it is too deep
   */
  public static void require(String subject, Buffer json, int wrappers) {
    if (exceeds(json, MAX_LEVELS + wrappers)) {
      throw refusal(subject);
    }
  }

  /** Returns whether a codec of Borough has written JSON that is too deep. */
  public static boolean isExceeded(Codec<?> codec, Buffer encoded) {
    return Codecs.isJson(codec) && exceeds(encoded, MAX_LEVELS);
  }

  /** Returns whether an encoding has failed because its value is too deep even to be written. */
  public static boolean isCauseOf(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
        .anyMatch(cause -> cause instanceof StackExhausted
            || (cause instanceof StreamConstraintsException || cause instanceof EncodeException) // which has no cause
                && String.valueOf(cause.getMessage()).contains("nesting depth"));
  }

  /** Returns the refusal of a value that is too deep. */
  public static BoroughException refusal(String subject) {
    return ErrorCode.INVALID_ARGUMENT.failure(
        subject + " has more than " + MAX_LEVELS + " levels of objects and arrays: flatten it");
  }

  private static boolean exceeds(Buffer json, int levels) {
    if (json.length() <= 2 * levels) {
      return false;
    }
    boolean quoted = false;
    int depth = 0;
    for (int i = 0, length = json.length(); i < length && depth <= levels; i++) {
      switch (json.getByte(i)) {
        case '\\' -> i++;
        case '"' -> quoted = !quoted;
        case '{', '[' -> depth += quoted ? 0 : 1;
        case '}', ']' -> depth -= quoted ? 0 : 1;
        case '/', 0 -> {
          if (!quoted) { // a comment, or UTF-16
            return exceedsAsParsed(json, levels);
          }
        }
        default -> { }
      }
    }
    return depth > levels;
  }

  private static boolean exceedsAsParsed(Buffer json, int levels) {
    try (JsonParser parser = JacksonCodec.createParser(json)) {
      int depth = 0;
      for (JsonToken token = parser.nextToken(); token != null && depth <= levels; token = parser.nextToken()) {
        depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
      }
      return depth > levels;
    } catch (IOException e) { // any other fault is its reader's to report
      return isCauseOf(e);
    }
  }
}
