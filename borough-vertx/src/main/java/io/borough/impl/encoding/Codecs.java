package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.impl.exact.ExactValues;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;

/** The codecs that come with Borough. Their bytes are part of the data format. */
public final class Codecs {
  public static final Codec<Buffer> BUFFER =
      of(Buffer.class, ContentTypes.OCTET_STREAM, Objects::requireNonNull, Objects::requireNonNull);
  public static final Codec<String> STRING = of(String.class, ContentTypes.TEXT, Codecs::toUtf8, Codecs::fromUtf8);
  public static final Codec<JsonObject> JSON = json(JsonObject.class, JsonObject::toBuffer, Codecs::toObject);
  public static final Codec<JsonArray> JSON_ARRAY = json(JsonArray.class, JsonArray::toBuffer, Codecs::toArray);
  public static final Codec<Long> INT64 =
      of(Long.class, ContentTypes.OCTET_STREAM, Codecs::toOrderedBytes, Codecs::fromOrderedBytes);

  /** A codec whose bytes follow from a type: they are its JSON, or else those of {@link Codec#ordered}. */
  interface Typed<T> extends Codec<T> {
    Type type();

    /** Encodes a key to look for, without the check that it would be read as it was written. */
    default Buffer encodeUnchecked(T value) {
      return encode(value);
    }
  }

  private Codecs() {}

  /** Returns whether a codec is one of Borough's, and writes JSON. */
  static boolean isJson(Codec<?> codec) {
    return codec instanceof Typed<?> && ContentTypes.JSON.equals(codec.contentType());
  }

  public static <T> Codec<T> jackson(Class<T> type) {
    Objects.requireNonNull(type, "type");
    JsonValues.requireDatabind(type);
    return new Checked<>(type, json(type, value -> {
      Buffer text = JacksonObjects.toStored(value, type);
      ExactValues.of(type).require(value, () -> JacksonObjects.fromStored(text, type));
      return text;
    }, bytes -> JacksonObjects.fromUnseen(bytes, type)));
  }

  /** The JSON codec of a class, which refuses to write what it would read as another value. */
  private record Checked<T>(Class<T> type, Codec<T> checked) implements Typed<T> {
    @Override
    public Buffer encode(T value) {
      return checked.encode(value);
    }

    @Override
    public Buffer encodeUnchecked(T value) {
      return JacksonObjects.toStored(Objects.requireNonNull(value, "value"), type);
    }

    @Override
    public T decode(Buffer bytes) {
      return checked.decode(bytes);
    }

    @Override
    public String contentType() {
      return ContentTypes.JSON;
    }
  }

  static <T> Codec<T> of(Type type, String contentType, Function<T, Buffer> encode, Function<Buffer, T> decode) {
    return new Typed<>() {
      @Override
      public Type type() {
        return type;
      }

      @Override
      public Buffer encode(T value) {
        return encode.apply(Objects.requireNonNull(value, "value"));
      }

      @Override
      public T decode(Buffer bytes) {
        return decode.apply(Objects.requireNonNull(bytes, "bytes"));
      }

      @Override
      public String contentType() {
        return contentType;
      }
    };
  }

  /** A codec of JSON text; what Jackson refuses becomes the exception that {@link Codec} promises. */
  static <T> Codec<T> json(Type type, Function<T, Buffer> encode, Function<Buffer, T> decode) {
    return of(
        type,
        ContentTypes.JSON,
        value -> {
          try {
            return JsonText.of(encode.apply(value)).bytes(); // Jackson writes more than it reads
          } catch (EncodeException e) {
            throw new IllegalArgumentException("has no JSON form: " + e.getMessage(), e);
          } catch (StackOverflowError e) {
            throw tooDeep();
          }
        },
        bytes -> {
          try {
            T value = decode.apply(bytes);
            if (value == null) {
              throw new IllegalArgumentException("JSON null has no value");
            }
            return value;
          } catch (DecodeException | ClassCastException e) { // a cast: JSON of another kind
            throw new IllegalArgumentException("is not such JSON: " + e.getMessage(), e);
          }
        });
  }

  /** Returns the refusal of a value whose levels have exhausted the stack before Jackson's limit was reached. */
  static IllegalArgumentException tooDeep() {
    return new JsonDepth.StackExhausted();
  }

  private static JsonObject toObject(Buffer bytes) {
    return (JsonObject) JsonText.tree(bytes);
  }

  private static JsonArray toArray(Buffer bytes) {
    return (JsonArray) JsonText.tree(bytes);
  }

  private static Buffer toUtf8(String text) {
    try {
      ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      byte[] exact = new byte[bytes.remaining()];
      bytes.get(exact);
      return Buffer.buffer(exact);
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the text has half a surrogate pair and no UTF-8 form", e);
    }
  }

  private static String fromUtf8(Buffer bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes())).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the bytes are not UTF-8", e);
    }
  }

  private static Buffer toOrderedBytes(Long number) {
    return Buffer.buffer(Long.BYTES).appendLong(number ^ Long.MIN_VALUE); // flipped, so that -1 comes before 0
  }

  private static Long fromOrderedBytes(Buffer bytes) {
    if (bytes.length() != Long.BYTES) {
      throw new IllegalArgumentException("a number has 8 bytes, not " + bytes.length());
    }
    return bytes.getLong(0) ^ Long.MIN_VALUE;
  }
}
