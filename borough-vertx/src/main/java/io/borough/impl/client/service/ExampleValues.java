package io.borough.impl.client.service;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.impl.codec.sealed.Unions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Makes up a JSON value of the shape in which Jackson reads a type. It creates no object of the type, so it knows
 * neither the checks of a constructor nor the form of a custom deserializer. Needs jackson-databind.
 */
final class ExampleValues {
  private static final int MAX_FIELDS = 200; // of one example: types that refer to each other would multiply them
  private static final Map<Class<?>, String> TEXTS = Map.ofEntries(
      Map.entry(String.class, "text"),
      Map.entry(CharSequence.class, "text"),
      Map.entry(char.class, "a"),
      Map.entry(Character.class, "a"),
      Map.entry(char[].class, "text"),
      Map.entry(byte[].class, "AA=="),
      Map.entry(Buffer.class, "AA=="),
      Map.entry(UUID.class, new UUID(0, 1).toString()),
      Map.entry(URI.class, "https://example.com"),
      Map.entry(Duration.class, "PT1S"),
      Map.entry(Period.class, "P1D"),
      Map.entry(Instant.class, "2030-01-01T00:00:00Z"),
      Map.entry(OffsetDateTime.class, "2030-01-01T00:00:00Z"),
      Map.entry(ZonedDateTime.class, "2030-01-01T00:00:00Z"),
      Map.entry(LocalDateTime.class, "2030-01-01T00:00:00"),
      Map.entry(LocalDate.class, "2030-01-01"),
      Map.entry(LocalTime.class, "12:00:00"),
      Map.entry(OffsetTime.class, "12:00:00Z"),
      Map.entry(Year.class, "2030"),
      Map.entry(YearMonth.class, "2030-01"),
      Map.entry(MonthDay.class, "--01-01"),
      Map.entry(ZoneId.class, "UTC"),
      Map.entry(ZoneOffset.class, "Z"));

  private final ObjectMapper mapper = JsonMappers.forInspection();
  private final Unions unions = new Unions(mapper);
  private final Set<Class<?>> enclosing = new HashSet<>();
  private int fields;

  private ExampleValues() {}

  /** Returns a value as {@link JsonArray} holds them; null for a type whose shape is not known. */
  static Object of(JavaType type) {
    return new ExampleValues().valueOf(type);
  }

  private Object valueOf(JavaType type) {
    Class<?> raw = type.getRawClass();
    if (TEXTS.containsKey(raw)) {
      return TEXTS.get(raw);
    } else if (raw == boolean.class || raw == Boolean.class) {
      return false;
    } else if (raw.isPrimitive() || Number.class.isAssignableFrom(raw)) {
      return 1; // passes more checks than 0
    } else if (raw.isEnum()) {
      return raw.getEnumConstants().length == 0 ? null : mapper.convertValue(raw.getEnumConstants()[0], Object.class);
    } else if (raw == Optional.class) {
      return valueOf(type.containedTypeOrUnknown(0));
    } else if (type.isArrayType() || type.isCollectionLikeType()) {
      Object item = valueOf(type.getContentType());
      return item == null ? new JsonArray() : new JsonArray().add(item);
    } else if (raw == JsonArray.class) {
      return new JsonArray();
    } else if (type.isMapLikeType() || raw == JsonObject.class || raw == Object.class) {
      return new JsonObject();
    } else if (raw.getName().startsWith("java.") || fields >= MAX_FIELDS || !enclosing.add(raw)) {
      return null;
    }
    Object value = objectOf(type);
    enclosing.remove(raw);
    return value;
  }

  private Object objectOf(JavaType type) {
    AnnotatedMember only = mapper.getSerializationConfig().introspect(type).findJsonValueAccessor();
    if (only != null) {
      return valueOf(only.getType());
    } else if (unions.isUnion(type.getRawClass())) {
      return variantOf(type);
    }
    BeanDescription bean = mapper.getDeserializationConfig().introspect(type);
    JsonTypeInfo typeIds = bean.getClassAnnotations().get(JsonTypeInfo.class);
    if (typeIds != null && typeIds.use() != JsonTypeInfo.Id.NONE) {
      return subtypeOf(bean, typeIds);
    }
    return type.isAbstract() ? null : addFields(new JsonObject(), bean);
  }

  /** Returns the first variant of a sealed type that has an example. */
  private Object variantOf(JavaType union) {
    for (Map.Entry<String, Class<?>> variant : unions.variantsOf(union.getRawClass()).entrySet()) {
      Object value;
      try {
        value = valueOf(mapper.getTypeFactory().constructSpecializedType(union, variant.getValue()));
      } catch (IllegalArgumentException e) {
        continue; // the variant has other type arguments, so no value of this type has it
      }
      if (value != null) {
        return value instanceof JsonObject own ? JsonObject.of(SealedTypes.NAME_FIELD, variant.getKey()).mergeIn(own)
            : JsonArray.of(variant.getKey(), value);
      }
    }
    return null;
  }

  /** Returns an object of the first class that a type permits, if its values name their class in a field. */
  private JsonObject subtypeOf(BeanDescription declared, JsonTypeInfo typeIds) {
    DeserializationConfig config = mapper.getDeserializationConfig();
    NamedType first = mapper.getSubtypeResolver().collectAndResolveSubtypesByTypeId(config, declared.getClassInfo())
        .stream().filter(each -> each.hasName() && !Modifier.isAbstract(each.getType().getModifiers()))
        .min(Comparator.comparing(NamedType::getName)).orElse(null);
    boolean inField =
        typeIds.include() == JsonTypeInfo.As.PROPERTY || typeIds.include() == JsonTypeInfo.As.EXISTING_PROPERTY;
    if (first == null || typeIds.use() != JsonTypeInfo.Id.NAME || !inField) {
      return null;
    }
    String field = typeIds.property().isEmpty() ? typeIds.use().getDefaultPropertyName() : typeIds.property();
    return addFields(new JsonObject().put(field, first.getName()),
        config.introspect(mapper.constructType(first.getType())));
  }

  private JsonObject addFields(JsonObject json, BeanDescription bean) {
    for (BeanPropertyDefinition property : bean.findProperties()) {
      if (property.couldDeserialize() && !json.containsKey(property.getName())) {
        fields++;
        json.put(property.getName(), valueOf(property.getPrimaryType()));
      }
    }
    return json;
  }
}
