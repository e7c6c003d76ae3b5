package io.borough.impl.codec.fields;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import java.io.IOException;

/** Exempts an enum that is written as its index from {@code FAIL_ON_NUMBERS_FOR_ENUMS}, which Jackson does not. */
final class IndexedEnum extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  private final SerializationConfig writing;
  private final JsonFormat.Value ofClass;
  private final boolean byIndex;

  private IndexedEnum(JsonDeserializer<?> standard, SerializationConfig writing, JsonFormat.Value ofClass,
      boolean byIndex) {
    super(standard);
    this.writing = writing;
    this.ofClass = ofClass;
    this.byIndex = byIndex;
  }

  /** Wraps an enum's deserializer, unless the enum has a form of its own. */
  static JsonDeserializer<?> around(JsonDeserializer<?> standard, SerializationConfig writing, BeanDescription type) {
    return !(standard instanceof EnumDeserializer) || type.findJsonValueAccessor() != null ? standard
        : new IndexedEnum(standard, writing, type.findExpectedFormat(), false);
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
    return new IndexedEnum(standard, writing, ofClass, byIndex);
  }

  @Override
  public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
      throws JsonMappingException {
    JsonFormat.Shape shape = JsonFormat.Value.mergeAll(JsonFormat.Value.empty(), ofClass,
        findFormatOverrides(context, property, handledType())).getShape();
    boolean indexed = shape.isNumeric() || shape == JsonFormat.Shape.ARRAY
        || shape != JsonFormat.Shape.STRING && writing.isEnabled(SerializationFeature.WRITE_ENUMS_USING_INDEX);
    JsonDeserializer<?> standard =
        context.handleSecondaryContextualization(_delegatee, property, context.constructType(handledType()));
    return indexed ? new IndexedEnum(standard, writing, ofClass, true) : standard;
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    return super.deserialize(parser, !byIndex ? context : ((DefaultDeserializationContext) context)
        .createInstance(context.getConfig().without(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS), parser, null));
  }
}
