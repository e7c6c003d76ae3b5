package io.borough.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Reads the JSON of a value that was just written, and has a {@link ValueComparison} compare the two objects. A plain
 * type, which consists of records, collections and scalars, rarely changes and has no keys that could be refused, so
 * only a sample of its values is compared.
 *
 * <p>Thread: any.
 */
final class ReadBack {
  private static final int MAX_PLAIN_TYPES = 500; // a generic record can contain ever longer types of itself
  private static final LRUMap<Type, ReadBack> BY_TYPE = new LRUMap<>(64, 2_000);
  private static final Set<Class<?>> CONTAINERS = Set.of(List.class, Set.class, Optional.class);
  private static final Set<Class<?>> SCALARS = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, Float.class, Double.class, BigInteger.class, BigDecimal.class, UUID.class,
      byte[].class, Buffer.class, JsonObject.class, JsonArray.class);

  private final String name;
  private final boolean scalar;
  private final boolean plain;
  private final ValueWarnings.Sample sample = new ValueWarnings.Sample();

  private ReadBack(Type type) {
    JavaType resolved = TypeFactory.defaultInstance().constructType(type);
    name = resolved.toCanonical();
    scalar = isScalar(resolved);
    plain = isPlain(resolved, new HashSet<>());
  }

  static ReadBack of(Type type) {
    ReadBack known = BY_TYPE.get(type);
    if (known == null) {
      known = new ReadBack(type);
      BY_TYPE.put(type, known);
    }
    return known;
  }

  /** Checks a value that will be read as its type, and throws what reading it throws. */
  void require(Object written, Supplier<Object> reader) {
    if (isCompared()) {
      ValueComparison.check(name, written, reader.get());
    } else if (!scalar) {
      reader.get();
    }
  }

  /** Checks a value whose reader may have another class, or none. A failure to read it is therefore a warning. */
  void check(Object written, Supplier<Object> reader) {
    if (!isCompared()) {
      return;
    }
    Object read;
    try {
      read = reader.get();
    } catch (RuntimeException e) { // also whatever a user's deserializer throws
      ValueWarnings.report(placeOf(e) + " cannot be read from its own JSON");
      return;
    }
    ValueComparison.check(name, written, read);
  }

  /** Checks the keys and elements of a collection whose type arguments are unknown, each as its own class. */
  static void checkElements(Object value) {
    if (value instanceof Collection<?> elements) {
      elements.forEach(ReadBack::checkElements);
    } else if (value instanceof Map<?, ?> map) {
      map.forEach((key, element) -> {
        if (key != null && !(key instanceof Enum<?>) && !ValueFields.isOfJdk(key.getClass())) {
          checkAs(TypeFactory.defaultInstance().constructMapType(Map.class, key.getClass(), Long.class),
              Map.of(key, 0L));
        }
        checkElements(element);
      });
    } else if (value != null && !ValueFields.isOfJdk(value.getClass()) && !(value instanceof Buffer)
        && !(value instanceof Enum<?>) && !JacksonObjects.isUntyped(value.getClass())) {
      checkAs(value.getClass(), value);
    }
  }

  private static void checkAs(Type type, Object value) {
    of(type).check(value, () -> JacksonObjects.fromStored(JacksonObjects.toStored(value), type));
  }

  private boolean isCompared() {
    return !plain || sample.takesNext();
  }

  /** Returns the innermost field that a failure names. Its message and the keys of maps may have users' data. */
  private String placeOf(RuntimeException failure) {
    String place = name;
    if (failure.getCause() instanceof JsonMappingException mapping) {
      for (JsonMappingException.Reference step : mapping.getPath()) {
        Object from = step.getFrom();
        if (from != null && step.getFieldName() != null && !(from instanceof Map<?, ?>)) {
          place = (from instanceof Class<?> type ? type : from.getClass()).getName() + "." + step.getFieldName();
        }
      }
    }
    return place;
  }

  private static boolean isScalar(JavaType type) {
    return type.isPrimitive() || type.isEnumType() || SCALARS.contains(type.getRawClass())
        || type.getRawClass().getPackageName().equals("java.time");
  }

  private static boolean isPlain(JavaType type, Set<JavaType> visited) {
    Class<?> raw = type.getRawClass();
    if (isScalar(type) || !visited.add(type)) {
      return true;
    } else if (type.isArrayType()) {
      return isPlain(type.getContentType(), visited);
    } else if (raw == Map.class) {
      return isScalar(type.getKeyType()) && isPlain(type.getContentType(), visited);
    } else if (CONTAINERS.contains(raw)) {
      return isPlain(type.containedTypeOrUnknown(0), visited);
    }
    return raw.isRecord() && visited.size() < MAX_PLAIN_TYPES && Arrays.stream(raw.getRecordComponents())
        .map(component -> TypeFactory.defaultInstance().resolveMemberType(component.getGenericType(),
            type.getBindings()))
        .allMatch(component -> isPlain(component, visited));
  }
}
