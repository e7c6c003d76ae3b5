package io.borough.impl.node;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.OrderedRequests;
import io.borough.impl.encoding.JsonDepth;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.OrderedWriter;
import io.borough.impl.recording.BatchCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** Makes a call of a service from each batch of a {@link io.borough.Borough#sink}. Thread: any. */
record ServiceSink<T>(BatchCall call, OrderedRequests requests) implements OrderedWriter.Target<T, Buffer> {
  /** A larger batch would keep the partition's other callers, and its event loop, waiting for longer. */
  static final int MAX_BATCH_ITEMS = 1_000;
  private static final int MAX_BATCH_BYTES = 256 << 10;

  /** Returns the bytes of a batch, which leave room for a turn that writes more than it was sent. */
  static int batchBytes(int maxWrittenBytes) {
    return Math.min(MAX_BATCH_BYTES, maxWrittenBytes / 4);
  }

  @Override
  public Buffer encode(T item) {
    if (item == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("an item for " + call.name() + " is null");
    }
    Buffer line;
    try {
      line = JsonValues.toLine(item, call.item());
    } catch (RuntimeException e) { // whatever Jackson or a method of the item throws
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "an item for " + call.name() + " has no JSON form: " + Failures.messageOf(e), e);
    }
    JsonDepth.require("the list with an item for " + call.name(), line, -1); // alone, and not with its whole batch
    return line;
  }

  @Override
  public int bytes(Buffer encoded) {
    return encoded.length();
  }

  @Override
  public Future<Payload> send(List<Buffer> batch) {
    Payload request = Payload.of(JsonText.of(call.body(batch)));
    request.headers().set(ServiceActor.METHOD, call.method());
    return requests.send(request).recover(cause -> Future.failedFuture(
        Failures.metIn(call.name() + " of partition " + requests.partition(), Failures.of(cause))));
  }
}
