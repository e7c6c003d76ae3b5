package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.reflect.JdkClasses;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.DatabindCodec;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Function;

/** The codecs of the bodies that the event bus takes, and that have no kind of their own. Thread: any. */
final class BusBodies {
  private BusBodies() {}

  private record Functions(Function<Object, Buffer> encoder, Function<Buffer, ?> decoder, String contentType)
      implements Codec<Object> {
    @Override
    public Buffer encode(Object value) {
      return encoder.apply(value);
    }

    @Override
    public Object decode(Buffer bytes) {
      return decoder.apply(bytes);
    }
  }

  /** Returns the codec of a class, or null when the bus has none. */
  static Codec<Object> of(Class<?> type) {
    Function<String, ?> scalar = BusTypes.SCALARS.get(type);
    if (scalar != null) {
      return new Functions(value -> Codecs.STRING.encode(value.toString()), scalar.compose(Codecs.STRING::decode),
          ContentTypes.TEXT);
    } else if (type == byte[].class) {
      return new Functions(value -> Buffer.buffer((byte[]) value), Buffer::getBytes, ContentTypes.OCTET_STREAM);
    }
    MessageCodec<Object, ?> codec = BusTypes.codecOf(type);
    return codec == null ? null : new Functions(value -> {
      Buffer bytes = Buffer.buffer();
      codec.encodeToWire(bytes, value);
      return bytes;
    }, bytes -> Objects.requireNonNull(codec.decodeFromWire(0, bytes),
        () -> "the MessageCodec " + codec.name() + " decodes nothing from the wire"), ContentTypes.OCTET_STREAM);
  }

  /** Returns the codec for the type name that came with a body, or null. */
  static Codec<Object> ofName(String typeName) {
    Class<?> type =
        typeName.startsWith(BusTypes.PREFIX) ? BusTypes.named(typeName.substring(BusTypes.PREFIX.length())) : null;
    return type == null ? null : of(type);
  }

  /** Returns a map as a JSON object and a list as a JSON array. Throws for any other body. */
  static Object asJson(Object body) {
    if (body instanceof Map<?, ?> map) {
      JsonObject json = new JsonObject();
      map.forEach((key, value) -> json.put(nameOf(key), value));
      if (json.size() < map.size()) {
        throw new IllegalArgumentException("two keys of the map have the same text");
      }
      return json;
    } else if (body instanceof List<?> list) {
      return new JsonArray(list);
    }
    throw new IllegalArgumentException("no codec is registered for a body of " + body.getClass().getName()
        + (body instanceof ReadStream || body instanceof Flow.Publisher
            ? ": attach a stream by Payload.stream or Payload.items" : ""));
  }

  /** A key of the application's class has the text from which Jackson reads it. */
  private static String nameOf(Object key) {
    boolean isOwn = key != null && !(key instanceof Enum<?>) && !JdkClasses.isOfJdk(key.getClass())
        && Json.CODEC instanceof DatabindCodec && !JsonMappers.isAsRelease14();
    return !isOwn ? String.valueOf(key)
        : JacksonObjects.toStored(Map.of(key, 0)).toJsonObject().fieldNames().iterator().next();
  }
}
