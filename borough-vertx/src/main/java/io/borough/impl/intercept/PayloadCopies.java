package io.borough.impl.intercept;

import io.borough.Payload;
import io.borough.impl.payload.LayeredHeaders;
import io.borough.impl.payload.PayloadValue;
import io.borough.impl.payload.SentStreams;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Copies payloads before headers are added: the application may send its own payload again, in another call. */
public final class PayloadCopies {
  private PayloadCopies() {}

  /** Returns a payload with the same body and streams, and with a copy of the headers. */
  public static Payload of(Payload payload) {
    return of(payload, payload.rawBody(), LayeredHeaders.copyOf(payload.headers()));
  }

  /** Returns a payload with the same streams, whose ends complete {@link Payload#sent} of the original too. */
  public static Payload of(Payload payload, Object body, MultiMap headers) {
    Map<String, ReadStream<Buffer>> streams = new LinkedHashMap<>();
    payload.streamNames().forEach(name -> streams.put(name, payload.stream(name)));
    Payload copy = PayloadValue.readAlike(Payload.received(body, headers, streams), payload);
    SentStreams.forward(copy, payload);
    return copy;
  }

  /** Returns a copy that stays as it is when the application changes its buffer, its JSON or its headers. */
  public static Payload snapshot(Payload payload) {
    Object body = switch (payload.rawBody()) {
      case Buffer bytes -> bytes.copy();
      case byte[] bytes -> bytes.clone();
      case JsonObject json -> json.copy(Function.identity());
      case JsonArray json -> json.copy(Function.identity());
      case null, default -> payload.rawBody();
    };
    return of(payload, body, LayeredHeaders.copyOf(payload.headers()));
  }

  /** Returns a copy with further headers, which replace the payload's headers of the same names. */
  public static Payload withHeaders(Payload payload, MultiMap headers) {
    return of(payload, payload.rawBody(), LayeredHeaders.merge(payload.headers(), headers));
  }
}
