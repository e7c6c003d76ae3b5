package io.borough.verticles.gateway.syntax;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The fields in which two JSON values differ. It counts all of them, and keeps the first hundred. */
public final class JsonDiff {
  private static final int MAX_KEPT = 100;
  private static final Pattern WORD = Pattern.compile("[A-Za-z_]\\w*");
  private static final int MAX_DEPTH = 100; // the comparison is recursive
  private static final JsonFactory PARSERS = JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
      .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
      .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build()).build();

  private final List<Change> first = new ArrayList<>();
  private final StringBuilder path = new StringBuilder();
  private int count;

  /**
   * A field that differs. Its values are texts of JSON, so that no reader rounds a number.
   *
   * @param path such as {@code .items[2].price} or {@code ["a b"]}; empty for the whole value. The index of a removed
   *     element is its former one
   * @param before null if the field was added
   * @param after null if the field was removed
   */
  public record Change(String path, String before, String after) {}

  /** A value of JSON, which has one of the three components. A number keeps its text. */
  private record Node(String scalar, Map<String, Node> fields, List<Node> elements) {
    @Override
    public String toString() {
      if (fields != null) {
        return fields.entrySet().stream().map(field -> Json.encode(field.getKey()) + ":" + field.getValue())
            .collect(Collectors.joining(",", "{", "}"));
      }
      return scalar != null ? scalar : elements.stream().map(Node::toString).collect(Collectors.joining(",", "[", "]"));
    }
  }

  private JsonDiff() {}

  /** Compares two values, or returns null unless both are present and are JSON. */
  public static JsonDiff between(Buffer before, Buffer after) {
    Node former = before == null || after == null ? null : parse(before);
    Node present = former == null ? null : parse(after);
    if (present == null) {
      return null;
    }
    JsonDiff changes = new JsonDiff();
    changes.compare("", former, present);
    return changes;
  }

  private static Node parse(Buffer value) {
    try (JsonParser parser = PARSERS.createParser(
        StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value.getBytes())).toString())) {
      Node node = parser.nextToken() == null ? null : read(parser);
      return parser.nextToken() == null ? node : null;
    } catch (IOException e) {
      return null;
    }
  }

  private static Node read(JsonParser parser) throws IOException {
    if (parser.hasToken(JsonToken.START_OBJECT)) {
      Map<String, Node> fields = new LinkedHashMap<>();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        fields.put(name, read(parser));
      }
      return new Node(null, fields, null);
    } else if (parser.hasToken(JsonToken.START_ARRAY)) {
      List<Node> elements = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        elements.add(read(parser));
      }
      return new Node(null, null, elements);
    }
    return new Node(parser.hasToken(JsonToken.VALUE_STRING) ? Json.encode(parser.getText()) : parser.getText(), null,
        null);
  }

  private void compare(String step, Node before, Node after) {
    int length = path.length();
    path.append(step);
    if (before != null && after != null && before.fields() != null && after.fields() != null) {
      compareFields(before.fields(), after.fields());
    } else if (before != null && after != null && before.elements() != null && after.elements() != null) {
      compareElements(before.elements(), after.elements());
    } else if (!Objects.equals(before, after) && ++count <= MAX_KEPT) {
      first.add(new Change(path.toString(), Objects.toString(before, null), Objects.toString(after, null)));
    }
    path.setLength(length);
  }

  private void compareFields(Map<String, Node> before, Map<String, Node> after) {
    Set<String> names = new LinkedHashSet<>(after.keySet());
    names.addAll(before.keySet());
    for (String name : names) {
      compare(WORD.matcher(name).matches() ? "." + name : "[" + Json.encode(name) + "]", before.get(name),
          after.get(name));
    }
  }

  /** Leaves out the common end, so that one inserted or removed element does not change all that follow it. */
  private void compareElements(List<Node> before, List<Node> after) {
    int beforeEnd = before.size();
    int afterEnd = after.size();
    while (Math.min(beforeEnd, afterEnd) > 0 && before.get(beforeEnd - 1).equals(after.get(afterEnd - 1))) {
      beforeEnd--;
      afterEnd--;
    }
    for (int i = 0; i < Math.max(beforeEnd, afterEnd); i++) {
      compare("[" + i + "]", i < beforeEnd ? before.get(i) : null, i < afterEnd ? after.get(i) : null);
    }
  }

  /** Returns the first changes, in the order of the new value's fields; none if the values are equal as JSON. */
  public List<Change> first() {
    return first;
  }

  public int count() {
    return count;
  }

  /** Returns {@code count} and {@code first}. A change lacks {@code before} or {@code after} where that is null. */
  public JsonObject toJson() {
    JsonArray listed = new JsonArray();
    for (Change change : first) {
      JsonObject json = JsonObject.of("path", change.path(), "before", change.before(), "after", change.after());
      json.getMap().values().removeIf(Objects::isNull);
      listed.add(json);
    }
    return JsonObject.of("count", count, "first", listed);
  }
}
