package io.borough.web;

import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.ForcedClose;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.FeedResponse;
import io.borough.impl.text.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Objects;
import java.util.function.Function;

/**
 * Sends a change feed as the response of an application's own HTTP server, in the format of the gateway. Needs
 * vertx-core alone.
 *
 * <pre>{@code
 * router.get("/orders/live").handler(routing ->
 *     FeedResponses.pipe(routing.request(), options, borough.partition("orders")::changes));
 * }</pre>
 */
public final class FeedResponses {
  private static final EscapingLog LOG = new EscapingLog(FeedResponses.class);
  /** HTTP/2's code for a stream that breaks off. */
  private static final long INTERNAL_ERROR = 2;

  private FeedResponses() {}

  /**
   * Answers a request with a feed, for as long as the client stays and as fast as it reads.
   *
   * <p>A request that accepts {@code text/event-stream} gets server-sent events, any other request lines of JSON. Each
   * write is one event with its cursor. Keys and values are text; one that is not UTF-8 is base64, in the field {@code
   * keyBase64} or {@code valueBase64}. The header {@code Last-Event-ID} overrides where the options begin, so that a
   * browser's {@code EventSource} resumes by itself.
   *
   * <p>This method sends every failure to the client: as an error response with the gateway's JSON until the feed has
   * started, and afterwards as a last event. An {@code EventSource} gives up at an error response, so it gets a failure
   * that may pass as an event in either case. A feed that has not started after 15 seconds fails with {@code
   * READ_TIMEOUT}. The response of a client that reads nothing for ten minutes is reset.
   *
   * <p>The caller checks who may read the feed, and may set further headers before the call. A client chooses its own
   * cursor, so it can read the history and a snapshot of the feed's keys, wherever the options begin. To end the feed,
   * for example with a user's session, the caller resets the response. This method replaces the response's close
   * handler.
   *
   * <p>Call it on a Vert.x context, such as in the request's handler. It does not block.
   *
   * @param request a request whose response has not begun
   * @param options where the feed begins and what it has; is copied
   * @param feed opens a new feed with the options that it is given, such as {@code partition::changes}; it is called at
   *     most once, and its feed is closed when the response ends
   * @return completes on the caller's context when the feed is closed. Succeeds when the client has left; fails with
   *     the {@link BoroughException} that has ended the response, which needs no further answer
   * @throws IllegalStateException when the response has begun, or the calling thread has no context
   */
  public static Future<Void> pipe(HttpServerRequest request, ChangeOptions options,
      Function<ChangeOptions, ChangeStream> feed) {
    return pipe(request, options, feed, false);
  }

  /**
   * Does what {@link #pipe} does, with every key and value in base64.
   *
   * @param request a request whose response has not begun
   * @param options where the feed begins and what it has; is copied
   * @param feed opens a new feed with the options that it is given
   * @return completes as that of {@link #pipe} does
   * @throws IllegalStateException when the response has begun, or the calling thread has no context
   */
  public static Future<Void> pipeBase64(HttpServerRequest request, ChangeOptions options,
      Function<ChangeOptions, ChangeStream> feed) {
    return pipe(request, options, feed, true);
  }

  private static Future<Void> pipe(HttpServerRequest request, ChangeOptions options,
      Function<ChangeOptions, ChangeStream> feed, boolean base64) {
    ChangeOptions own = new ChangeOptions(Objects.requireNonNull(options, "options"));
    Objects.requireNonNull(feed, "feed");
    Context context = Vertx.currentContext();
    if (context == null || request.response().headWritten()) {
      throw new IllegalStateException(context == null ? "the thread has no Vert.x context" : "the response has begun");
    }
    FeedResponse response = new FeedResponse(context, request, base64, null, new ApplicationHost(request));
    CallerContext.run(context, () -> {
      try {
        request.response().closeHandler(closed -> CallerContext.run(context, response::clientLeft));
      } catch (IllegalStateException e) { // the response has ended meanwhile
        response.clientLeft();
        return;
      }
      if (request.response().closed()) {
        response.clientLeft();
        return;
      }
      long ticks = context.owner().setPeriodic(FeedResponse.TICK_MS, tick -> response.tick());
      long deadline = context.owner().setTimer(FeedResponse.START_TIMEOUT_MS, timer -> response.checkStarted());
      response.outcome().onComplete(ended -> {
        context.owner().cancelTimer(ticks);
        context.owner().cancelTimer(deadline);
      });
      response.begin(own, feed);
    });
    return response.outcome().onFailure(cause -> {
      if (Failures.of(cause).code() == ErrorCode.INTERNAL) {
        LOG.warn("A feed's response failed with an unexpected exception", cause);
      }
    });
  }

  private record ApplicationHost(HttpServerRequest request) implements FeedResponse.Host {
    @Override
    public void refuse(BoroughException failure) {
      ErrorResponse.send(request.response(), failure);
    }

    @Override
    public void reset() {
      request.response().reset(INTERNAL_ERROR);
      if (request.version() != HttpVersion.HTTP_2) {
        ForcedClose.now(request.connection()); // a plain close would wait for the client to read
      }
    }
  }
}
