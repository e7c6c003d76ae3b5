package io.borough.impl.file;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import io.borough.impl.codec.JsonLimits;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Objects;

/**
 * Parses JSON that people write: it may have comments and trailing commas, and must not give one key two values, of
 * which other parsers silently keep the last.
 */
public final class SettingsJson {
  /** The end of the message about a key with two values. */
  public static final String GIVEN_TWICE = ": is given twice, with different values";

  private static final JsonFactory PARSERS = JsonFactory.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS,
      JsonReadFeature.ALLOW_YAML_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA).build();

  private SettingsJson() {}

  /**
   * Returns the object of a file, whose encoding Jackson recognizes. The message of a failure has no value of the text,
   * which may be a secret.
   *
   * @throws DecodeException when the text is not one JSON object; the message says where and why
   * @throws IllegalArgumentException when a key has two values, whose path begins the message; at a limit of the
   *     parser; or when the bytes are no text
   */
  public static JsonObject parse(byte[] text) {
    try (JsonParser parser = PARSERS.createParser(text)) {
      if (parser.nextToken() == null) {
        throw new DecodeException("it is empty");
      } else if (parser.currentToken() != JsonToken.START_OBJECT) {
        throw new JsonParseException(parser, "it does not begin with {");
      }
      JsonObject object = object(parser, "");
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "more follows after the closing }");
      }
      return object;
    } catch (StreamConstraintsException e) {
      throw new IllegalArgumentException("it " + JsonLimits.problem(e, null));
    } catch (JsonProcessingException e) { // not kept as the cause, because its message quotes the text
      JsonLocation at = e.getLocation();
      if (at != null && e.getOriginalMessage().startsWith("Invalid UTF-8")) {
        throw new IllegalArgumentException("line " + at.getLineNr() + " is not UTF-8: save the file in UTF-8");
      }
      throw new DecodeException((at == null ? "" : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": ")
          + e.getOriginalMessage().replaceFirst("(?s)Unrecognized token .*", "a text needs double quotes")
              .replaceFirst("(?s)(\\s*\\([^(]*\\[Source:|: enable `).*", "")); // Jackson's hints for programmers
    } catch (IOException e) { // bytes in memory fail only by their encoding
      throw new IllegalArgumentException("it is no text: save the file in UTF-8");
    }
  }

  private static JsonObject object(JsonParser parser, String path) throws IOException {
    JsonObject object = new JsonObject();
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      String key = parser.currentName();
      parser.nextToken();
      Object value = value(parser, path + key + ".");
      if (object.containsKey(key) && !Objects.equals(object.getValue(key), value)) {
        throw new IllegalArgumentException(path + key + GIVEN_TWICE);
      }
      object.put(key, value);
    }
    return object;
  }

  private static Object value(JsonParser parser, String path) throws IOException {
    return switch (parser.currentToken()) {
      case START_OBJECT -> object(parser, path);
      case START_ARRAY -> array(parser, path);
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getNumberValue();
      case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
      case VALUE_NULL -> null;
      default -> parser.getText();
    };
  }

  private static JsonArray array(JsonParser parser, String path) throws IOException {
    JsonArray array = new JsonArray();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      array.add(value(parser, path));
    }
    return array;
  }
}
