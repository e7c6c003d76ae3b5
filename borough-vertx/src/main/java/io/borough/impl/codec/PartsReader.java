package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import java.io.IOException;
import java.lang.reflect.Type;

/**
 * Reads the JSON of one type by its {@link ValueShape}. It refuses nothing: where it returns null, the caller asks
 * Jackson, which decodes the value or says why it cannot.
 *
 * <p>Thread: any. Needs jackson-databind.
 */
public final class PartsReader {
  private final ObjectMapper mapper;
  private final ObjectReader reader;
  private final Type type;
  private final ValueShape shape; // or null

  /** Inspects a type, which the mapper's reader is for. */
  public PartsReader(ObjectMapper mapper, ObjectReader reader, Type type) {
    this.mapper = mapper;
    this.reader = reader;
    this.type = type;
    ValueShape found = ShapeInspection.of(contextOf(null), reader.getValueType());
    this.shape = found instanceof ValueShape.Scalar ? null : found; // a scalar is decoded as fast as it is kept
  }

  /** Returns whether any value of the type has parts. */
  public boolean hasShape() {
    return shape != null;
  }

  /** Returns whether this reader is for a type and a mapper. */
  public boolean reads(Type wanted, ObjectMapper present) {
    return mapper == present && type.equals(wanted);
  }

  /** Returns the parts of a value whose type {@link #hasShape}, or null. */
  public Object parse(byte[] text) {
    try (JsonParser json = reader.createParser(text)) {
      Object parts = json.nextToken() == null ? null : shape.parse(json, contextOf(json));
      return parts != null && json.nextToken() == null ? parts : null;
    } catch (IOException | RuntimeException e) {
      return null;
    }
  }

  /** Returns a new object of the parts that this reader has parsed, or null when a constructor refuses them. */
  public Object build(Object parts) {
    try {
      return shape.build(parts);
    } catch (Exception e) { // whatever the application's code throws
      return null;
    }
  }

  private DeserializationContext contextOf(JsonParser json) {
    return ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createInstance(reader.getConfig(), json, reader.getInjectableValues());
  }
}
