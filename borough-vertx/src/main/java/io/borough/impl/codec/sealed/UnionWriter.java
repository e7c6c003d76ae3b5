package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.jsontype.impl.AsPropertyTypeSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;

/** Writes the name of a union's value as its first field. A value that is no object becomes {@code [name, value]}. */
final class UnionWriter extends AsPropertyTypeSerializer {
  UnionWriter(TypeIdResolver names) {
    super(names, null, SealedTypes.NAME_FIELD);
  }

  /** Returns null for the items of a field that has its own form. */
  @Override
  public UnionWriter forProperty(BeanProperty field) {
    return SealedTypes.hasOwnForm(field) ? null : this;
  }

  /** Takes the names off the values of a field that has its own form, since a map never asks {@link #forProperty}. */
  static final class OfMap extends MapSerializer {
    private static final long serialVersionUID = 1L;

    private final MapSerializer standard;

    OfMap(MapSerializer standard) {
      super(standard, (Object) null, false);
      this.standard = standard;
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty field)
        throws JsonMappingException {
      boolean unnamed = SealedTypes.hasOwnForm(field) && field.getAnnotation(JsonTypeInfo.class) == null;
      return (unnamed ? standard._withValueTypeSerializer(null) : standard).createContextual(provider, field);
    }

    @Override
    public MapSerializer _withValueTypeSerializer(TypeSerializer names) {
      return new OfMap(standard._withValueTypeSerializer(names));
    }
  }
}
