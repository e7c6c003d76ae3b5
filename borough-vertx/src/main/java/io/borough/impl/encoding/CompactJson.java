package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.borough.impl.codec.ExactNumbers;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Copies JSON without its white space and comments, and with every digit of its numbers. */
final class CompactJson {
  private static final JsonFactory FACTORY = new JsonFactory();

  /** The beginning of a value, which is all of a simple value. */
  private record Start(JsonToken token, String text) {}

  private CompactJson() {}

  /** Returns all values that a parser has. The parser bounds their depth. */
  static Buffer copy(JsonParser from) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (JsonGenerator to = FACTORY.createGenerator(text)) {
      while (from.nextToken() != null) {
        copyValue(from, to);
      }
    }
    return Buffer.buffer(text.toByteArray());
  }

  private static void copyValue(JsonParser from, JsonGenerator to) throws IOException {
    switch (from.currentToken()) {
      case START_OBJECT -> copyObject(from, to);
      case START_ARRAY -> {
        to.writeStartArray();
        while (from.nextToken() != JsonToken.END_ARRAY) {
          copyValue(from, to);
        }
        to.writeEndArray();
      }
      case VALUE_NUMBER_INT -> to.writeNumber(from.getText());
      case VALUE_NUMBER_FLOAT -> {
        to.writeNumber(from.getText());
        ExactNumbers.inexact(from); // refuses an exponent that no type can hold
      }
      default -> to.copyCurrentEvent(from);
    }
  }

  /** A name may be repeated with the same simple value: Jackson writes a type's name so beside a field of that name. */
  private static void copyObject(JsonParser from, JsonGenerator to) throws IOException {
    Map<String, Start> fields = new HashMap<>();
    to.writeStartObject();
    for (String name = from.nextFieldName(); name != null; name = from.nextFieldName()) {
      Start value = new Start(from.nextToken(), from.getText());
      Start former = fields.put(name, value);
      if (former == null) {
        to.writeFieldName(name);
        copyValue(from, to);
      } else if (!former.equals(value) || value.token().isStructStart()) {
        throw new JsonParseException(from, "the field \"" + name + "\" has two values");
      }
    }
    to.writeEndObject();
  }
}
