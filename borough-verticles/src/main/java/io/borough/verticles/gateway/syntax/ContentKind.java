package io.borough.verticles.gateway.syntax;

import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.impl.codec.JsonLimits;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.error.Failures;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The kind of a request's body, by its content type. */
public enum ContentKind {
  /** JSON: an object or array becomes the payload's body; other values are only streamed. */
  JSON,
  /** Text in UTF-8 or in the charset of the content type. */
  TEXT,
  /** Bytes, which are only streamed. */
  BYTES;

  private static final String JSON_TYPE = "application/json";
  private static final String CHARSET = "charset=";
  private static final String FORM = "application/x-www-form-urlencoded";

  /**
   * Returns the content type by which the body of a request to a handler is read, or null. A call of a service has JSON
   * also under the type of a form, which {@code curl -d} sends: no web page's form can set the method's header.
   *
   * @param methodInPath whether the path names a method. A form can do that, so it counts only for programs
   */
  public static String contentType(HttpServerRequest request, boolean methodInPath) {
    String given = request.getHeader(HttpHeaders.CONTENT_TYPE);
    return given != null && mediaType(given).equals(FORM)
        && (request.headers().contains(ServiceActor.METHOD) || methodInPath && !RequestHeaders.isFromBrowser(request))
        ? JSON_TYPE : given;
  }

  private static String mediaType(String contentType) {
    return contentType.split(";", 2)[0].trim().toLowerCase(Locale.ROOT);
  }

  /** Returns the kind of a content type; null counts as bytes. */
  public static ContentKind of(String contentType) {
    if (contentType == null) {
      return BYTES;
    }
    String type = mediaType(contentType);
    return type.equals("application/json") || type.endsWith("+json") ? JSON : type.startsWith("text/") ? TEXT : BYTES;
  }

  /**
   * Returns the body of a payload.
   *
   * @return null when the bytes are only streamed
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the bytes are not of this kind
   */
  public Object body(Buffer bytes, String contentType) {
    return switch (this) {
      case JSON -> json(bytes);
      case TEXT -> text(bytes, contentType);
      case BYTES -> null;
    };
  }

  private static JsonText json(Buffer bytes) {
    try {
      JsonText value = bytes.length() == 0 ? null : JsonText.compact(bytes);
      return value != null && (value.isObject() || value.isArray()) ? value : null;
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "the body " + JsonLimits.problem(e, "is not JSON: " + JsonArrayReader.firstLine(Failures.messageOf(e))));
    }
  }

  private static String text(Buffer bytes, String contentType) {
    Charset charset = charset(contentType);
    try {
      return charset.newDecoder().decode(ByteBuffer.wrap(bytes.getBytes())).toString();
    } catch (CharacterCodingException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the body is not text in " + charset);
    }
  }

  private static Charset charset(String contentType) {
    for (String parameter : contentType.split(";")) {
      String text = parameter.trim();
      if (text.regionMatches(true, 0, CHARSET, 0, CHARSET.length())) {
        String name = text.substring(CHARSET.length()).replace("\"", "").trim();
        try {
          return Charset.forName(name);
        } catch (IllegalArgumentException e) {
          throw ErrorCode.INVALID_ARGUMENT.failure("content-type: unknown charset: " + name);
        }
      }
    }
    return StandardCharsets.UTF_8;
  }
}
