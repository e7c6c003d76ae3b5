package io.borough.impl.client.export;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.borough.impl.codec.JsonLimits;
import io.borough.impl.message.HandlerMessages.PayloadHeader;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The fields of one line. Each is taken once, so that {@link #end} can refuse those that nobody has taken. A field that
 * is null counts as absent. Every method throws {@link IllegalArgumentException} for a missing or malformed field.
 */
final class LineFields {
  private static final JsonFactory JSON = JsonFactory.builder()
      .streamReadConstraints(StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build()) // as the line
      .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // a shared table would keep the names of broken lines
      .build();
  private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().parseCaseInsensitive()
      .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME).parseLenient().appendOffset("+HH", "Z") // also +0100 and +01:00
      .toFormatter(Locale.ROOT).withResolverStyle(ResolverStyle.STRICT);
  private static final Instant LAST_TIME = Instant.parse("9999-12-31T23:59:59.999Z");
  private static final int MAX_FIELDS = 32;
  private static final int MAX_PAIRS = 64 * 1_024;
  private static final int MAX_SHOWN = 60;

  private final Map<String, Field> fields = new LinkedHashMap<>();

  /**
   * A field's value.
   *
   * @param pairs of an array that holds only pairs of strings; otherwise null
   */
  private record Field(JsonToken token, String text, List<PayloadHeader> pairs) {}

  /** Parses a line that must be one JSON object. */
  LineFields(String line) {
    try (JsonParser parser = JSON.createParser(line)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new IllegalArgumentException("it is no JSON object");
      }
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        if (fields.put(name, field(parser)) != null || fields.size() > MAX_FIELDS) {
          throw new IllegalArgumentException("the field " + shown(name) + " is one too many");
        }
      }
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("there is more text after its JSON object");
      }
    } catch (JsonEOFException e) {
      throw new IllegalArgumentException("it ends within its JSON object, which must be on one line", e);
    } catch (IOException e) {
      String place = e instanceof JsonProcessingException json && json.getLocation() != null
          ? " at column " + json.getLocation().getColumnNr() : "";
      throw new IllegalArgumentException("it " + JsonLimits.problem(e, "is no JSON" + place), e);
    }
    fields.values().removeIf(field -> field.token() == JsonToken.VALUE_NULL);
  }

  private static Field field(JsonParser parser) throws IOException {
    JsonToken token = parser.nextToken();
    if (token == JsonToken.START_ARRAY) {
      return new Field(token, null, pairs(parser));
    }
    parser.skipChildren();
    return new Field(token, parser.getText(), null);
  }

  /** Reads an array to its end, and returns its pairs, or null when it has anything else. */
  private static List<PayloadHeader> pairs(JsonParser parser) throws IOException {
    JsonStreamContext outside = parser.getParsingContext().getParent();
    List<PayloadHeader> pairs = new ArrayList<>();
    while (parser.nextToken() == JsonToken.START_ARRAY) {
      if (pairs.size() == MAX_PAIRS) {
        throw new IllegalArgumentException("it has an array of more than " + MAX_PAIRS + " pairs");
      }
      String name = parser.nextTextValue();
      String value = name == null ? null : parser.nextTextValue();
      if (value == null || parser.nextToken() != JsonToken.END_ARRAY) {
        break;
      }
      pairs.add(new PayloadHeader(name, value));
    }
    boolean complete = parser.getParsingContext() == outside;
    while (parser.getParsingContext() != outside) {
      parser.nextToken();
    }
    return complete ? pairs : null;
  }

  boolean has(String name) {
    return fields.containsKey(name);
  }

  private Field take(String name, JsonToken token, String expected) {
    Field field = fields.remove(name);
    if (field == null || field.token() != token) {
      throw new IllegalArgumentException(shown(name) + (field == null ? " is missing" : " is not " + expected));
    }
    return field;
  }

  String text(String name) {
    return encodable(name, take(name, JsonToken.VALUE_STRING, "a string").text());
  }

  /** Returns a whole number of 0 or more. */
  long number(String name) {
    String digits = take(name, JsonToken.VALUE_NUMBER_INT, "a whole number").text();
    if (digits.startsWith("-") || digits.length() > 18) {
      throw new IllegalArgumentException(shown(name) + " is out of range: " + shown(digits));
    }
    return Long.parseLong(digits);
  }

  /** Returns the bytes of a field that is text, or of the one with the same name and the suffix Base64. */
  Buffer bytes(String name) {
    String encoded = name + "Base64";
    if (!has(encoded)) {
      return Buffer.buffer(text(name));
    } else if (has(name)) {
      throw new IllegalArgumentException("it has both " + shown(name) + " and " + shown(encoded));
    }
    String base64 = take(encoded, JsonToken.VALUE_STRING, "a string").text();
    try {
      return Buffer.buffer(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(shown(encoded) + " is not Base64: " + e.getMessage(), e);
    }
  }

  /** Returns a point in time in milliseconds since 1970, rounded up so that nothing happens early; 1 or more. */
  long time(String name) {
    String text = text(name);
    Instant time;
    try {
      time = OffsetDateTime.parse(text.replace(' ', 'T'), TIME).toInstant();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          shown(name) + " is no time with a zone, such as 2030-01-31T12:00:00Z: " + shown(text), e);
    }
    if (time.isBefore(Instant.EPOCH) || time.isAfter(LAST_TIME)) {
      throw new IllegalArgumentException(shown(name) + " is not within the years 1970 to 9999: " + shown(text));
    }
    return Math.max(1, time.plusNanos(999_999).toEpochMilli());
  }

  /** Returns an array of pairs, each of a name and a value. */
  List<PayloadHeader> pairs(String name) {
    List<PayloadHeader> pairs = take(name, JsonToken.START_ARRAY, "an array").pairs();
    if (pairs == null) {
      throw new IllegalArgumentException(shown(name) + " is not an array of pairs of strings");
    }
    for (PayloadHeader pair : pairs) {
      encodable(name, pair.name());
      encodable(name, pair.value());
    }
    return pairs;
  }

  /** Refuses the fields that were not taken. */
  void end() {
    if (!fields.isEmpty()) {
      throw new IllegalArgumentException("the field " + shown(fields.keySet().iterator().next()) + " is unknown here");
    }
  }

  private static String encodable(String name, String text) {
    if (text.codePoints().anyMatch(point -> Character.getType(point) == Character.SURROGATE)) {
      throw new IllegalArgumentException(shown(name) + " has a lone surrogate, which has no UTF-8 form");
    }
    return text;
  }

  /** Returns the beginning of a text in quotes, for a message. */
  static String shown(String text) {
    return "\"" + (text.length() > MAX_SHOWN ? text.substring(0, MAX_SHOWN) + "..." : text) + "\"";
  }
}
