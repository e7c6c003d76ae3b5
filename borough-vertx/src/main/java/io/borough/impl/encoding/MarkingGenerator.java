package io.borough.impl.encoding;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Finds the {@link KeyMarks} of a key by watching how Jackson writes it. Needs jackson-databind. */
final class MarkingGenerator extends JsonGeneratorDelegate {
  private final KeyMarks marks;
  private boolean beginsTree; // the next object or array is the content of a JsonObject or a JsonArray

  private MarkingGenerator(JsonGenerator json, KeyMarks marks) {
    super(json, false); // so the content of a JsonObject passes here too
    this.marks = marks;
  }

  static KeyMarks marksOf(Object key, Type type) {
    KeyMarks marks = new KeyMarks();
    JacksonObjects.visit(key, type, json -> new MarkingGenerator(json, marks));
    return marks;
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
    mark(value instanceof Map<?, ?> || value instanceof ObjectNode);
  }

  @Override
  public void writeStartArray(Object value, int size) throws IOException {
    writeStartArray(value);
  }

  @Override
  public void writeStartArray(Object value) throws IOException {
    super.writeStartArray(value);
    mark(value instanceof Set<?>);
  }

  private void mark(boolean isUnordered) {
    if (isUnordered) {
      marks.unordered().add(getOutputContext().pathAsPointer().toString());
    }
    if (beginsTree) {
      marks.trees().add(getOutputContext().pathAsPointer().toString());
      beginsTree = false;
    }
  }

  @Override
  public void writeNumber(float number) throws IOException {
    marks.addNumbers(number);
    super.writeNumber(number);
  }

  @Override
  public void writeNumber(double number) throws IOException {
    marks.addNumbers(number);
    super.writeNumber(number);
  }

  @Override
  public void writeArray(double[] numbers, int offset, int length) throws IOException {
    for (int i = offset; i < offset + length; i++) {
      marks.addNumbers(numbers[i]);
    }
    super.writeArray(numbers, offset, length);
  }
}
