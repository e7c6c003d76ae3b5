package io.borough.impl.encoding;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import io.borough.impl.codec.ValueWarnings;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the JSON of a value that was just written, and has a {@link ValueComparison} compare the two objects. That
 * costs several times as much as writing, so only a sample of the values is compared. A refusal must not depend on the
 * sample: all values are compared of a type that may have maps with the application's keys, and no others are refused.
 *
 * <p>Thread: any.
 */
final class ReadBack {
  private static final int MAX_TYPES = 500; // a generic record can contain ever longer types of itself
  private static final LRUMap<Type, ReadBack> BY_TYPE = new LRUMap<>(64, 2_000);
  private static final Set<Class<?>> SCALARS = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, Float.class, Double.class, BigInteger.class, BigDecimal.class, UUID.class,
      byte[].class, Buffer.class, JsonObject.class, JsonArray.class);

  private final String name;
  private final boolean scalar;
  private final boolean keyed;
  private final ValueWarnings.Sample sample = new ValueWarnings.Sample();

  private ReadBack(Type type) {
    JavaType resolved = TypeFactory.defaultInstance().constructType(type);
    name = resolved.toCanonical();
    scalar = isScalar(resolved);
    keyed = mayHaveKeys(resolved, new HashSet<>());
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
  void require(Object written, int bytes, Supplier<Object> reader) {
    if (isCompared(bytes)) {
      ValueComparison.check(name, written, reader.get(), keyed);
    } else if (!scalar) {
      reader.get();
    }
  }

  /** Checks a stored value whose reader may have another class. A failure to read it is therefore a warning. */
  void check(Object written, int bytes, Supplier<Object> reader) {
    compare(written, bytes, reader, e -> ValueWarnings.report(placeOf(e) + " cannot be read from its own JSON"));
  }

  /** Checks a sent value, if it can be read. A receiver that cannot read it says so, and an HTTP client need not. */
  void checkSent(Object written, int bytes, Supplier<Object> reader) {
    compare(written, bytes, reader, e -> { });
  }

  private void compare(Object written, int bytes, Supplier<Object> reader, Consumer<Throwable> unreadable) {
    if (!isCompared(bytes)) {
      return;
    }
    Object read;
    try {
      read = reader.get();
    } catch (Throwable e) { // also whatever a user's constructor or deserializer throws
      unreadable.accept(e);
      return;
    }
    ValueComparison.check(name, written, read, keyed);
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
    of(type).check(value, 0, () -> JacksonObjects.fromStored(JacksonObjects.toStored(value), type));
  }

  private boolean isCompared(int bytes) {
    return keyed || sample.takesNext(bytes);
  }

  /** Returns the innermost field that a failure names. Its message and the keys of maps may have users' data. */
  private String placeOf(Throwable failure) {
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

  /** Returns whether a type leads to a map whose keys have a class of the application, or to unknown subclasses. */
  private static boolean mayHaveKeys(JavaType type, Set<JavaType> visited) {
    if (type == null || isScalar(type) || type.isTypeOrSubTypeOf(JsonNode.class) || !visited.add(type)) {
      return false;
    }
    JavaType key = type.hasRawClass(Map.Entry.class) ? type.containedType(0) : type.getKeyType();
    if (visited.size() > MAX_TYPES || key != null && !isScalar(key) && !ValueFields.isOfJdk(key.getRawClass())) {
      return true;
    } else if (type.isArrayType()) {
      return mayHaveKeys(type.getContentType(), visited);
    } else if (ValueFields.isOfJdk(type.getRawClass())) {
      return type.getBindings().getTypeParameters().stream().anyMatch(argument -> mayHaveKeys(argument, visited));
    }
    try {
      return type.isAbstract() || mayHaveKeys(type.getSuperClass(), visited)
          || Arrays.stream(type.getRawClass().getDeclaredFields())
              .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
              .map(field -> TypeFactory.defaultInstance().resolveMemberType(field.getGenericType(), type.getBindings()))
              .anyMatch(field -> mayHaveKeys(field, visited));
    } catch (RuntimeException | LinkageError e) { // a field that is never written may name a missing class
      return true;
    }
  }
}
