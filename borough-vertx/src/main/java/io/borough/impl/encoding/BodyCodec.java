package io.borough.impl.encoding;

import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.JsonMappers;
import io.borough.impl.error.Failures;
import io.borough.impl.exact.ExactValues;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.DatabindCodec;

/**
 * Encodes the body of a payload into bytes with their kind, and decodes it. For messages between nodes; applications
 * use {@link io.borough.Payload}.
 *
 * <p>The kinds are part of the wire format and never change.
 */
public final class BodyCodec {
  /** No body; no bytes. */
  public static final byte KIND_NULL = 0;

  /** Bytes as they are. */
  public static final byte KIND_BUFFER = 1;

  /** Text in UTF-8. */
  public static final byte KIND_STRING = 2;

  /** The text of a JSON object. */
  public static final byte KIND_JSON_OBJECT = 3;

  /** The text of a JSON array. */
  public static final byte KIND_JSON_ARRAY = 4;

  /** What a registered codec made, with the name of its class. */
  public static final byte KIND_TYPED = 5;

  /** 1,024 registered classes: far more than an application has, and a leak of class loaders is noticed. */
  public static final int MAX_TYPES = 1_024;

  private static final int JSON_PART_BYTES = 48; // a map, a list, an entry or a value in memory, roughly

  private static final Encoded NOTHING = new Encoded(KIND_NULL, "", Buffer.buffer());

  /**
   * A body as bytes.
   *
   * @param kind one of the kinds above
   * @param typeName the class's name for {@link #KIND_TYPED}, else empty; never null
   * @param bytes never null; for a buffer the body itself, not a copy
   */
  public record Encoded(byte kind, String typeName, Buffer bytes) {}

  /** Stands for a result whose JSON was given up, so that its call fails where that of any large reply does. */
  public record TooLarge(RejectedException refusal) {}

  private BodyCodec() {}

  /**
   * Returns the default content type of a body.
   *
   * @param body a body or null
   * @return a media type; null for a null body
   * @throws IllegalArgumentException when no codec is registered for the body's class
   */
  public static String contentType(Object body) {
    if (body == null) {
      return null;
    }
    if (body instanceof Buffer) {
      return ContentTypes.OCTET_STREAM;
    }
    if (body instanceof String) {
      return ContentTypes.TEXT;
    }
    if (body instanceof JsonObject || body instanceof JsonArray || body instanceof JsonText || isPlainRecord(body)) {
      return ContentTypes.JSON;
    }
    TypedBodies.Registered<?> typed = TypedBodies.ofBody(body);
    Codec<?> codec = typed != null ? typed.codec() : BusBodies.of(body.getClass());
    return codec != null ? codec.contentType() : contentType(BusBodies.asJson(body));
  }

  /**
   * Encodes a body.
   *
   * @param body null, a buffer, a string, JSON, a record or an object of a registered class
   * @return its bytes with their kind
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when its class is not registered or its codec
   *     refuses it
   */
  public static Encoded encode(Object body) {
    if (body == null) {
      return NOTHING;
    }
    try {
      if (body instanceof Buffer buffer) {
        return new Encoded(KIND_BUFFER, "", buffer);
      }
      if (body instanceof String text) {
        return new Encoded(KIND_STRING, "", Codecs.STRING.encode(text));
      }
      if (body instanceof JsonObject json) {
        return new Encoded(KIND_JSON_OBJECT, "", bytesOf(json, Codecs.JSON));
      }
      if (body instanceof JsonArray json) {
        return new Encoded(KIND_JSON_ARRAY, "", bytesOf(json, Codecs.JSON_ARRAY));
      }
      if (body instanceof JsonText json && (json.isObject() || json.isArray())) {
        return new Encoded(json.isObject() ? KIND_JSON_OBJECT : KIND_JSON_ARRAY, "", json.bytes());
      }
      if (body instanceof TooLarge large) {
        throw large.refusal();
      }
      if (isPlainRecord(body)) {
        JsonText json = JsonValues.toText(body);
        if (json == null || !json.isObject()) {
          throw new IllegalArgumentException("its JSON is no object");
        }
        return new Encoded(KIND_JSON_OBJECT, "", json.bytes());
      }
      TypedBodies.Registered<?> typed = TypedBodies.ofBody(body);
      if (typed != null) {
        return new Encoded(KIND_TYPED, typed.type().getName(), typed.encode(body));
      }
      Codec<Object> ofBus = BusBodies.of(body.getClass());
      if (ofBus != null) {
        return new Encoded(KIND_TYPED, BusTypes.PREFIX + body.getClass().getName(), ofBus.encode(body));
      }
      Encoded tree = encode(BusBodies.asJson(body));
      if (Json.CODEC instanceof DatabindCodec) {
        ExactValues.requireParts(body, false);
      }
      return tree;
    } catch (RuntimeException e) { // also whatever a user's codec throws
      if (e instanceof RejectedException refusal && refusal.code() == ErrorCode.PAYLOAD_TOO_LARGE) {
        throw refusal;
      }
      throw ErrorCode.INVALID_ARGUMENT.failure(body.getClass().getName() + " as body: " + Failures.messageOf(e), e);
    }
  }

  /**
   * Encodes a body as release 14 does, for comparing it with a request whose reply is stored.
   *
   * @param body what {@link #encode} has encoded as JSON
   * @return its bytes with their kind; null if that release cannot encode it
   */
  public static Encoded encodeAsRelease14(Object body) {
    try {
      return body instanceof JsonText json ? encode(json.ofRelease14())
          : Json.CODEC instanceof DatabindCodec ? JsonMappers.asRelease14(() -> encode(body)) : encode(body);
    } catch (RuntimeException e) { // whatever a getter throws that only release 14 calls
      return null;
    }
  }

  /**
   * Decodes a body.
   *
   * @param kind one of the kinds above
   * @param typeName the class's name for {@link #KIND_TYPED}; not read otherwise
   * @param bytes its bytes; kept, not copied, when the body is a buffer
   * @return the body; null for {@link #KIND_NULL}; the bytes themselves for a class that is not registered here
   * @throws io.borough.error.RejectedException {@code FORMAT_TOO_NEW} for another kind, {@code INVALID_ARGUMENT} when
   *     the bytes are not of their kind
   */
  public static Object decode(byte kind, String typeName, Buffer bytes) {
    Object body = decodeKeepingText(kind, typeName, bytes);
    return body instanceof JsonText json ? json.tree() : body;
  }

  /**
   * Decodes a body as {@link #decode} does, except that JSON stays text until its reader names a type.
   *
   * @param kind one of the kinds above
   * @param typeName the class's name for {@link #KIND_TYPED}; not read otherwise
   * @param bytes its bytes; kept, not copied
   * @return the body, which for JSON is a {@link JsonText}
   */
  public static Object decodeKeepingText(byte kind, String typeName, Buffer bytes) {
    try {
      return switch (kind) {
        case KIND_NULL -> null;
        case KIND_BUFFER -> bytes;
        case KIND_STRING -> Codecs.STRING.decode(bytes);
        case KIND_JSON_OBJECT, KIND_JSON_ARRAY -> json(kind, bytes);
        case KIND_TYPED -> decodeTyped(typeName, bytes);
        default -> throw ErrorCode.FORMAT_TOO_NEW.failure("a body of kind " + kind);
      };
    } catch (BoroughException e) {
      throw e;
    } catch (Throwable e) { // also whatever a user's codec throws
      String message = "a body of kind " + kind + " " + typeName + ": " + Failures.messageOf(e);
      throw ErrorCode.INVALID_ARGUMENT.failure(message, e);
    }
  }

  /**
   * Estimates the memory that JSON takes when it is decoded, besides its text: {@code [{},{},…]} takes thirty times its
   * length.
   *
   * @param json any bytes
   * @return a number of bytes
   */
  public static long treeBytes(Buffer json) {
    long parts = 0;
    boolean quoted = false;
    byte[] bytes = json.getBytes();
    for (int i = 0; i < bytes.length; i++) {
      switch (bytes[i]) {
        case '\\' -> i++;
        case '"' -> quoted = !quoted;
        case '{', '[', ',', ':' -> parts += quoted ? 0 : 1;
        case 0, '/' -> {
          if (!quoted) { // UTF-16 or a comment, both of which Vert.x reads: quotes tell nothing any more
            return (parts + bytes.length - i) * JSON_PART_BYTES;
          }
        }
        default -> { }
      }
    }
    return parts * JSON_PART_BYTES;
  }

  private static JsonText json(byte kind, Buffer bytes) {
    JsonText json = JsonText.of(bytes);
    if (kind == KIND_JSON_OBJECT ? !json.isObject() : !json.isArray()) {
      throw new IllegalArgumentException("is JSON of another kind");
    }
    return json;
  }

  private static Object decodeTyped(String typeName, Buffer bytes) {
    TypedBodies.Registered<?> typed = TypedBodies.ofName(typeName);
    Codec<?> codec = typed != null ? typed.codec() : BusBodies.ofName(typeName);
    return codec == null ? bytes : codec.decode(bytes);
  }

  /** The mapper of Vert.x would drop the names of the variants within a tree. */
  private static <T> Buffer bytesOf(T tree, Codec<T> ofVertx) {
    if (!(Json.CODEC instanceof DatabindCodec) || JsonMappers.isAsRelease14()) {
      return ofVertx.encode(tree);
    }
    return JsonText.of(JacksonObjects.toStored(tree)).bytes(); // Jackson writes more than it reads
  }

  /** Returns whether a body is a record without a codec of its own: it is sent as a JSON object. */
  private static boolean isPlainRecord(Object body) {
    return body instanceof Record && TypedBodies.ofBody(body) == null;
  }
}
