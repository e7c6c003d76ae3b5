package io.borough.cluster.impl.value;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** An object as bytes: a letter for its type, and its content. Numbers are big-endian. */
final class ValueCodec {
  private ValueCodec() {}

  static Buffer encode(Object value) throws IOException {
    if (value instanceof String text && StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      return typed('T').appendString(text); // half a surrogate pair survives only serialization
    } else if (value instanceof Boolean truth) {
      return typed('Z').appendByte((byte) (truth ? 1 : 0));
    } else if (value instanceof Byte number) {
      return typed('B').appendByte(number);
    } else if (value instanceof Short number) {
      return typed('S').appendShort(number);
    } else if (value instanceof Character character) {
      return typed('C').appendUnsignedShort(character);
    } else if (value instanceof Integer number) {
      return typed('I').appendInt(number);
    } else if (value instanceof Long number) {
      return typed('J').appendLong(number);
    } else if (value instanceof Float number) {
      return typed('F').appendInt(Float.floatToIntBits(number));
    } else if (value instanceof Double number) {
      return typed('D').appendLong(Double.doubleToLongBits(number));
    } else if (value instanceof byte[] bytes) {
      return typed('Y').appendBytes(bytes);
    } else if (value instanceof Buffer buffer) {
      return typed('U').appendBuffer(buffer);
    } else if (value instanceof JsonObject json && value.getClass() == JsonObject.class) {
      requireFinite(json);
      return typed('O').appendBuffer(json.toBuffer());
    } else if (value instanceof JsonArray json && value.getClass() == JsonArray.class) {
      requireFinite(json);
      return typed('A').appendBuffer(json.toBuffer());
    } else if (value instanceof ClusterSerializable own) {
      Buffer name = Buffer.buffer(value.getClass().getName());
      Buffer content = Buffer.buffer();
      own.writeToBuffer(content);
      return typed('V').appendUnsignedShort(name.length()).appendBuffer(name).appendBuffer(content);
    }
    return typed('L').appendBytes(serialize(value));
  }

  static byte[] serialize(Object value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(value);
    }
    return bytes.toByteArray();
  }

  /** Returns an object that shares no memory with the bytes. */
  static Object decode(Buffer bytes, AllowedClasses allowed) throws IOException, ReflectiveOperationException {
    Buffer content = bytes.slice(1, bytes.length());
    Object value = switch (bytes.getByte(0)) {
      case 'T' -> content.toString();
      case 'Z' -> sized(content, 1).getByte(0) != 0;
      case 'B' -> sized(content, 1).getByte(0);
      case 'S' -> sized(content, 2).getShort(0);
      case 'C' -> (char) sized(content, 2).getUnsignedShort(0);
      case 'I' -> sized(content, 4).getInt(0);
      case 'J' -> sized(content, 8).getLong(0);
      case 'F' -> sized(content, 4).getFloat(0);
      case 'D' -> sized(content, 8).getDouble(0);
      case 'Y' -> content.getBytes();
      case 'U' -> Buffer.buffer(content.getBytes());
      case 'O' -> new JsonObject(content);
      case 'A' -> new JsonArray(content);
      case 'V' -> readClusterSerializable(content, allowed);
      case 'L' -> GuardedInput.read(content.getBytes(), allowed);
      default -> throw new InvalidObjectException("its type " + bytes.getUnsignedByte(0) + " is unknown");
    };
    if (value == null) {
      throw new InvalidObjectException("it is read as null");
    }
    return value;
  }

  static Buffer typed(char type) {
    return Buffer.buffer().appendByte((byte) type);
  }

  private static Buffer sized(Buffer content, int length) throws IOException {
    if (content.length() != length) {
      throw new InvalidObjectException("it has " + content.length() + " bytes instead of " + length);
    }
    return content;
  }

  private static ClusterSerializable readClusterSerializable(Buffer content, AllowedClasses allowed)
      throws IOException, ReflectiveOperationException {
    int start = 2 + content.getUnsignedShort(0);
    Constructor<? extends ClusterSerializable> constructor =
        allowed.load(content.getString(2, start)).asSubclass(ClusterSerializable.class).getDeclaredConstructor();
    constructor.trySetAccessible();
    ClusterSerializable value = constructor.newInstance();
    allowed.read(value, Buffer.buffer(content.getBytes(start, content.length())));
    return value;
  }

  /** JSON has no NaN and no infinity: they would come back as text. */
  private static void requireFinite(Object json) throws IOException {
    if ((json instanceof Double || json instanceof Float) && !Double.isFinite(((Number) json).doubleValue())) {
      throw new InvalidObjectException("JSON cannot hold the number " + json);
    }
    Iterable<?> children = json instanceof JsonObject object ? object.getMap().values()
        : json instanceof Map<?, ?> map ? map.values()
        : json instanceof JsonArray array ? array.getList()
        : json instanceof List<?> list ? list : List.of();
    for (Object child : children) {
      requireFinite(child);
    }
  }
}
