package io.borough.impl.http.route;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.Sources;
import io.borough.impl.http.ServerShutdown;
import io.borough.impl.http.feed.FeedFraming;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.http.memory.StreamCopy;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;

/**
 * Writes a stream of items as server-sent events, as fast as the client reads. The last event says whether the stream
 * has ended or failed, because a proxy may pass a broken response on as a complete one.
 *
 * <p>Thread: the request's context.
 */
final class ItemEvents {
  /** 4 s: clients are promised a sign of life every five seconds, by which a page notices a dead connection. */
  private static final long HEARTBEAT_MS = 4_000;
  private static final String COMMENT = ":\n\n";

  private final HttpServerRequest request;
  private final Promise<Void> over; // fails when the response has to be broken off
  private boolean withinItem;
  private int unwritten; // the writes that the client has not taken
  private long stalledMs;

  private ItemEvents(RouteExchange exchange) {
    this.request = exchange.request();
    this.over = Contexts.promise(exchange.context());
  }

  /**
   * Answers a request with a stream, and releases the stream however the response ends.
   *
   * @param lines of JSON, in chunks with any boundaries
   * @return fails when the exchange has to break the response off
   */
  static Future<Void> send(RouteExchange exchange, ReadStream<Buffer> lines) {
    ItemEvents events = new ItemEvents(exchange);
    try {
      events.begin();
    } catch (RuntimeException e) { // the application has ended the response
      Sources.release(lines, e);
      throw e;
    }
    Context context = exchange.context();
    Future<Void> over = events.over.future();
    long heartbeats = context.owner().setPeriodic(HEARTBEAT_MS, timer -> events.tick());
    over.onComplete(ended -> context.owner().cancelTimer(heartbeats));
    exchange.whenOver().onComplete(left -> events.over.tryComplete());
    ServerShutdown.watch(context, events.request, over, () -> events.over.tryFail(ServerShutdown.failure()));
    StreamCopy.start(context, lines, chunk -> events.write(events.frame(chunk)), over).onComplete(events::finish);
    return over;
  }

  private void begin() {
    Buffer first = Buffer.buffer();
    FeedFraming.EVENTS.putHead(request.response(), first);
    write(first.appendString(COMMENT));
  }

  /** Turns lines into events, and keeps none of their bytes. */
  private Buffer frame(Buffer lines) {
    Buffer out = Buffer.buffer(lines.length() + 16);
    int start = 0;
    for (int end = 0; end <= lines.length(); end++) {
      boolean last = end == lines.length();
      if (last || lines.getByte(end) == '\n' || lines.getByte(end) == '\r') { // a return would end the event's field
        if (end > start) {
          out.appendString(withinItem ? "" : "data: ").appendBuffer(lines, start, end - start);
          withinItem = true;
        }
        if (!last && lines.getByte(end) == '\n') {
          endItem(out);
        }
        start = end + 1;
      }
    }
    return out;
  }

  private void endItem(Buffer out) {
    if (withinItem) {
      withinItem = false;
      out.appendString("\n\n");
    }
  }

  private Future<Void> write(Buffer chunk) {
    Future<Void> written = request.response().write(chunk);
    unwritten++;
    return written.andThen(taken -> {
      unwritten--;
      stalledMs = 0;
    });
  }

  /** Sends a heartbeat, and gives up a client that reads nothing. */
  private void tick() {
    if (unwritten > 0) {
      stalledMs += HEARTBEAT_MS;
      if (stalledMs >= FeedResponse.STALLED_MS) {
        over.tryFail(FeedResponse.stalled());
      }
    } else if (!withinItem && isWritable()) {
      write(Buffer.buffer(COMMENT));
    }
  }

  private void finish(AsyncResult<Long> copied) {
    if (!isWritable()) {
      over.tryComplete();
    } else if (copied.failed() && withinItem) {
      over.tryFail(ErrorCode.STREAM_BROKEN.failure("the stream has failed within an item", copied.cause()));
    } else {
      Buffer last = Buffer.buffer();
      endItem(last); // the last line end may be missing
      FeedFraming.EVENTS.append(last, copied.failed() ? "failure" : "end",
          copied.failed() ? Failures.of(copied.cause()).toJson() : new JsonObject());
      // The response ends only when the client has all of it, so a client that does not read can still be cut off.
      write(last).onComplete(taken -> {
        if (taken.succeeded() && isWritable()) {
          FeedResponse.end(request, Buffer.buffer());
        }
        over.tryComplete();
      });
    }
  }

  private boolean isWritable() {
    return !over.future().isComplete() && !request.response().ended() && !request.response().closed();
  }
}
