package io.borough.impl.codec.sealed;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.jsontype.impl.AsPropertyTypeSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import java.util.function.Predicate;

/** Writes the name of a union's value as its first field. A value that is no object becomes {@code [name, value]}. */
final class UnionWriter extends AsPropertyTypeSerializer {
  private final Predicate<AnnotatedMember> unnamed;

  /** Takes the test whether a field holds its values without their names. */
  UnionWriter(TypeIdResolver names, Predicate<AnnotatedMember> unnamed) {
    super(names, null, SealedTypes.NAME_FIELD);
    this.unnamed = unnamed;
  }

  /** Returns null for the items of a field that has its own form. */
  @Override
  public UnionWriter forProperty(BeanProperty field) {
    return field != null && unnamed.test(field.getMember()) ? null : this;
  }

  /** Takes the names off the values of a field that has its own form, since a map never asks {@link #forProperty}. */
  static final class OfMap extends MapSerializer {
    private static final long serialVersionUID = 1L;

    private final MapSerializer standard;
    private final transient Predicate<AnnotatedMember> unnamed;

    OfMap(MapSerializer standard, Predicate<AnnotatedMember> unnamed) {
      super(standard, (Object) null, false);
      this.standard = standard;
      this.unnamed = unnamed;
    }

    @Override
    public JsonSerializer<?> createContextual(SerializerProvider provider, BeanProperty field)
        throws JsonMappingException {
      boolean bare = field != null && unnamed.test(field.getMember())
          && field.getAnnotation(JsonTypeInfo.class) == null;
      return (bare ? standard._withValueTypeSerializer(null) : standard).createContextual(provider, field);
    }

    @Override
    public MapSerializer _withValueTypeSerializer(TypeSerializer names) {
      return new OfMap(standard._withValueTypeSerializer(names), unnamed);
    }
  }
}
