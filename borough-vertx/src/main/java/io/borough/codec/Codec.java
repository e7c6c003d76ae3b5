package io.borough.codec;

import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.impl.encoding.Codecs;
import io.borough.impl.encoding.ContentTypes;
import io.borough.impl.encoding.OrderedCodecs;
import io.borough.impl.encoding.StateCodecs;
import io.borough.impl.encoding.TypedBodies;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/**
 * Encodes values of one type into bytes and decodes them.
 *
 * <p>Thread: used on many threads at once, so an implementation keeps no state. Neither method is given null or may
 * return it. A codec refuses what it cannot encode or decode with {@link IllegalArgumentException}; other exceptions
 * have the same effect.
 *
 * <p>As a codec of keys, its bytes decide the order of scans: {@link #string()} orders as UTF-8, {@link #int64()} by
 * number, the JSON codecs in no useful way. With a JSON codec, equal keys find one entry of a table, a typed partition
 * or a typed turn, although {@link #encode} gives them different bytes.
 *
 * @param <T> the type
 */
public interface Codec<T> {
  /**
   * Encodes a value.
   *
   * @param value not null
   * @return its bytes; not null
   * @throws IllegalArgumentException when the value cannot be encoded
   */
  Buffer encode(T value);

  /**
   * Decodes a value.
   *
   * @param bytes what {@link #encode(Object)} made, or anything else; not to be changed
   * @return the value; not null
   * @throws IllegalArgumentException when no value has these bytes
   */
  T decode(Buffer bytes);

  /**
   * Returns the content type of a request whose body has this codec.
   *
   * @return a media type; {@code application/octet-stream} by default
   */
  default String contentType() {
    return ContentTypes.OCTET_STREAM;
  }

  /**
   * Returns the codec that keeps bytes as they are and does not copy them.
   *
   * @return the codec of buffers
   */
  static Codec<Buffer> buffer() {
    return Codecs.BUFFER;
  }

  /**
   * Returns the codec of text in UTF-8. It refuses text with an unpaired surrogate, and bytes that are not UTF-8.
   *
   * @return the codec of strings
   */
  static Codec<String> string() {
    return Codecs.STRING;
  }

  /**
   * Turns a JSON object into its text in UTF-8. A number with a fraction is decoded as a {@link Double}, or as a {@link
   * java.math.BigDecimal} where a double would be another number.
   *
   * @return the codec of JSON objects
   */
  static Codec<JsonObject> json() {
    return Codecs.JSON;
  }

  /**
   * Turns a JSON array into its text in UTF-8.
   *
   * @return the codec of JSON arrays
   */
  static Codec<JsonArray> jsonArray() {
    return Codecs.JSON_ARRAY;
  }

  /**
   * Turns a number into 8 bytes, most significant first with the sign bit flipped, so that the bytes order as the
   * numbers do, negative ones too.
   *
   * @return the codec of 64-bit numbers
   */
  static Codec<Long> int64() {
    return Codecs.INT64;
  }

  /**
   * Turns objects of a class into JSON by Jackson, with the modules and settings of Vert.x's mapper ({@code
   * DatabindCodec.mapper()}); {@code Optional} and {@code java.time} need no module. It reads null for a primitive as
   * 0 or false, and refuses a fraction for an integer. It skips unknown fields and reads missing ones as null or 0, but
   * refuses an object that has both, as after a rename, unless it is the codec of declared state.
   *
   * @param type a class that Jackson can write and read, such as a record
   * @param <T> the type
   * @return a codec of that class
   * @throws IllegalStateException when jackson-databind is not on the class path
   */
  static <T> Codec<T> of(Class<T> type) {
    return Codecs.jackson(type);
  }

  /**
   * Turns objects of a generic type into JSON, as {@link #of(Class)} does for a class: {@code Codec.generic(new
   * TypeReference<List<Item>>() {})}.
   *
   * @param type a type that Jackson can write and read
   * @param <T> the type
   * @return a codec of that type
   * @throws IllegalArgumentException when Jackson cannot read the type
   * @throws IllegalStateException when jackson-databind is not on the class path
   */
  static <T> Codec<T> generic(TypeReference<T> type) {
    return StateCodecs.generic(type.getClass(), type.getType());
  }

  /**
   * Returns a codec of keys whose bytes sort as the keys do. Strings sort by their code points, a {@code UUID} as its
   * text does, the constants of an enum by their names, and records by one component after the other.
   *
   * <p>A {@code BigDecimal} keeps its scale, so 1.0 and 1.00 are two keys, side by side. A record is refused when it is
   * encoded if its constructor or an accessor would change it.
   *
   * @param type a primitive or its wrapper, {@code String}, {@code BigInteger}, {@code BigDecimal}, {@code UUID},
   *     {@code Instant}, {@code Duration}, {@code LocalDate}, {@code LocalTime}, {@code LocalDateTime}, {@code Year},
   *     {@code YearMonth}, {@code MonthDay}, {@code Buffer}, an enum, or a record whose components have these types
   * @param <T> the type
   * @return a codec of that class
   * @throws IllegalArgumentException for another class
   */
  static <T> Codec<T> ordered(Class<T> type) {
    return OrderedCodecs.of(type);
  }

  /**
   * Registers a class, so that its objects can be bodies of requests and replies in this process.
   *
   * <p>Objects must be of exactly this class, not of a subclass. The class's name is sent with the bytes: a receiver
   * that has registered a class of the same name gets the object, another one a {@link Buffer}. Registering a class
   * again replaces its codec. At most 1,024 classes can be registered.
   *
   * @param type a class whose name has at most 512 characters; not one that a payload takes by itself
   * @param codec its codec
   * @param <T> the type
   * @throws IllegalArgumentException when the class cannot be registered or too many are
   */
  static <T> void register(Class<T> type, Codec<T> codec) {
    TypedBodies.register(type, codec);
  }

  /**
   * Removes a registered class, so that its class loader can be collected. Does nothing when the class is not
   * registered.
   *
   * @param type the class
   */
  static void unregister(Class<?> type) {
    TypedBodies.unregister(type);
  }
}
