package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.borough.impl.codec.ExactNumbers;
import io.borough.impl.codec.JsonLimits;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.jackson.DatabindCodec;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;

/**
 * The text of a JSON value whose syntax was checked. A body travels in this form until its reader names a type, because
 * a tree of doubles would round its numbers. For nodes, not for applications. Needs no jackson-databind.
 *
 * <p>Thread: any.
 */
public final class JsonText {
  private static final JsonFactory DEEP_PARSERS = deepParsers();

  private final Buffer bytes;
  private final JsonToken first;
  private final int size;
  private final SentArguments arguments; // null unless this process has made the text as the body of a call

  private JsonText(Buffer bytes, JsonToken first, int size, SentArguments arguments) {
    this.arguments = arguments;
    this.bytes = bytes;
    this.first = first;
    this.size = size;
  }

  /**
   * Checks JSON that a node has written.
   *
   * @param bytes kept, not copied
   * @return the text
   * @throws IllegalArgumentException when the bytes are not one JSON value, or exceed a limit of Jackson's parser
   */
  public static JsonText of(Buffer bytes) {
    try {
      return read(bytes, parser -> check(bytes, parser));
    } catch (DecodeException e) {
      throw refused(e);
    }
  }

  private static JsonText check(Buffer bytes, JsonParser parser) {
    try (parser) {
      JsonToken first = parser.nextToken();
      if (first == null) {
        throw new IllegalArgumentException("there is no JSON value");
      }
      int size = 0;
      if (first.isStructStart()) {
        for (JsonToken next = parser.nextToken(); !next.isStructEnd(); next = parser.nextToken()) {
          size += next == JsonToken.FIELD_NAME ? 0 : 1;
          parser.skipChildren();
        }
      }
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("there is more text after the JSON value");
      }
      return new JsonText(bytes, first, size, null);
    } catch (IOException | DecodeException e) {
      throw refused(e);
    }
  }

  /**
   * Checks JSON that a client has written, and removes its white space, so that equal requests have equal bytes.
   *
   * @param bytes any bytes
   * @return the text, whose numbers have the digits that were sent
   * @throws IllegalArgumentException as {@link #of} does, and when an object has two different values for one name
   */
  public static JsonText compact(Buffer bytes) {
    try (JsonParser parser = JacksonCodec.createParser(bytes)) {
      return of(CompactJson.copy(parser));
    } catch (IOException | DecodeException e) {
      throw refused(e);
    }
  }

  /** Reads with the parser of Vert.x, and once more with room for a reply's levels if the text is too deep for it. */
  private static <T> T read(Buffer bytes, Function<JsonParser, T> reader) {
    try {
      return reader.apply(JacksonCodec.createParser(bytes));
    } catch (IllegalArgumentException | DecodeException e) {
      if (!JsonDepth.isCauseOf(e)) {
        throw e;
      }
    }
    try {
      return reader.apply(DEEP_PARSERS.createParser(bytes.getBytes()));
    } catch (IOException e) {
      throw new DecodeException(e.getMessage(), e);
    }
  }

  private static JsonFactory deepParsers() {
    try (JsonParser model = JacksonCodec.createParser("")) {
      return JsonLimits.withRoomForReplies(JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
          .streamReadConstraints(model.streamReadConstraints()).build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static IllegalArgumentException refused(Exception cause) {
    return new IllegalArgumentException(
        cause instanceof JsonProcessingException json ? json.getOriginalMessage() : cause.getMessage(), cause);
  }

  JsonText madeOf(SentArguments source) {
    return new JsonText(bytes, first, size, source);
  }

  /** {@return whether this is the body of a call, with a map that has kept its own order} */
  public boolean hasOrderedMap() {
    return arguments != null && arguments.hasOrderedMap();
  }

  /** {@return the body that release 14 makes of the same arguments, in which maps are sorted; or else this text} */
  JsonText ofRelease14() {
    JsonText former = arguments == null ? null : arguments.ofRelease14(bytes);
    return former == null ? this : former;
  }

  /** {@return the text itself, which must not be changed} */
  public Buffer bytes() {
    return bytes;
  }

  /** {@return whether the value is an object} */
  public boolean isObject() {
    return first == JsonToken.START_OBJECT;
  }

  /** {@return whether the value is an array} */
  public boolean isArray() {
    return first == JsonToken.START_ARRAY;
  }

  /** {@return the number of an array's elements or of an object's fields; 0 for any other value} */
  public int size() {
    return size;
  }

  /**
   * Decodes the value. A number with a fraction is a {@link Double}, or a {@link java.math.BigDecimal} where a double
   * would be another number.
   *
   * @return a new JsonObject or JsonArray, a simple value or null
   */
  public Object tree() {
    return tree(bytes);
  }

  /**
   * Decodes any bytes as {@link #tree()} does.
   *
   * @throws DecodeException when they are not JSON
   */
  static Object tree(Buffer bytes) {
    return read(bytes, parser -> Json.CODEC instanceof DatabindCodec
        ? DatabindCodec.fromParser(new ExactNumbers(parser), Object.class) // as it is configured
        : JacksonCodec.fromParser(new ExactNumbers(parser), Object.class));
  }
}
