package io.borough.verticles.gateway.syntax;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

/** Reads the headers of a request that several parts of the gateway need. */
public final class RequestHeaders {
  public static final String SEC_FETCH_SITE = "Sec-Fetch-Site";

  private RequestHeaders() {}

  /** Returns whether a browser has sent a request other than GET or HEAD: it adds one of these headers. */
  public static boolean isFromBrowser(HttpServerRequest request) {
    return request.headers().contains(HttpHeaders.ORIGIN) || request.headers().contains(SEC_FETCH_SITE);
  }

  /** Returns whether a name begins with a prefix, in any case. */
  public static boolean hasPrefix(String name, String prefix) {
    return name.regionMatches(true, 0, prefix, 0, prefix.length());
  }
}
