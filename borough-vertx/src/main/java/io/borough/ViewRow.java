package io.borough;

import io.borough.codec.Codec;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.spi.RowTypes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.ZoneId;
import java.util.Objects;

/**
 * A row that a {@link ViewFunction} makes of an entry. Several rows may have the same key.
 *
 * @param key orders the row; at most {@code maxKeyBytes} - 30 bytes, where a zero byte counts twice
 * @param value what a reader gets without reading the entry; may be empty
 */
public record ViewRow(Buffer key, Buffer value) {
  /** Refuses nulls. */
  public ViewRow {
    Objects.requireNonNull(key, "a row's key is null");
    Objects.requireNonNull(value, "a row's value is null");
  }

  /**
   * Makes a row of objects. For other codecs, pass their buffers.
   *
   * @param key as for {@link #keyOf}
   * @param value a buffer is stored as it is, a string as UTF-8, and any other object as JSON
   * @param <K> the key's type
   * @param <V> the value's type
   * @return the row
   * @throws IllegalArgumentException when the key or the value cannot be encoded
   */
  public static <K, V> ViewRow of(K key, V value) {
    Objects.requireNonNull(value, "a row's value is null");
    return RowTypes.made(new ViewRow(keyOf(key), StateCodecs.encodeErased(valueCodec(classOf(value)), value)),
        classOf(key), classOf(value));
  }

  /**
   * Encodes a key as {@link Codec#ordered} does, for a row or for the bound of a list. The bytes of a record are a
   * prefix of every record that begins with the same components.
   *
   * @param key a string, a buffer, a number, a time, a UUID, an enum's constant, or a record of these
   * @param <K> the key's type
   * @return bytes that sort as the keys do
   * @throws IllegalArgumentException when the key is of another type
   */
  public static <K> Buffer keyOf(K key) {
    Objects.requireNonNull(key, "a row's key is null");
    return Codec.ordered(classOf(key)).encode(key);
  }

  static <V> V valueAs(Class<V> type, Buffer value) {
    try {
      return valueCodec(type).decode(value);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("a view's row is no " + type.getSimpleName() + ". If the class has changed,"
          + " raise the view's version, and read the view when that version is built. " + e.getMessage(), e);
    }
  }

  @SuppressWarnings("unchecked") // the object is an instance of the class
  private static <T> Class<T> classOf(T object) {
    return (Class<T>) (object instanceof Buffer ? Buffer.class : object instanceof ZoneId ? ZoneId.class
        : object instanceof Enum<?> constant ? constant.getDeclaringClass() : object.getClass());
  }

  @SuppressWarnings("unchecked") // each codec is that of the class
  private static <T> Codec<T> valueCodec(Class<T> type) {
    return (Codec<T>) (type == Buffer.class ? Codec.buffer() : type == String.class ? Codec.string()
        : type == JsonObject.class ? Codec.json() : type == JsonArray.class ? Codec.jsonArray()
        : StateCodecs.ofErased(type));
  }
}
