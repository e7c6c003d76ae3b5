package io.borough.impl.client.bus;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.RequestIds;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.intercept.PayloadCopies;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.options.OptionValues;
import io.borough.impl.payload.LayeredHeaders;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.options.RequestOptions;
import io.vertx.core.MultiMap;
import java.util.concurrent.atomic.LongAdder;

/** The request that a message of the event bus, or a write of a sender, becomes. */
record BusRequest(String partition, Payload payload, RequestOptions options) {
  static final String PARTITION = "partition";
  static final String ACTION = "action";
  static final String TIMEOUT = "timeoutMs";
  static final String CLUSTER = "cluster";
  static final String REQUEST_ID = "Idempotency-Key";

  /**
   * Makes a request. The headers that address it go into its options, and all others into its payload.
   *
   * @param options changed and kept
   * @throws RuntimeException when the partition's name or a header is malformed
   */
  static BusRequest of(String partition, Payload payload, MultiMap given, RequestOptions options) {
    if (partition == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the header \"partition\" is missing");
    }
    try {
      if (given.contains(REQUEST_ID)) {
        options.setRequestId(RequestIds.ofKey(given.get(REQUEST_ID)));
      }
      if (given.contains(TIMEOUT)) {
        options.setTimeoutMs(OptionValues.millis(TIMEOUT, given.get(TIMEOUT)));
      }
    } catch (RuntimeException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure(Failures.messageOf(e), e);
    }
    Payload sent = PayloadCopies.withHeaders(payload, given);
    sent.headers().remove(PARTITION).remove(TIMEOUT).remove(CLUSTER).remove(REQUEST_ID)
        .remove(BusCarrier.CLIENT_HEADER).remove(BridgeTickets.HEADER);
    return new BusRequest(checked(partition), sent, options);
  }

  /** Returns the name of a partition, or throws {@code NAME_INVALID}. */
  static String checked(String partition) {
    try {
      SizeLimits.name(partition);
      return partition;
    } catch (IllegalArgumentException e) {
      throw Failures.received(ErrorCode.NAME_INVALID.failure(e.getMessage()));
    }
  }

  /** Estimates the memory of the request while it waits. Throws when its body cannot be encoded. */
  long heldBytes() {
    BodyCodec.Encoded body = BodyCodec.encode(payload.rawBody());
    boolean isJson = body.kind() == BodyCodec.KIND_JSON_OBJECT || body.kind() == BodyCodec.KIND_JSON_ARRAY;
    long bytes = ByteBudget.COUNTED_BYTES + body.bytes().length() + (isJson ? BodyCodec.treeBytes(body.bytes()) : 0);
    LongAdder headerBytes = new LongAdder();
    LayeredHeaders.encode(payload.headers(), (name, value) -> headerBytes.add(name.length() + value.length()));
    return bytes + headerBytes.sum();
  }
}
