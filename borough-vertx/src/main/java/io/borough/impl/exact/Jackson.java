package io.borough.impl.exact;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import io.borough.impl.codec.sealed.SealedTypes;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The questions to Jackson that the inspections of this package share. */
final class Jackson {
  /** A generic record can contain ever longer types of itself. */
  static final int MAX_TYPES = 500;

  private Jackson() {}

  /** Returns a context that finds deserializers, and reads nothing. */
  static DeserializationContext readingOf(ObjectMapper mapper) {
    return ((DefaultDeserializationContext) mapper.getDeserializationContext())
        .createDummyInstance(mapper.getDeserializationConfig());
  }

  /** Returns the deserializer within Borough's own, which refuse some JSON and change no value. */
  static JsonDeserializer<?> unwrap(JsonDeserializer<?> deserializer) {
    return deserializer != null && isOfBorough(deserializer) && deserializer.getDelegatee() != null
        ? unwrap(deserializer.getDelegatee()) : deserializer;
  }

  static boolean isOfBorough(Object part) {
    return part.getClass().getName().startsWith("io.borough.impl.");
  }

  /** Returns the concrete classes that Jackson knows for a type whose values name their class. */
  static List<JavaType> variantsOf(ObjectMapper mapper, JavaType type, TypeDeserializer names) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    Map<String, Class<?>> ofUnion = SealedTypes.variantsOf(names);
    Stream<Class<?>> classes = ofUnion != null ? ofUnion.values().stream() : config.getSubtypeResolver()
        .collectAndResolveSubtypesByClass(config, config.introspectClassAnnotations(type).getClassInfo()).stream()
        .map(NamedType::getType);
    return classes.distinct().filter(each -> type.isTypeOrSuperTypeOf(each) && !type.isJavaLangObject())
        .flatMap(each -> specialized(mapper, type, each)).filter(each -> !each.isAbstract() || each.isEnumType())
        .toList();
  }

  private static Stream<JavaType> specialized(ObjectMapper mapper, JavaType type, Class<?> variant) {
    try {
      return Stream.of(mapper.getTypeFactory().constructSpecializedType(type, variant));
    } catch (IllegalArgumentException e) { // a variant with other type arguments is no value of this type
      return Stream.empty();
    }
  }
}
