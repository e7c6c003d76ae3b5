package io.borough.verticles.gateway.connection;

import io.borough.error.ErrorCode;
import io.borough.impl.http.blob.EntityTags;
import io.borough.verticles.gateway.route.GatewayNode;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.OptionalLong;

/**
 * The conditions of a request on the key's revision (RFC 9110, section 13).
 *
 * @param ifMatch null when absent
 * @param ifNoneMatch null when absent; {@code *} for a write
 */
public record Preconditions(EntityTags ifMatch, EntityTags ifNoneMatch) {
  /** Matches any revision of an existing key: see {@link GatewayNode#partition}. */
  private static final long PRESENT = -1;

  private static final long ABSENT = 0;

  public static Preconditions ofRead(MultiMap headers) {
    return new Preconditions(EntityTags.parse("If-Match", headers.getAll(HttpHeaders.IF_MATCH)),
        EntityTags.parse("If-None-Match", headers.getAll(HttpHeaders.IF_NONE_MATCH)));
  }

  /**
   * Parses the headers of a write.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for conditions that writes do not support
   */
  public static Preconditions ofWrite(HttpMethod method, MultiMap headers) {
    Preconditions conditions = ofRead(headers);
    EntityTags absent = conditions.ifNoneMatch();
    if (absent != null && (method == HttpMethod.DELETE || !absent.any() || conditions.ifMatch() != null)) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "If-None-Match: a PUT takes it as *, without If-Match, and a DELETE does not take it");
    }
    return conditions;
  }

  /**
   * Gives the response to a read the entity tag of what was found, and sends the response if a condition decides it.
   *
   * @return whether it was sent: 304 when the client's copy is current, 412 when the client wants another revision
   */
  public boolean decide(HttpExchange exchange, long revision) {
    if (ifMatch != null && !ifMatch.hasRevision(exchange.clusterId(), revision)) {
      exchange.fail(ErrorCode.mismatch(revision, "the key has revision " + revision));
      return true;
    }
    String tag = EntityTags.of(exchange.clusterId(), revision);
    exchange.response().putHeader(HttpHeaders.ETAG, tag).putHeader(HttpResponses.REVISION, Long.toString(revision));
    if (ifNoneMatch != null && ifNoneMatch.hasWeakOrStrong(tag)) {
      HttpResponses.empty(exchange.request(), 304);
      return true;
    }
    return false;
  }

  public boolean isNone() {
    return ifMatch == null && ifNoneMatch == null;
  }

  /** Returns the revision for a compare-and-put; empty when it depends on the current revision. */
  public OptionalLong expected(String clusterId) {
    if (ifNoneMatch != null) {
      return OptionalLong.of(ABSENT);
    }
    return ifMatch.any() ? OptionalLong.of(PRESENT) : ifMatch.onlyRevision(clusterId);
  }
}
