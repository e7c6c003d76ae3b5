package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Guesses, without earlier schemas, that a field of stored JSON was renamed or moved: its reader skips it, and gets
 * null or 0 for a new field beside it, or for a new field of that name elsewhere. Thread: any; needs jackson-databind.
 */
public final class LostFields {
  private LostFields() {}

  /** Collects the names that a reader skips, except those that its classes ignore on purpose. */
  private static final class Skipped extends DeserializationProblemHandler {
    private final Set<String> names = new HashSet<>();

    @Override
    public boolean handleUnknownProperty(DeserializationContext context, JsonParser parser,
        JsonDeserializer<?> reader, Object target, String name) throws IOException {
      names.add(name);
      parser.skipChildren();
      return true;
    }
  }

  /** Returns a sentence without its full stop about a field that a type loses, or null. */
  public static String in(Buffer json, Type type) {
    ObjectMapper mapper = JsonMappers.current();
    Skipped skipped = new Skipped();
    try {
      Object value = mapper.readerFor(mapper.constructType(type)).withHandler(skipped).readValue(json.getBytes());
      return skipped.names.isEmpty() ? null : between(mapper.readTree(json.getBytes()),
          mapper.readTree(mapper.writerFor(mapper.constructType(type)).writeValueAsBytes(value)), skipped.names);
    } catch (IOException | RuntimeException e) { // the real reader reports that
      return null;
    }
  }

  /** Returns whether a reader that misses a value gets the same one. */
  public static boolean isDefault(JsonNode value) {
    return value.isContainerNode() ? value.isEmpty() : value.isNumber() ? value.doubleValue() == 0
        : value.isNull() || value.isBoolean() && !value.booleanValue();
  }

  private static String between(JsonNode stored, JsonNode read, Set<String> skipped) {
    List<JsonPointer> lost = new ArrayList<>();
    List<JsonPointer> empty = new ArrayList<>();
    addOwnFields(stored, read, JsonPointer.empty(), value -> !isDefault(value), lost);
    addOwnFields(read, stored, JsonPointer.empty(), LostFields::isDefault, empty);
    return lost.stream().filter(field -> skipped.contains(nameOf(field))).flatMap(field -> empty.stream()
        .filter(heir -> heir.head().equals(field.head()) || nameOf(heir).equals(nameOf(field)))
        .map(heir -> "its field " + nameOf(field) + " is no longer read, and the new field " + nameOf(heir)
            + (heir.head().equals(field.head()) ? "" : " of another record") + " is null or 0. Keep the field, or"
            + " confirm a removal by @JsonIgnoreProperties(\"" + nameOf(field) + "\") on its class"))
        .findFirst().orElse(null);
  }

  /** Adds the fields of one tree that another lacks. */
  private static void addOwnFields(JsonNode one, JsonNode other, JsonPointer at, Predicate<JsonNode> counts,
      List<JsonPointer> into) {
    one.properties().forEach(field -> {
      JsonPointer inner = at.appendProperty(field.getKey());
      if (other.has(field.getKey())) {
        addOwnFields(field.getValue(), other.get(field.getKey()), inner, counts, into);
      } else if (counts.test(field.getValue())) {
        into.add(inner);
      }
    });
    for (int i = 0; one.isArray() && i < one.size(); i++) {
      addOwnFields(one.get(i), other.path(i), at.appendIndex(i), counts, into);
    }
  }

  private static String nameOf(JsonPointer field) {
    return field.last().getMatchingProperty();
  }
}
