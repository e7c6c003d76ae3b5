package io.borough.verticles.gateway.route;

import java.util.Set;

/**
 * What a route declares about the requests that it takes. {@link HeaderRules} refuses whatever else a request asks for,
 * unless it is harmless to ignore.
 *
 * @param writes whether the route may change something, so that an ignored condition could do harm
 * @param parts the parts of a request that the route acts on
 */
record Heeds(boolean writes, Set<Part> parts) {
  /** A part of a request that not every route acts on. */
  enum Part {
    /** The body. */
    BODY,
    /** {@code If-Match} and {@code If-None-Match}. */
    ENTITY_TAGS,
    /** {@code Idempotency-Key}. */
    REQUEST_ID,
    /** The content type, {@code Borough-*} and {@code X-*}, which the partition's handler gets. */
    HANDLER_HEADERS
  }

  /** Declares a route that changes nothing. */
  static Heeds reading(Part... parts) {
    return new Heeds(false, Set.of(parts));
  }

  /** Declares a route that may change something. */
  static Heeds writing(Part... parts) {
    return new Heeds(true, Set.of(parts));
  }

  boolean has(Part part) {
    return parts.contains(part);
  }
}
