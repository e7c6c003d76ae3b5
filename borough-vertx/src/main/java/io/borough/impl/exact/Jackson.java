package io.borough.impl.exact;

import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import java.util.ArrayList;
import java.util.List;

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
  static List<JavaType> variantsOf(ObjectMapper mapper, JavaType type) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    List<JavaType> variants = new ArrayList<>();
    for (NamedType each : config.getSubtypeResolver()
        .collectAndResolveSubtypesByClass(config, config.introspectClassAnnotations(type).getClassInfo())) {
      if (type.isTypeOrSuperTypeOf(each.getType()) && !type.isJavaLangObject()) {
        try {
          variants.add(mapper.getTypeFactory().constructSpecializedType(type, each.getType()));
        } catch (IllegalArgumentException e) {
          continue; // a variant of other type arguments is no value of this type
        }
      }
    }
    variants.removeIf(each -> each.isAbstract() && !each.isEnumType());
    return variants;
  }
}
