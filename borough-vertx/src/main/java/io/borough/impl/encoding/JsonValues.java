package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.impl.codec.DataObjects;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.codec.sealed.Undeclared;
import io.borough.impl.exact.ExactValues;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.DatabindCodec;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;

/**
 * Converts objects into JSON bodies and back, by Jackson with the modules and settings of Vert.x's mapper. For typed
 * services; applications use {@link Codec#of(Class)}.
 *
 * <p>The methods throw {@link IllegalStateException} when jackson-databind is needed and is not on the class path.
 */
public final class JsonValues {
  private static final byte[] NULL = {'n', 'u', 'l', 'l'};

  private JsonValues() {}

  /**
   * Converts a method's result into a payload's body.
   *
   * @param value any object that Jackson can write, or null
   * @param type as which the other side reads it
   * @return null for null; an object as it is; any other value in an array
   * @throws IllegalArgumentException when the object has no JSON form that can be read again
   */
  public static JsonText toText(Object value, Type type) {
    byte[] json = write(value, type, null, true);
    return Arrays.equals(json, NULL) ? null : join(List.of(json));
  }

  /** Converts an object for which no type is declared, as {@link #toText(Object, Type)} does for its class. */
  public static JsonText toText(Object value) {
    return Undeclared.encode(() -> toText(value, value instanceof Buffer ? Buffer.class : value.getClass()));
  }

  /**
   * Converts a method's arguments into a payload's body. A map without an order of its own is sorted, so that the same
   * arguments make the same request: the order of {@link java.util.Map#of} differs from process to process.
   *
   * @param values objects that Jackson can write, or nulls
   * @param types as which the other side reads them
   * @return null for no value; a single object as it is; otherwise an array of the values
   * @throws IllegalArgumentException when an object has no JSON form that can be read again
   */
  public static JsonText toText(Object[] values, Type[] types) {
    if (values == null || values.length == 0) {
      return null;
    }
    byte[][] all = new byte[values.length][];
    SentArguments arguments = new SentArguments(values, types);
    Arrays.setAll(all, i -> write(values[i], types[i], arguments, true));
    return join(List.of(all)).madeOf(arguments);
  }

  /**
   * Converts a method's arguments into the form of {@link io.borough.impl.recording.DescribedCall#normalizedArguments}.
   *
   * @param values objects that Jackson can write, or nulls
   * @param types as which the other side reads them
   * @return a JSON array
   * @throws IllegalArgumentException when an object has no JSON form
   */
  public static Buffer toNormalized(Object[] values, List<Type> types) {
    String[] all = new String[values.length];
    int count = 0; // without the nulls at the end, which added parameters have
    for (int i = 0; i < all.length; i++) {
      requireDatabind(types.get(i));
      all[i] = values[i] == null ? "null" : OwnJson.isUsedFor(types.get(i))
          ? JacksonObjects.toNormalized(DataObjects.toJson(values[i], types.get(i)), Object.class)
          : JacksonObjects.toNormalized(values[i], types.get(i));
      count = all[i].equals("null") ? count : i + 1;
    }
    return Buffer.buffer("[" + String.join(",", Arrays.copyOf(all, count)) + "]");
  }

  private static byte[] write(Object value, Type type, SentArguments arguments, boolean isBody) {
    if (value == null) {
      return NULL;
    }
    requireDatabind(type);
    if (OwnJson.isUsedFor(type)) {
      return write(DataObjects.toJson(value, type), Object.class, arguments, isBody);
    }
    byte[] json = isBody ? JacksonObjects.toBody(value, type, arguments) : JacksonObjects.toSent(value, type);
    if (JacksonObjects.isUntyped(type)) {
      ExactValues.requireParts(value, false);
    } else if (arguments != null) {
      ExactValues.of(type).require(value, () -> JacksonObjects.decode(Buffer.buffer(json), type));
    } else {
      ExactValues.of(type).requireUnlessOneWay(value, () -> JacksonObjects.decode(Buffer.buffer(json), type));
    }
    return json;
  }

  private static JsonText join(List<byte[]> values) {
    if (values.size() == 1 && values.get(0)[0] == '{') {
      return JsonText.of(Buffer.buffer(values.get(0)));
    }
    int length = 1;
    for (byte[] value : values) {
      length += value.length + 1;
    }
    Buffer array = Buffer.buffer(length);
    values.forEach(value -> array.appendByte((byte) (array.length() == 0 ? '[' : ',')).appendBytes(value));
    return JsonText.of(array.appendByte((byte) ']'));
  }

  /**
   * Returns how many values a body has.
   *
   * @param body of a payload
   * @return the size of a JSON array, 1 for a JSON object, 0 for null and -1 for any other body
   */
  public static int count(Object body) {
    JsonText json = textOf(body);
    return body == null ? 0 : json == null ? -1 : json.isArray() ? json.size() : 1;
  }

  /**
   * Converts the body of a payload into values.
   *
   * @param body what {@link #toText(Object[], Type[])} returned on the other side, or its tree. An empty object also
   *     stands for no values
   * @param types of the values
   * @return as many values as types
   * @throws IllegalArgumentException when the body is something else, or a value would change by its conversion
   */
  public static Object[] fromBody(Object body, Type... types) {
    return fromBody(body, types, JsonReading.SENT, null);
  }

  /** Converts a body as a reading does, with the rule of each value or with null for no rules. */
  public static Object[] fromBody(Object body, Type[] types, JsonReading reading, NullRule[] nulls) {
    JsonText json = textOf(body);
    if (types.length == 0 && (body == null || json != null && json.size() == 0)) {
      return new Object[0];
    }
    int count = count(json == null ? body : json);
    if (count != types.length) {
      throw new IllegalArgumentException("expected " + types.length + " values as a JSON array, and got "
          + (count < 0 ? "another body" : count));
    }
    requireDatabind(types[0]);
    return JacksonObjects.decodeAll(json, types, reading, nulls);
  }

  private static JsonText textOf(Object body) {
    return body instanceof JsonText text ? text
        : body instanceof JsonObject object ? JsonText.of(object.toBuffer())
        : body instanceof JsonArray array ? JsonText.of(array.toBuffer()) : null;
  }

  /**
   * Converts a JSON value into an object.
   *
   * @param json a value as {@link JsonArray#getValue} returns it, or a {@link JsonText}
   * @param type the object's type, perhaps generic
   * @return the object; for null an empty {@link java.util.Optional} if that is the type, and otherwise null
   * @throws IllegalArgumentException when the value is no JSON of this type
   */
  public static Object fromValue(Object json, Type type) {
    return fromValue(json, type, JsonReading.SENT);
  }

  /** Converts a JSON value as a reading does. */
  public static Object fromValue(Object json, Type type, JsonReading reading) {
    if (json == null && type == Void.class) {
      return null; // needs no Jackson
    }
    requireDatabind(type);
    if (json instanceof JsonText text) {
      return JacksonObjects.decode(text.bytes(), type, reading);
    }
    return type == Object.class ? json : JacksonObjects.decodeAll(
        join(List.of(json == null ? NULL : JacksonObjects.toStored(json).getBytes())), new Type[] {type}, reading,
        null)[0];
  }

  /**
   * Writes an object as a line of JSON.
   *
   * @param value any object that Jackson can write; not null
   * @param type as which the other side reads it
   * @return JSON without line ends, and one behind it
   * @throws IllegalArgumentException when the object has no JSON form that can be read again
   */
  public static Buffer toLine(Object value, Type type) {
    byte[] line = write(value, type, null, false);
    for (int i = 0; i < line.length; i++) {
      if (line[i] == '\n') { // between two tokens, where an application writes raw JSON: within text it is escaped
        line[i] = ' ';
      }
    }
    return JsonText.of(Buffer.buffer(line.length + 1).appendBytes(line).appendByte((byte) '\n')).bytes();
  }

  /**
   * Reads what {@link #toLine} has written.
   *
   * @param line JSON text
   * @param type the object's type, perhaps generic
   * @param reading where the line comes from
   * @return the object; not null
   * @throws IllegalArgumentException when the text is no JSON of this type, or null
   */
  public static Object fromLine(Buffer line, Type type, JsonReading reading) {
    requireDatabind(type);
    Object value = JacksonObjects.decode(line, type, reading);
    if (value == null) {
      throw new IllegalArgumentException("JSON null has no value");
    }
    return value;
  }

  /**
   * Checks that Jackson can read values of a type, and that none of its classes loses a field.
   *
   * @param type perhaps generic
   * @param written whether Jackson also writes the values, and must read what it writes
   * @throws IllegalArgumentException with the class or field within the type, and the remedy
   */
  public static void requireKept(Type type, boolean written) {
    requireDatabind(type);
    ExactValues.requireType(type, written);
  }

  /** Returns whether a type is sent as the JSON that its data objects give themselves. */
  public static boolean hasOwnJson(Type type) {
    return OwnJson.isUsedFor(type);
  }

  /** Throws unless objects can be JSON here: {@link JacksonObjects} must not be touched then. */
  static void requireDatabind(Type type) {
    if (!(Json.CODEC instanceof DatabindCodec)) {
      throw new IllegalStateException(type.getTypeName() + " as JSON needs jackson-databind on the class path");
    }
  }
}
