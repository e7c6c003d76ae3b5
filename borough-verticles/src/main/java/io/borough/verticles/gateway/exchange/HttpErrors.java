package io.borough.verticles.gateway.exchange;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.verticles.gateway.syntax.RequestHeaders;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import org.slf4j.Logger;

/** Turns failures into error responses, and defines the HTTP status of each error code. */
public final class HttpErrors {
  /**
   * Why a token is refused. It does not say which, so that an unauthenticated peer learns nothing of the tokens and
   * keys.
   */
  public static final String INVALID_TOKEN = "the token is unknown, expired, or not meant for this gateway";

  private static final String BEARER = "Bearer";
  private static final Logger LOG = EscapingLogger.of(HttpErrors.class);
  private static final String RETRY_AFTER_S = "1";

  private HttpErrors() {}

  /** Returns the HTTP status of an error code. */
  static int statusOf(ErrorCode code) {
    return switch (code) {
      case UNAUTHORIZED -> 401;
      case FORBIDDEN, ORIGIN_REFUSED -> 403;
      case NOT_FOUND, NO_SUCH_ROUTE -> 404;
      case METHOD_NOT_ALLOWED -> 405;
      case REVISION_MISMATCH -> 412;
      case VALUE_TOO_LARGE, BATCH_TOO_LARGE, PAYLOAD_TOO_LARGE -> 413;
      case CONTENT_TYPE_REFUSED -> 415;
      case HOST_REFUSED -> 421; // Misdirected Request; 403 would suggest missing credentials
      case OVERLOADED -> 429;
      case HANDLER_FAILED, TURN_FAILED, ACTIVATION_FAILED -> 500;
      case NO_HANDLER, UNSUPPORTED -> 501;
      case READ_TIMEOUT -> 504;
      default -> switch (code.number() / 100) {
        case 1 -> 400;
        case 2 -> 503;
        case 3 -> 504;
        default -> 500; // 4xx: a disk failed, possibly after the write was logged
      };
    };
  }

  /** Returns the body of an error response. */
  public static JsonObject json(BoroughException failure) {
    if (failure instanceof HandlerException refusal) {
      return refusal.toJson();
    }
    JsonObject json = new JsonObject().put("code", failure.code().name()).put("number", failure.code().number())
        .put("message", failure.getMessage());
    if (failure instanceof RejectedException rejected) {
      rejected.storedBody()
          .ifPresent(body -> json.put("storedBody", Base64.getEncoder().encodeToString(body.getBytes())));
    }
    return json;
  }

  /**
   * Sends an error response, unless a response was started or the client has disconnected.
   *
   * @return completes when nothing of the response waits any more
   */
  public static Future<Void> send(HttpServerRequest request, Throwable cause) {
    BoroughException failure = Failures.of(cause);
    if (!HttpResponses.isOpen(request.response())) {
      return Future.succeededFuture();
    }
    if (failure.code() == ErrorCode.INTERNAL) {
      LOG.warn("A request failed with an unexpected exception", cause);
    }
    HttpServerResponse response = request.response();
    response.headers().clear(); // they belong to the response that failed
    switch (failure.code()) {
      case OVERLOADED -> response.putHeader(HttpHeaders.RETRY_AFTER, RETRY_AFTER_S);
      case UNAUTHORIZED -> challenge(request, "invalid_token", INVALID_TOKEN);
      case FORBIDDEN -> challenge(request, "insufficient_scope", "the token's roles or prefixes do not allow this");
      case CONTENT_TYPE_REFUSED -> {
        if (request.headers().contains(HttpHeaders.CONTENT_ENCODING)) { // RFC 9110, section 12.5.3
          response.putHeader(HttpHeaders.ACCEPT_ENCODING, HttpHeaders.IDENTITY);
        }
      }
      case REVISION_MISMATCH -> putCurrent(response, failure);
      default -> { }
    }
    return HttpResponses.send(request, failure instanceof HandlerException refusal ? refusal.status()
        : statusOf(failure.code()), HttpResponses.JSON, json(failure).toBuffer());
  }

  /** Returns whether a request has credentials of the scheme {@code Bearer}. */
  public static boolean hasToken(HttpServerRequest request) {
    String authorization = request.getHeader(HttpHeaders.AUTHORIZATION);
    return authorization != null && RequestHeaders.hasPrefix(authorization, BEARER + " ");
  }

  /** Asks for a token. A request without one gets no error code (RFC 6750, section 3.1). */
  private static void challenge(HttpServerRequest request, String error, String description) {
    request.response().putHeader("WWW-Authenticate", BEARER + " realm=\"borough\""
        + (hasToken(request) ? ", error=\"" + error + "\", error_description=\"" + description + "\"" : ""));
  }

  /** Responds that a path does not allow the request's method. */
  public static void methodNotAllowed(HttpServerRequest request, String allowed) {
    if (HttpResponses.isOpen(request.response())) {
      request.response().putHeader(HttpHeaders.ALLOW, allowed);
      BoroughException failure = ErrorCode.METHOD_NOT_ALLOWED.failure("this path allows " + allowed);
      HttpResponses.json(request, 405, json(failure).toBuffer());
    }
  }

  private static void putCurrent(HttpServerResponse response, BoroughException failure) {
    if (failure instanceof RejectedException rejected && rejected.currentRevision().orElse(0) > 0) {
      response.putHeader(HttpHeaders.ETAG, Preconditions.EntityTags.of(rejected.currentRevision().getAsLong()));
    }
  }
}
