package io.borough.impl.http.feed;

import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.http.Vary;
import io.borough.impl.memory.ByteBudget;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Writes changing states as an endless response, in the forms of a feed. Each type of event has one state, and a client
 * that is behind gets only the newest. Belongs to the context on which it was created.
 */
public final class StateResponse {
  /** Smaller writes fit into the socket's buffer, and are not reserved. */
  private static final int RESERVED_BYTES = 16 * 1_024;

  private final Context context;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final FeedResponse.Host host;
  private final FeedFraming framing;
  private final Map<String, Supplier<JsonObject>> unsent = new LinkedHashMap<>(); // by type
  private boolean writing;
  private long writingMs; // for how long the client has not taken the last write
  private boolean done;

  /** Creates a response, whose owner then calls {@link #offer}, {@link #tick} and {@link #clientLeft}. */
  public StateResponse(Context context, HttpServerRequest request, FeedResponse.Host host) {
    this.context = context;
    this.request = request;
    this.response = request.response();
    this.host = host;
    this.framing = FeedFraming.of(request.headers().getAll(HttpHeaders.ACCEPT));
    Vary.on(request, "Accept");
  }

  /**
   * Sends a state as soon as the client takes it, in place of an unsent one of its type.
   *
   * @param fields returns one field or more; called when the event is written
   */
  public void offer(String type, Supplier<JsonObject> fields) {
    unsent.put(type, fields);
    flush();
  }

  private void flush() {
    if (isOver() || writing || unsent.isEmpty()) {
      return;
    }
    Buffer chunk = begin();
    unsent.forEach((type, fields) -> framing.append(chunk, type, fields.get()));
    unsent.clear();
    if (chunk.length() >= RESERVED_BYTES && !host.hold(chunk.length())) {
      fail(ByteBudget.exhausted());
      return;
    }
    writing = true;
    writingMs = 0;
    response.write(chunk).onComplete(sent -> CallerContext.run(context, () -> {
      writing = false;
      host.release();
      done |= sent.failed();
      flush();
    }));
  }

  /** Returns a new chunk; before the first one it sets the head. */
  private Buffer begin() {
    Buffer chunk = Buffer.buffer();
    if (!response.headWritten()) {
      framing.putHead(response, chunk);
    }
    return chunk;
  }

  /** Ends a response that has stalled. Called every {@link FeedResponse#TICK_MS}. */
  public void tick() {
    writingMs += FeedResponse.TICK_MS;
    if (writing && writingMs >= FeedResponse.STALLED_MS) {
      fail(FeedResponse.stalled());
    }
  }

  /** Ends the response with a failure, without waiting for a client that is behind. */
  public void fail(BoroughException failure) {
    if (isOver()) {
      return;
    }
    done = true;
    if (writing && writingMs > FeedResponse.TICK_MS) {
      host.reset();
    } else if (response.headWritten() || framing == FeedFraming.EVENTS && FeedResponse.mayPass(failure)) {
      Buffer chunk = begin();
      new FeedText(framing, ChangeFormat.stored(false, null)).appendFailure(chunk, failure, null);
      FeedResponse.end(request, chunk);
    } else {
      host.refuse(failure);
    }
  }

  /** Frees the response's memory, because the connection or the response has ended. */
  public void clientLeft() {
    done = true;
    host.release();
  }

  private boolean isOver() {
    return done || response.ended() || response.closed();
  }
}
