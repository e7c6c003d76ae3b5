package io.borough.verticles.gateway.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.PullStream;
import io.borough.impl.http.ConnectionFailure;
import io.borough.verticles.gateway.syntax.BodyDigests;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The body of an HTTP request as a stream: the bytes that were read before, then one chunk for each that is demanded.
 *
 * <p>Paused initially. Thread: the gateway's context owns the state and calls the handlers; any thread may call the
 * methods.
 */
public sealed class RequestBodyStream extends PullStream<Buffer, RequestBodyStream> permits HeldBody {
  /** 64 KiB: what a client has to send for {@link #waitedNanos} to be reset; single bytes would be too cheap. */
  static final int PART_BYTES = 64 * 1_024;

  private final HttpServerRequest request;
  private final boolean whole;
  private final Ticker ticker;
  private BodyDigests digests = BodyDigests.NONE;
  private final Promise<Void> startTaken = Promise.promise();
  private final Promise<Void> over = Promise.promise();
  private final Queue<Buffer> arrived = new ArrayDeque<>(1); // a fetched chunk waits here if the reader has paused
  private Buffer start; // null once it was delivered, or the stream has failed
  private boolean fetching; // the next chunk
  private long fetchNanos; // when that began
  private long waitedNanos; // for the chunks of this part before that one
  private int partBytes; // that have arrived of this part
  private boolean requestEnded;
  private Runnable progress = () -> { };

  /** Creates the stream of a body that was read completely. */
  public RequestBodyStream(Context context, HttpServerRequest request, Buffer bytes, Ticker ticker) {
    this(context, request, bytes, true, ticker);
  }

  /**
   * Creates a stream that reads the rest of a request.
   *
   * @param start the bytes that were read before
   * @param digests have taken these bytes; the stream fails instead of ending when the body has other digests
   */
  RequestBodyStream(Context context, HttpServerRequest request, Buffer start, BodyDigests digests, Ticker ticker) {
    this(context, request, start, false, ticker);
    this.digests = digests;
    request.pause();
    request.handler(this::chunk).exceptionHandler(this::fail).endHandler(end -> requestEnded());
  }

  private RequestBodyStream(Context context, HttpServerRequest request, Buffer start, boolean whole, Ticker ticker) {
    super(context);
    this.request = request;
    this.ticker = ticker;
    this.start = start.length() == 0 ? null : start;
    this.whole = whole;
    super.pause();
  }

  /** Sets a task that runs before each chunk is delivered, and before the end is. */
  public void onProgress(Runnable task) {
    progress = task;
  }

  /**
   * Returns for how long the client has been waited for since it sent the last {@link #PART_BYTES}; 0 while the reader
   * wants nothing, and after the end. Called on the gateway's context.
   *
   * @param now the time of the ticker
   */
  long waitedNanos(long now) {
    return isWaitingForClient() ? waitedNanos + now - fetchNanos : 0;
  }

  /** Returns whether the reader wants a chunk that the client has not sent yet. Called on the gateway's context. */
  public boolean isWaitingForClient() {
    return fetching && !isDone();
  }

  /** Completes on the gateway's context when the client has sent the whole body, or its reader has given it up. */
  Future<Void> over() {
    return over.future();
  }

  /**
   * Called when the request will not be sent again.
   *
   * @return completes on the gateway's context when the stream no longer holds the bytes that were read before
   */
  public Future<Void> released() {
    return start == null ? Future.succeededFuture() : startTaken.future();
  }

  /** Fails the stream, if it has not ended, because its request has ended. */
  public void abandon() {
    fail(ErrorCode.STREAM_RESET.failure("the request ended before its body was read"));
  }

  @Override
  protected Buffer poll() {
    Buffer chunk = start != null ? takeStart() : arrived.poll();
    if (chunk != null) {
      progress.run();
    }
    return chunk;
  }

  @Override
  protected void aborted(BoroughException cause) {
    takeStart();
    arrived.clear();
    over.tryComplete();
  }

  @Override
  protected void advance() {
    if (start != null || !arrived.isEmpty()) {
      return;
    }
    if (requestEnded || whole && isWanted()) {
      progress.run();
      emitEnd();
    } else if (!whole && !fetching && isWanted()) {
      fetching = true;
      fetchNanos = ticker.nanos();
      request.fetch(1);
    }
  }

  /** Returns the bytes that were read before, or null, and forgets them. */
  final Buffer takeStart() {
    Buffer taken = start;
    start = null;
    startTaken.tryComplete();
    return taken;
  }

  private void chunk(Buffer chunk) {
    fetching = false;
    waitedNanos += ticker.nanos() - fetchNanos;
    digests.update(chunk);
    partBytes += chunk.length();
    if (partBytes >= PART_BYTES) {
      partBytes = 0;
      waitedNanos = 0;
    }
    if (!isDone()) {
      arrived.add(chunk);
      deliver();
    }
  }

  private void requestEnded() {
    fetching = false;
    BoroughException mismatch = digests.mismatch();
    if (mismatch != null) {
      fail(mismatch);
    } else {
      requestEnded = true;
      deliver();
      over.tryComplete();
    }
  }

  /** Fails the stream, if it has not ended. */
  public void fail(Throwable cause) {
    if (!isDone()) {
      takeStart();
      arrived.clear();
      BoroughException overload = ConnectionFailure.ofMemory(cause);
      emitFailure(cause instanceof BoroughException known ? known : overload != null ? overload
          : ErrorCode.STREAM_RESET.failure("the client's body is incomplete: " + Failures.messageOf(cause)));
    }
  }
}
