package io.borough.impl.http.route;

import io.borough.error.ErrorCode;
import io.borough.impl.client.exchange.ExchangeHeader;
import io.borough.impl.codec.BusTypes;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import java.util.Map;

/** The headers that a handler and an HTTP client exchange. */
public final class PassedHeaders {
  private PassedHeaders() {}

  /**
   * Copies the headers that pass between HTTP and payloads, in both directions: the content type, {@code Borough-*} and
   * {@code X-*}.
   *
   * @throws io.borough.error.BoroughException {@code HANDLER_FAILED} when a header has characters that HTTP forbids
   */
  public static void copy(MultiMap from, MultiMap to) {
    for (Map.Entry<String, String> header : from) {
      String name = header.getKey();
      try {
        if (name.equalsIgnoreCase(HttpHeaders.CONTENT_TYPE.toString())) {
          to.set(name, header.getValue());
        } else if (isOwn(name)
            ? !BusTypes.marksAddress(name, header.getValue()) && !ExchangeHeader.NAME.equalsIgnoreCase(name)
            : name.regionMatches(true, 0, "X-", 0, 2)) {
          to.add(name, header.getValue());
        }
      } catch (IllegalArgumentException e) {
        throw ErrorCode.HANDLER_FAILED.failure("a header of the reply cannot be sent: " + e.getMessage());
      }
    }
  }

  static boolean isOwn(String name) {
    return name.regionMatches(true, 0, "Borough-", 0, "Borough-".length());
  }
}
