package io.borough.web;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.StateDeclaration;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.feed.DeclaredFeed;
import io.borough.impl.error.Failures;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.feed.ChangeFormat;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends a change feed as the response of an application's own HTTP server, in the format of the gateway. Needs
 * vertx-core alone.
 *
 * <pre>{@code
 * router.get("/seats").handler(routing ->
 *     FeedResponses.pipe(routing.request(), borough.partition("event/1"), SEATS, options));
 * }</pre>
 */
public final class FeedResponses {
  private static final EscapingLog LOG = new EscapingLog(FeedResponses.class);

  private FeedResponses() {}

  /**
   * Answers a request with the feed of one value or table of a partition, and no other entry; otherwise as {@link
   * #pipe(HttpServerRequest, ChangeOptions, Function)}.
   *
   * <p>Keys and values are the JSON that a service's results have: {@code "key":7,"value":"HELD"}. A row also has a
   * {@code sortKey}, a text that identifies it and sorts as the table does, and a clear's bounds are such texts. A row
   * that cannot be decoded comes as a change of the kind {@code unreadable}. Needs jackson-databind.
   *
   * @param request a request whose response has not begun
   * @param partition what to follow
   * @param state the declaration that the partition's actor has
   * @param options where the feed begins and what it has, without a range; is copied
   * @return completes on the caller's context when the feed is closed
   * @throws IllegalStateException when the response has begun, or the calling thread has no context
   */
  public static Future<@Nullable Void> pipe(HttpServerRequest request, Partition partition,
      StateDeclaration<?, ?> state, ChangeOptions options) {
    return pipe(request, options, partition::changes, formatOf(state));
  }

  /**
   * Answers a request with the feed of one value or table in all partitions with a prefix; otherwise as {@link
   * #pipe(HttpServerRequest, Partition, StateDeclaration, ChangeOptions)}.
   *
   * @param request a request whose response has not begun
   * @param borough any node or client
   * @param prefix the beginning of the partitions' names, not a pattern
   * @param state the declaration that their actors have
   * @param options where the feed begins and what it has, without a range; is copied
   * @return completes on the caller's context when the feed is closed
   * @throws IllegalStateException when the response has begun, or the calling thread has no context
   */
  public static Future<@Nullable Void> pipe(HttpServerRequest request, Borough borough, String prefix,
      StateDeclaration<?, ?> state, ChangeOptions options) {
    Objects.requireNonNull(borough, "borough");
    return pipe(request, options, narrowed -> borough.changes(prefix, narrowed), formatOf(state));
  }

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
   * READ_TIMEOUT}. The response of a client that reads nothing for ten minutes is reset, and so is every
   * response when its server shuts down.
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
   * @return completes on the caller's context when the feed is closed. Succeeds when the client has left, or a shutdown
   *     has reset the response; fails with the {@link BoroughException} that has ended the response, which needs no
   *     further answer
   * @throws IllegalStateException when the response has begun, or the calling thread has no context
   */
  public static Future<@Nullable Void> pipe(HttpServerRequest request, ChangeOptions options,
      Function<ChangeOptions, ChangeStream> feed) {
    return pipe(request, options, feed, ChangeFormat.stored(false, null));
  }

  /**
   * Does what {@link #pipe(HttpServerRequest, ChangeOptions, Function)} does, with keys and values in base64.
   *
   * @param request a request whose response has not begun
   * @param options where the feed begins and what it has; is copied
   * @param feed opens a new feed with the options that it is given
   * @return completes as that of {@link #pipe(HttpServerRequest, ChangeOptions, Function)} does
   * @throws IllegalStateException when the response has begun, or the calling thread has no context
   */
  public static Future<@Nullable Void> pipeBase64(HttpServerRequest request, ChangeOptions options,
      Function<ChangeOptions, ChangeStream> feed) {
    return pipe(request, options, feed, ChangeFormat.stored(true, null));
  }

  private static Future<Void> pipe(HttpServerRequest request, ChangeOptions options,
      Function<ChangeOptions, ChangeStream> feed, ChangeFormat format) {
    ChangeOptions own = new ChangeOptions(Objects.requireNonNull(options, "options"));
    Objects.requireNonNull(feed, "feed");
    Context context = Vertx.currentContext();
    if (context == null || request.response().headWritten()) {
      throw new IllegalStateException(context == null ? "the thread has no Vert.x context" : "the response has begun");
    }
    FeedResponse response = new FeedResponse(context, request, format, new ApplicationHost(request));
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
      response.run(own, feed);
    });
    return response.outcome().onFailure(cause -> {
      if (Failures.of(cause).code() == ErrorCode.INTERNAL) {
        LOG.warn("A feed's response failed with an unexpected exception", cause);
      }
    });
  }

  private static ChangeFormat formatOf(StateDeclaration<?, ?> state) {
    return ChangeFormat.declared(DeclaredFeed.of(Objects.requireNonNull(state, "state")));
  }

  private record ApplicationHost(HttpServerRequest request) implements FeedResponse.Host {
    @Override
    public void refuse(BoroughException failure) {
      ErrorResponse.send(request.response(), failure);
    }

    @Override
    public void reset() {
      ErrorResponse.reset(request);
    }
  }
}
