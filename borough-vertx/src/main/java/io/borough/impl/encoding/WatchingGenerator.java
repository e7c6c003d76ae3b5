package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the {@link KeyTraits} of a key by watching how Jackson writes it. Needs jackson-databind. */
final class WatchingGenerator extends JsonGeneratorDelegate {
  private final KeyTraits traits;
  private boolean beginsTree; // the next object or array is the content of a JsonObject or a JsonArray

  private WatchingGenerator(JsonGenerator json, KeyTraits traits) {
    super(json, false); // so the content of a JsonObject passes here too
    this.traits = traits;
  }

  static KeyTraits traitsOf(Object key, Type type) {
    KeyTraits traits = new KeyTraits();
    JacksonObjects.visit(key, type, json -> new WatchingGenerator(json, traits));
    return traits;
  }

  /** The serializers of Vert.x pass on the map or the list that their object wraps. */
  @Override
  public void writeObject(Object value) throws IOException {
    beginsTree = value instanceof Map<?, ?> || value instanceof List<?>;
    super.writeObject(value);
  }

  @Override
  public void writeStartObject(Object value, int size) throws IOException {
    writeStartObject(value);
  }

  @Override
  public void writeStartObject(Object value) throws IOException {
    super.writeStartObject(value);
    note(value instanceof Map<?, ?> || value instanceof ObjectNode);
  }

  @Override
  public void writeStartArray(Object value, int size) throws IOException {
    writeStartArray(value);
  }

  @Override
  public void writeStartArray(Object value) throws IOException {
    super.writeStartArray(value);
    note(value instanceof Set<?>);
  }

  private void note(boolean isUnordered) {
    if (isUnordered) {
      traits.unordered().add(getOutputContext().pathAsPointer().toString());
    }
    if (beginsTree) {
      traits.trees().add(getOutputContext().pathAsPointer().toString());
      beginsTree = false;
    }
  }

  @Override
  public void writeNumber(float number) throws IOException {
    traits.addNumbers(number);
    super.writeNumber(number);
  }

  @Override
  public void writeNumber(double number) throws IOException {
    traits.addNumbers(number);
    super.writeNumber(number);
  }

  @Override
  public void writeArray(double[] numbers, int offset, int length) throws IOException {
    for (int i = offset; i < offset + length; i++) {
      traits.addNumbers(numbers[i]);
    }
    super.writeArray(numbers, offset, length);
  }
}
