package io.borough.verticles.gateway.connection;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.http.blob.EntityTags;
import io.borough.verticles.gateway.syntax.RequestHeaders;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import org.slf4j.Logger;

/** Turns failures into error responses. */
public final class HttpErrors {
  /**
   * Why a token is refused. It does not say which, so that an unauthenticated peer learns nothing of the tokens and
   * keys.
   */
  public static final String INVALID_TOKEN = "the token is unknown, expired, or not meant for this gateway";

  private static final String BEARER = "Bearer";
  private static final Logger LOG = EscapingLogger.of(HttpErrors.class);

  private HttpErrors() {}

  /**
   * Sends an error response, unless a response was started or the client has disconnected.
   *
   * @return completes when nothing of the response waits any more
   */
  public static Future<Void> send(HttpExchange exchange, Throwable cause) {
    return send(exchange.request(), cause, exchange.isOperator(), exchange.clusterId());
  }

  /** Sends an error response to a request that has no exchange. */
  public static void send(HttpServerRequest request, Throwable cause) {
    send(request, cause, false, null);
  }

  private static Future<Void> send(HttpServerRequest request, Throwable cause, boolean toOperator, String clusterId) {
    BoroughException failure = Failures.of(cause);
    if (!HttpResponses.isOpen(request.response())) {
      return Future.succeededFuture();
    }
    if (failure.code() == ErrorCode.INTERNAL) {
      LOG.warn("A request failed with an unexpected exception", cause);
    }
    HttpServerResponse response = request.response();
    response.headers().clear(); // they belong to the response that failed
    EntityTags.headersOf(failure, clusterId).forEach(response::putHeader);
    switch (failure.code()) {
      case UNAUTHORIZED -> challenge(request, "invalid_token", INVALID_TOKEN);
      case FORBIDDEN -> challenge(request, "insufficient_scope", "the token's roles or prefixes do not allow this");
      case CONTENT_TYPE_REFUSED -> {
        if (request.headers().contains(HttpHeaders.CONTENT_ENCODING)) { // RFC 9110, section 12.5.3
          response.putHeader(HttpHeaders.ACCEPT_ENCODING, HttpHeaders.IDENTITY);
        }
      }
      default -> { }
    }
    JsonObject body = toOperator ? Failures.toJsonWithMessage(failure) : failure.toJson();
    return HttpResponses.send(request, failure.httpStatus(), HttpResponses.JSON, body.toBuffer());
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
      HttpResponses.json(request, 405, failure.toJson().toBuffer());
    }
  }
}
