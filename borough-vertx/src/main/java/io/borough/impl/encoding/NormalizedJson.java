package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.borough.impl.codec.Java17Digits;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Writes the form of {@code DescribedCall.normalizedArguments}. Digests of that form are stored, so it must
 * never change. JSON tells neither a set from a list nor a map from a record, so a first pass marks sets and maps.
 *
 * <p>Thread: any.
 */
final class NormalizedJson {
  private static final String MARKER = "\0unordered";
  private static final String QUOTED_MARKER = quoted(MARKER);
  private static final Set<String> DEFAULTS = Set.of("null", "0", "false", "\"\"", "[]"); // {} may wrap a type
  private static final int MAX_PLAIN_SCALE = 40;
  private static final JsonFactory PARSERS = new JsonFactory();

  private NormalizedJson() {}

  static <T> String write(ObjectWriter writer, T value) throws IOException {
    StringWriter marked = new StringWriter();
    JsonGenerator plain = writer.createGenerator(marked);
    try (JsonGenerator json = new Marking(Java17Digits.areWanted() ? new AsJava17(plain) : plain)) {
      writer.writeValue(json, value);
    }
    try (JsonParser parser = PARSERS.createParser(marked.toString())) {
      parser.nextToken();
      return read(parser);
    }
  }

  private static String read(JsonParser parser) throws IOException {
    return switch (parser.currentToken()) {
      case START_ARRAY -> readArray(parser);
      case START_OBJECT -> readObject(parser);
      case VALUE_STRING -> quoted(parser.getText());
      case VALUE_NUMBER_FLOAT -> {
        BigDecimal number = parser.getDecimalValue().stripTrailingZeros();
        yield Math.abs(number.scale()) <= MAX_PLAIN_SCALE ? number.toPlainString() : number.toString();
      }
      default -> parser.getText();
    };
  }

  private static String readArray(JsonParser parser) throws IOException {
    List<String> elements = new ArrayList<>();
    while (!parser.nextToken().isStructEnd()) {
      elements.add(read(parser));
    }
    if (elements.remove(QUOTED_MARKER)) {
      Collections.sort(elements);
    }
    return "[" + String.join(",", elements) + "]";
  }

  private static String readObject(JsonParser parser) throws IOException {
    List<String> fields = new ArrayList<>();
    boolean isMap = false;
    while (!parser.nextValue().isStructEnd()) {
      String name = parser.currentName();
      String value = read(parser);
      if (name.equals(MARKER)) {
        isMap = true;
      } else if (isMap || !DEFAULTS.contains(value)) {
        fields.add(quoted(name) + ":" + value);
      }
    }
    Collections.sort(fields);
    return "{" + String.join(",", fields) + "}";
  }

  static String quoted(String text) {
    StringBuilder json = new StringBuilder(text.length() + 2).append('"');
    JsonStringEncoder.getInstance().quoteAsString(text, json);
    return json.append('"').toString();
  }

  /** Writes floating-point numbers with the digits of Java 17. */
  private static final class AsJava17 extends JsonGeneratorDelegate {
    AsJava17(JsonGenerator json) {
      super(json, false);
    }

    @Override
    public void writeNumber(float number) throws IOException {
      if (number != 0 && Float.isFinite(number)) {
        writeFraction(Java17Digits.of(number));
      } else {
        super.writeNumber(number);
      }
    }

    @Override
    public void writeNumber(double number) throws IOException {
      if (number != 0 && Double.isFinite(number)) {
        writeFraction(Java17Digits.of(number));
      } else {
        super.writeNumber(number);
      }
    }

    @Override
    public void writeArray(double[] numbers, int offset, int length) throws IOException {
      writeStartArray();
      for (int i = offset; i < offset + length; i++) {
        writeNumber(numbers[i]);
      }
      writeEndArray();
    }

    private void writeFraction(BigDecimal number) throws IOException {
      writeNumber(number.unscaledValue() + "E" + -number.scale());
    }
  }

  /** Begins each map, and each collection without an order, with the marker. */
  private static final class Marking extends JsonGeneratorDelegate {
    Marking(JsonGenerator json) {
      super(json, false); // so the content of a JsonObject passes here too
    }

    @Override
    public void writeStartArray(Object value, int size) throws IOException {
      writeStartArray(value);
    }

    @Override
    public void writeStartArray(Object value) throws IOException {
      super.writeStartArray(value);
      if (value instanceof Collection<?> && !(value instanceof List<?> || value instanceof Queue<?>)) {
        writeString(MARKER);
      }
    }

    @Override
    public void writeStartObject(Object value, int size) throws IOException {
      writeStartObject(value);
    }

    @Override
    public void writeStartObject(Object value) throws IOException {
      super.writeStartObject(value);
      if (value instanceof Map<?, ?> || value instanceof ObjectNode) {
        writeNullField(MARKER);
      }
    }
  }
}
