package io.borough.impl.codec.fields;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;

/** Has a {@link FieldWatch} look at the fields of an object while the deserializer of its class reads them. */
final class CheckedObject extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  private final ObjectMapper mapper;
  private final boolean complete; // whether required fields and nulls are checked too
  private final transient BeanProperty holder; // or null
  private transient volatile ExpectedFields expected; // null until Jackson has resolved the deserializer and uses it

  CheckedObject(JsonDeserializer<?> standard, ObjectMapper mapper, boolean complete, BeanProperty holder) {
    super(standard);
    this.mapper = mapper;
    this.complete = complete;
    this.holder = holder;
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
    return new CheckedObject(standard, mapper, complete, holder);
  }

  @Override
  public JsonDeserializer<?> createContextual(DeserializationContext context, BeanProperty property)
      throws JsonMappingException {
    JsonDeserializer<?> standard =
        context.handleSecondaryContextualization(_delegatee, property, context.constructType(handledType()));
    return standard == _delegatee && (property == null || property.getAnnotation(JsonTypeInfo.class) == null) ? this
        : new CheckedObject(standard, mapper, complete, property);
  }

  /** The fields of an unwrapped object are checked as those of its holder. */
  @Override
  @SuppressWarnings("unchecked") // as in the superclass
  public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer names) {
    JsonDeserializer<?> unwrapping = _delegatee.unwrappingDeserializer(names);
    return unwrapping == _delegatee ? this : (JsonDeserializer<Object>) unwrapping;
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    JsonToken token = parser.currentToken(); // a field or the end, if the object has begun with the name of its type
    if (token != JsonToken.START_OBJECT && token != JsonToken.FIELD_NAME && token != JsonToken.END_OBJECT) {
      return super.deserialize(parser, context);
    }
    ExpectedFields fields = expected;
    if (fields == null) {
      fields = new ExpectedFields(mapper, context, _delegatee, holder);
      expected = fields;
    }
    return fields.size() == 0 ? super.deserialize(parser, context)
        : FieldWatch.readObject(parser, fields, complete, _delegatee, context);
  }
}
