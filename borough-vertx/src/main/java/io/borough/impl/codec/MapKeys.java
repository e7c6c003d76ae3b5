package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Collects the keys of maps while Jackson writes an object, and discards the text. One thread. */
public final class MapKeys extends JsonGeneratorDelegate {
  private static final ClassValue<Boolean> HAS_ANY_GETTER = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      ObjectMapper mapper = JsonMappers.current();
      return mapper.getSerializationConfig().introspect(mapper.constructType(type)).findAnyGetter() != null;
    }
  };

  private final Set<String> keys = new HashSet<>();

  private MapKeys(JsonGenerator json) {
    super(json, true); // so the content of a JsonObject does not pass here
  }

  /** Returns a new set with the keys of all maps within a value, and throws an unchecked exception if Jackson fails. */
  public static <T> Set<String> in(T value) {
    ObjectMapper mapper = JsonMappers.current();
    try (MapKeys json = new MapKeys(mapper.createGenerator(Writer.nullWriter()))) {
      mapper.writeValue(json, value);
      return json.keys;
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  @Override
  public void writeFieldName(String name) throws IOException {
    note(name);
    super.writeFieldName(name);
  }

  @Override
  public void writeFieldName(SerializableString name) throws IOException {
    if (currentValue() instanceof Map<?, ?>) { // an enum; otherwise it is a declared field
      keys.add(name.getValue());
    }
    super.writeFieldName(name);
  }

  @Override
  public void writeFieldId(long id) throws IOException {
    note(Long.toString(id));
    super.writeFieldId(id);
  }

  private void note(String name) {
    if (currentValue() instanceof Map<?, ?>
        || currentValue() != null && HAS_ANY_GETTER.get(currentValue().getClass())) {
      keys.add(name);
    }
  }
}
