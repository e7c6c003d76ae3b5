package io.borough;

import io.borough.codec.Codec;
import io.borough.codec.StateCodecs;
import io.borough.impl.spi.RowTypes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * A row that a {@link ViewFunction} makes of an entry. Several rows may have the same key.
 *
 * @param key orders the row; at most {@code maxKeyBytes} - 30 bytes, where a zero byte counts twice
 * @param value what a reader gets without reading the entry; may be empty
 * @param amounts what the row adds to the sums of a view {@link ViewFunction#withTotals with totals}
 */
public record ViewRow(Buffer key, Buffer value, List<Long> amounts) {
  /** Refuses nulls. */
  public ViewRow {
    Objects.requireNonNull(key, "a row's key is null");
    Objects.requireNonNull(value, "a row's value is null");
    amounts = List.copyOf(amounts);
  }

  /**
   * Makes a row without amounts.
   *
   * @param key orders the row
   * @param value what a reader gets
   */
  public ViewRow(Buffer key, Buffer value) {
    this(key, value, List.of());
  }

  /**
   * Returns this row with what it adds to the view's sums.
   *
   * @param amounts one for each sum of {@link ViewFunction#withTotals}, in that order. Any other number of them makes
   *     the view stuck
   * @return a new row
   */
  public ViewRow counting(long... amounts) {
    return RowTypes.remade(this, new ViewRow(key, value, LongStream.of(amounts).boxed().toList()));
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
    return RowTypes.made(new ViewRow(keyOf(key), valueCodec(classOf(value)).encode(value)), classOf(key),
        classOf(value));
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

  @SuppressWarnings("unchecked") // the object is an instance of the class
  private static <T> Class<T> classOf(T object) {
    return (Class<T>) (object instanceof Buffer ? Buffer.class : object instanceof ZoneId ? ZoneId.class
        : object instanceof Enum<?> constant ? constant.getDeclaringClass() : object.getClass());
  }

  @SuppressWarnings("unchecked") // each codec is that of the class
  static <T> Codec<T> valueCodec(Class<T> type) {
    return (Codec<T>) (type == Buffer.class ? Codec.buffer() : type == String.class ? Codec.string()
        : type == JsonObject.class ? Codec.json() : type == JsonArray.class ? Codec.jsonArray()
        : StateCodecs.ofErased(type));
  }
}
