package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.impl.AsPropertyTypeDeserializer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;

/** Reads a union's value by its name, which may be any of its fields. It refuses a value without a known name. */
final class UnionReader extends AsPropertyTypeDeserializer {
  private static final long serialVersionUID = 1L;

  UnionReader(JavaType union, VariantNames names) {
    super(union, names, SealedTypes.NAME_FIELD, false, null, JsonTypeInfo.As.PROPERTY, true);
  }

  private UnionReader(UnionReader source, BeanProperty field) {
    super(source, field);
  }

  /** Returns null for a field that has its own form, and for its items. */
  @Override
  public TypeDeserializer forProperty(BeanProperty field) {
    boolean withdraws = ((VariantNames) _idResolver).variants().isEmpty() || SealedTypes.hasOwnForm(field);
    return withdraws ? null : new UnionReader(this, field);
  }

  @Override
  protected Object _deserializeTypedUsingDefaultImpl(JsonParser parser, DeserializationContext context,
      TokenBuffer fields, String failure) throws IOException {
    if (parser.hasToken(JsonToken.START_ARRAY)) {
      return deserializeTypedFromArray(parser, context);
    }
    VariantNames names = (VariantNames) _idResolver;
    Class<?> constants = parser.hasToken(JsonToken.VALUE_STRING) ? names.enumOf(parser.getText(), context) : null;
    if (constants == null) {
      throw names.refusal(parser, null);
    }
    return context.readValue(parser, constants); // a constant is only its text where nothing is declared
  }
}
