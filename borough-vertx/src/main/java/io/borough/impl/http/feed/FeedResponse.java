package io.borough.impl.http.feed;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.http.ErrorResponse;
import io.borough.impl.http.ServerShutdown;
import io.borough.impl.http.UnframedResponse;
import io.borough.impl.http.Vary;
import io.borough.impl.memory.ByteBudget;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.HttpVersion;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes a change feed as the response to a request, as fast as the client reads.
 *
 * <p>The head is sent when the feed has started, so that a lost or foreign cursor is an error response. The first event
 * gives the client a cursor at once. Later failures are a last event; where that cannot be written, the response is
 * reset. Belongs to the context on which it was created.
 */
public final class FeedResponse {
  /** The request header in which an {@code EventSource} names the last cursor that it has received. */
  public static final String LAST_EVENT_ID = "Last-Event-ID";
  /** 15 s: proxies commonly close a response that is silent for 30 s or a minute. */
  public static final long HEARTBEAT_MS = 15_000;
  /** 15 s: a feed waits for five seconds for a silent replica before it says that its cursor is lost. */
  public static final long START_TIMEOUT_MS = 15_000;
  /** 1,000 ms: the cursor of a client whose filter matches nothing is at most this old, so the history has it. */
  public static final long TICK_MS = 1_000;
  /** Ten minutes, as for a scan: a client that reads nothing for so long loses its response. */
  public static final long STALLED_MS = 600_000;
  /** Many events share a chunk of this size, and the feed pauses when so much waits for the client. */
  private static final int CHUNK_BYTES = 16 * 1_024;

  private final Context context;
  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final Host host;
  private final FeedFraming framing;
  private final ChangeFormat format;
  private final FeedText text;
  private final Promise<Void> outcome;
  private ChangeStream feed; // null until it is open
  private Supplier<ChangeStream> anew; // opens the feed that replaces one with an invalid cursor; null if none may
  private Buffer chunk = Buffer.buffer();
  private long unwrittenBytes;
  private boolean flushing;
  private boolean blocked; // the client is behind: the feed is paused, and the host has reserved what waits
  private BoroughException lateFailure; // the feed's failure, when it came while the client was behind
  private long quietMs; // since the last event, or since the client last took something
  private boolean done;

  /** What the gateway does otherwise than the server of an application. */
  public interface Host {
    /** Sends an error response. */
    void refuse(BoroughException failure);

    /** Breaks the response off, and drops what the client has not read. */
    void reset();

    /**
     * Reserves a page of the feed and further bytes, which wait for a client that is behind.
     *
     * @return false when there is no capacity; the response is then reset, and the client resumes by its cursor
     */
    default boolean hold(long bytes) {
      return true;
    }

    /** Releases what {@link #hold} has reserved. */
    default void release() {
      // nothing was reserved
    }

    /** Returns whether a client with an invalid cursor gets a snapshot, and no failure. */
    default boolean forgivesCursors() {
      return false;
    }
  }

  /** Creates a response, whose owner then calls {@link #begin}, {@link #tick} and {@link #clientLeft}. */
  public FeedResponse(Context context, HttpServerRequest request, ChangeFormat format, Host host) {
    this.context = context;
    this.request = request;
    this.response = request.response();
    this.host = host;
    this.framing = FeedFraming.of(request.headers().getAll(HttpHeaders.ACCEPT));
    this.format = format;
    this.text = new FeedText(framing, format);
    this.outcome = Contexts.promise(context);
    UnframedResponse.guard(request);
    Vary.on(request, "Accept", LAST_EVENT_ID);
  }

  /**
   * Opens the feed, after the cursor of {@code Last-Event-ID} if the request has one.
   *
   * @param options is not changed
   * @param opener may throw, which the client is told
   */
  public void begin(ChangeOptions options, Function<ChangeOptions, ChangeStream> opener) {
    if (host.forgivesCursors()) {
      anew = () -> opener.apply(new ChangeOptions(format.narrow(options)).setSnapshot(true));
    }
    open(() -> opener.apply(resumed(options)));
  }

  /**
   * Calls {@link #begin}, and then {@link #tick} and {@link #checkStarted} by timers of its own, and ends the
   * response when its server shuts down.
   */
  public void run(ChangeOptions options, Function<ChangeOptions, ChangeStream> opener) {
    long ticks = context.owner().setPeriodic(TICK_MS, tick -> tick());
    long deadline = context.owner().setTimer(START_TIMEOUT_MS, timer -> checkStarted());
    outcome().onComplete(ended -> {
      context.owner().cancelTimer(ticks);
      context.owner().cancelTimer(deadline);
    });
    ServerShutdown.watch(context, request, outcome(), this::shutDown);
    begin(options, opener);
  }

  /** A feed that has begun gets no last event, because a reader continues after a break, and may stop at a failure. */
  private void shutDown() {
    if (!response.headWritten()) {
      fail(ServerShutdown.failure());
      return;
    }
    if (finish()) {
      ErrorResponse.reset(request);
    }
    outcome.complete();
  }

  private void open(Supplier<ChangeStream> opener) {
    ChangeStream opened;
    try {
      opened = Objects.requireNonNull(opener.get(), "the function has returned no feed");
    } catch (Throwable e) {
      fail(Failures.of(e));
      return;
    }
    feed = opened;
    opened.pause();
    opened.exceptionHandler(cause -> {
      if (feed == opened) {
        feedFailed(cause);
      }
    });
    opened.handler(this::write);
    opened.started().onComplete(started -> CallerContext.run(context, () -> {
      if (feed == opened && started.failed()) {
        fail(Failures.of(started.cause()));
      } else if (feed == opened && !done) {
        start();
      }
    }));
  }

  /** Replaces a feed that has failed, or could not be opened, by one that begins with a snapshot. */
  private void startOver() {
    Supplier<ChangeStream> once = anew;
    anew = null;
    lateFailure = null;
    open(once);
  }

  /** Fails the response unless its feed has started. */
  public void checkStarted() {
    if (!response.headWritten()) {
      fail(ErrorCode.READ_TIMEOUT.failure("the feed has not started in time: a shard is unavailable"));
    }
  }

  /** Returns a future that succeeds when the client has left or its server has cut it off, and otherwise fails. */
  public Future<Void> outcome() {
    return outcome.future();
  }

  private ChangeOptions resumed(ChangeOptions options) {
    ChangeCursor last = lastEventId();
    ChangeOptions own = new ChangeOptions(format.narrow(options));
    return last == null ? own : own.setAfter(last);
  }

  /** Returns the cursor of {@code Last-Event-ID}, or null; throws when it is malformed. */
  private ChangeCursor lastEventId() {
    List<String> ids = request.headers().getAll(LAST_EVENT_ID).stream().distinct().toList();
    if (ids.size() > 1) {
      throw ErrorCode.INVALID_ARGUMENT.failure(LAST_EVENT_ID + ": is given twice, with different values");
    }
    return ids.isEmpty() || ids.get(0).isEmpty() ? null : ChangeCursor.parse(ids.get(0));
  }

  private void start() {
    if (response.ended() || response.closed()) {
      clientLeft();
      return;
    }
    if (response.headWritten()) { // the feed has started over
      proceed();
      return;
    }
    framing.putHead(response, chunk);
    if (request.method() == HttpMethod.HEAD) {
      end(null);
      return;
    }
    response.writeHead();
    if (feed.cursor() != null) { // otherwise a snapshot begins, whose mark has the first cursor
      text.appendProgress(chunk, feed.cursor());
    }
    proceed();
  }

  private void write(Change change) {
    if (!done) { // or it was delivered before the close took effect
      text.append(chunk, change, change.last() ? feed.cursor() : null);
      pump();
    }
  }

  /** Writes the rest of the present change as far as the client takes it. */
  private void pump() {
    while (!done && !blocked) {
      if (chunk.length() >= CHUNK_BYTES) {
        flush();
      } else if (text.hasRest()) {
        text.appendRest(chunk);
      } else {
        flushSoon();
        return;
      }
    }
  }

  private void flushSoon() {
    if (!flushing && chunk.length() > 0) { // the changes of a page share a chunk
      flushing = true;
      CallerContext.runLater(context, () -> {
        flushing = false;
        flush();
      });
    }
  }

  private void flush() {
    if (done || chunk.length() == 0) {
      return;
    }
    Buffer full = chunk;
    int bytes = full.length();
    chunk = Buffer.buffer();
    unwrittenBytes += bytes;
    quietMs = 0;
    try {
      response.write(full).onComplete(sent -> CallerContext.run(context, () -> written(bytes, sent.succeeded())));
    } catch (IllegalStateException e) { // the application has ended the response
      clientLeft();
    }
    if (!done && !blocked && unwrittenBytes >= CHUNK_BYTES) {
      blocked = true;
      feed.pause();
      if (!host.hold(unwrittenBytes + text.heldBytes())) {
        reset(ByteBudget.exhausted());
      }
    }
  }

  private void written(int bytes, boolean succeeded) {
    unwrittenBytes -= bytes;
    if (!succeeded) {
      clientLeft();
    } else if (!done && blocked && unwrittenBytes == 0) {
      blocked = false;
      quietMs = 0;
      host.release();
      proceed();
    }
  }

  private void proceed() {
    pump();
    if (done || blocked) {
      return;
    }
    if (lateFailure == null) {
      feed.resume();
    } else {
      fail(lateFailure);
    }
  }

  private void feedFailed(Throwable cause) {
    if (blocked) {
      lateFailure = Failures.of(cause);
    } else {
      fail(Failures.of(cause));
    }
  }

  /** Sends a moved cursor or a heartbeat, and ends a response that has stalled. Called every {@link #TICK_MS}. */
  public void tick() {
    quietMs += TICK_MS;
    if (response.ended() || response.closed()) {
      clientLeft();
    }
    if (done || !response.headWritten()) {
      return;
    }
    if (blocked) {
      if (quietMs >= STALLED_MS) {
        reset(stalled());
      }
    } else if (!text.isWithinEvent() && (quietMs >= HEARTBEAT_MS || text.isNew(feed.cursor()))) {
      text.appendProgress(chunk, feed.cursor());
      flush();
    }
  }

  public static BoroughException stalled() {
    return ErrorCode.STREAM_RESET.failure("the client has read nothing for " + STALLED_MS + " ms");
  }

  /** Ends the response with a failure, without waiting for a client that is behind. */
  public void fail(BoroughException failure) {
    if (done) {
      return;
    }
    if (response.ended() || response.closed()) {
      clientLeft();
    } else if (blocked || text.isWithinEvent()) {
      reset(failure);
    } else if (anew != null && failure.code() == ErrorCode.INVALID_CURSOR) {
      startOver();
    } else if (response.headWritten()) {
      text.appendFailure(chunk, failure, feed.cursor());
      end(failure);
    } else if (framing == FeedFraming.EVENTS && mayPass(failure)) {
      failAsOnlyEvent(failure); // an EventSource gives up for good at any other status than 200
    } else {
      if (finish()) {
        host.refuse(failure);
      }
      outcome.fail(failure);
    }
  }

  /** Repeats the client's cursor, because a client forgets it when the first event of a response has no id. */
  private void failAsOnlyEvent(BoroughException failure) {
    ChangeCursor last;
    try {
      last = lastEventId();
    } catch (BoroughException malformed) {
      fail(malformed);
      return;
    }
    framing.putHead(response, chunk);
    text.appendFailure(chunk, failure, last);
    end(failure);
  }

  /** Returns whether the same request may succeed later. */
  static boolean mayPass(BoroughException failure) {
    return failure instanceof UnavailableException || failure.code() == ErrorCode.NOT_STARTED;
  }

  /** Closes the feed, because the connection or the response has ended. */
  public void clientLeft() {
    if (!done) {
      finish();
      outcome.complete();
    }
  }

  private void end(BoroughException failure) {
    if (finish()) {
      end(request, chunk);
    }
    outcome.complete(null, failure);
  }

  /** Ends a streamed response with its last chunk. */
  public static void end(HttpServerRequest request, Buffer last) {
    HttpConnection connection = request.connection();
    boolean closes = request.version() == HttpVersion.HTTP_1_0; // without chunks, the close marks the end
    request.response().end(last).onComplete(sent -> {
      if (closes) {
        connection.close();
      }
    });
  }

  private void reset(BoroughException failure) {
    if (finish()) {
      host.reset();
    }
    outcome.fail(failure);
  }

  /** Closes the feed and frees its memory. Returns whether the response can still be written. */
  private boolean finish() {
    done = true;
    if (feed != null) {
      feed.close();
    }
    if (blocked) {
      host.release();
    }
    return !response.ended() && !response.closed();
  }
}
