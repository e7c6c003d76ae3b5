package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.impl.codec.sealed.Undeclared;
import io.borough.impl.exact.ExactValues;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The JSON codecs of declared state, which refuse at once what they could write and never read. For actors'
 * declarations; applications use {@link Codec#of(Class)}.
 */
public final class StateCodecs {
  /** The classes that have passed the check. Every actor declares its state, and the check is slow. */
  private static final ClassValue<Boolean> CHECKED = new ClassValue<>() {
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
    CHECKED.get(type);
    return new StateJson<>(type, value -> JacksonObjects.toStored(value, type));
  }

  /**
   * Returns a codec for the values of a view's rows, whose types are not declared.
   *
   * @param type the class of an object
   * @param <T> the type
   * @return a codec with the bytes of {@link Codec#of(Class)}
   */
  public static <T> Codec<T> ofErased(Class<T> type) {
    JsonValues.requireDatabind(type);
    if (!JacksonObjects.isUntyped(type) && !Iterable.class.isAssignableFrom(type)
        && !Map.class.isAssignableFrom(type)) {
      return Codecs.jackson(type);
    }
    return Codecs.json(type, value -> {
      Buffer text = JacksonObjects.toStored(value);
      ExactValues.requireParts(value, true);
      return text;
    }, text -> JacksonObjects.fromUnseen(text, type));
  }

  /** Encodes the value of a view's row by the codec of its class. A variant of a sealed type keeps its name. */
  public static <T> Buffer encodeErased(Codec<T> codec, T value) {
    return Undeclared.encode(() -> codec.encode(value));
  }

  /**
   * Returns the type that a codec stores: as JSON if that is its content type, and otherwise as {@link Codec#ordered}.
   *
   * @param codec any codec
   * @return null for a codec that the application has implemented
   */
  public static Type typeOf(Codec<?> codec) {
    return codec instanceof Codecs.Typed<?> typed ? typed.type() : null;
  }

  /**
   * Decodes declared state. The schema check has seen the changes of its class, so no field counts as renamed.
   *
   * @param codec any codec
   * @param bytes as they are stored
   * @param <T> the type
   * @return the value
   */
  public static <T> T decodeDeclared(Codec<T> codec, Buffer bytes) {
    Type type = typeOf(codec);
    if (type == null || type == JsonObject.class || type == JsonArray.class
        || !codec.contentType().equals(ContentTypes.JSON)) {
      return codec.decode(bytes);
    }
    T value = JacksonObjects.fromStored(bytes, type);
    if (value == null) {
      throw new IllegalArgumentException("JSON null has no value");
    }
    return value;
  }

  /**
   * Names a stored key in a failure.
   *
   * @param keys its codec
   * @param key its bytes
   * @return "the key" with the decoded key, or with its percent-encoded bytes when they cannot be decoded
   */
  public static String describeKey(Codec<?> keys, Buffer key) {
    try {
      Object decoded = keys.decode(key);
      return "the key " + (decoded instanceof Buffer ? percentEncoded(key) : decoded);
    } catch (RuntimeException e) { // also anything that a user's codec throws
      return "the key " + percentEncoded(key);
    }
  }

  private static String percentEncoded(Buffer bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : bytes.getBytes()) {
      text.append(each > ' ' && each <= '~' && each != '%' ? Character.toString(each) : "%%%02X".formatted(each));
    }
    return text.toString();
  }

  /** Returns a codec that writes values as their declared type, which decides on the type ids of elements. */
  public static <T> Codec<T> generic(Class<?> reference, Type type) {
    GENERIC.get(reference).computeIfAbsent(type, StateCodecs::check);
    return new StateJson<>(type, value -> Buffer.buffer(JacksonObjects.toSent(value, type)));
  }

  /** Continues a sentence about a type that {@link JsonValues#requireKept} has refused. */
  public static String problemOf(RuntimeException refusal) {
    return (ExactValues.isOfChange(refusal) ? "would be changed by JSON: " : "cannot be read from JSON: ")
        + refusal.getMessage();
  }

  /** Checks the class of a declaration's {@link Codec#of(Class)}, which elsewhere may be meant only for reading. */
  public static void checkDeclared(Codec<?> codec) {
    if (codec instanceof Codecs.Typed<?> typed && !(codec instanceof StateJson<?>) && codec != Codecs.JSON
        && codec != Codecs.JSON_ARRAY && ContentTypes.JSON.equals(codec.contentType())) {
      ExactValues.of(typed.type()).requireClass();
    }
  }

  private static boolean check(Type type) {
    try {
      JsonValues.requireKept(type, true);
      return true;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(type.getTypeName() + " " + problemOf(e), e);
    }
  }
}
