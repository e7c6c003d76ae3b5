package io.borough.codec;

import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The JSON codecs of declared state, which refuse at once what they could write and never read. For actors'
 * declarations; applications use {@link Codec#of(Class)}.
 */
public final class StateCodecs {
  /** Whether a class has values that name their class. Every actor declares its state, and the check is slow. */
  private static final ClassValue<Boolean> NAMES_CLASSES = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      if (type.getTypeParameters().length > 0) {
        throw new IllegalArgumentException(type.getName() + " lacks its type arguments: give the codec"
            + " Codec.generic(new TypeReference<" + type.getSimpleName() + "<...>>() {})");
      }
      return check(type);
    }
  };

  /** The same for generic types, by the class that names them, whose loader can then be collected. */
  private static final ClassValue<Map<Type, Boolean>> GENERIC = new ClassValue<>() {
    @Override
    protected Map<Type, Boolean> computeValue(Class<?> reference) {
      return new ConcurrentHashMap<>(2);
    }
  };

  private StateCodecs() {}

  /**
   * Returns a codec with the bytes of {@link Codec#of(Class)}.
   *
   * @param type a class without type parameters
   * @param <T> the type
   * @return the codec
   * @throws IllegalArgumentException when Jackson cannot read the class
   */
  public static <T> Codec<T> of(Class<T> type) {
    return json(type, JacksonObjects::toStored, NAMES_CLASSES.get(type));
  }

  /** Returns a codec that writes values as their declared type, which decides on the type marks of elements. */
  static <T> Codec<T> generic(Class<?> reference, Type type) {
    return json(type, value -> Buffer.buffer(JacksonObjects.toSent(value, type, false)),
        GENERIC.get(reference).computeIfAbsent(type, StateCodecs::check));
  }

  private static boolean check(Type type) {
    try {
      return JsonValues.requireReadable(type, true);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(type.getTypeName() + " cannot be read from JSON: " + e.getMessage(), e);
    }
  }

  private static <T> Codec<T> json(Type type, Function<T, Buffer> write, boolean readBack) {
    return Codecs.json(value -> {
      Buffer text = write.apply(value);
      if (readBack) { // Jackson also writes a class that @JsonSubTypes does not list
        JacksonObjects.fromStored(text, type);
      }
      if (text.length() == 4 && text.toString().equals("null")) {
        throw new IllegalArgumentException("JSON null has no value");
      }
      return text;
    }, text -> JacksonObjects.fromStored(text, type));
  }
}
