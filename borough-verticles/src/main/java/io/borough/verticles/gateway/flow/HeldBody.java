package io.borough.verticles.gateway.flow;

import io.borough.impl.async.Ticker;
import io.borough.impl.stream.RepeatableStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.streams.ReadStream;

/**
 * A body that was read completely, as a stream that every attempt of its request reads from the beginning.
 *
 * <p>Thread: the gateway's context, on which the attempts are made.
 */
public final class HeldBody extends RequestBodyStream implements RepeatableStream {
  private final Context context;
  private final HttpServerRequest request;
  private final Ticker ticker;
  private Buffer bytes; // null when no attempt follows
  private RequestBodyStream latest = this;
  private boolean abandoned;

  public HeldBody(Context context, HttpServerRequest request, Buffer bytes, Ticker ticker) {
    super(context, request, bytes, ticker);
    this.context = context;
    this.request = request;
    this.bytes = bytes;
    this.ticker = ticker;
  }

  @Override
  public Buffer bytes() {
    return bytes;
  }

  @Override
  public ReadStream<Buffer> again() {
    takeStart(); // the first attempt was withdrawn
    latest = new RequestBodyStream(context, request, bytes, ticker);
    if (abandoned) { // the exchange has ended, so nothing else would release a stream that the handler does not read
      latest.abandon();
    }
    return latest;
  }

  @Override
  public Future<Void> released() {
    bytes = null;
    return latest == this ? super.released() : latest.released();
  }

  @Override
  public void abandon() {
    abandoned = true;
    super.abandon();
    if (latest != this) {
      latest.abandon();
    }
  }
}
