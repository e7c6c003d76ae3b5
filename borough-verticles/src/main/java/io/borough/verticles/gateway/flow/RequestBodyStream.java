package io.borough.verticles.gateway.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.stream.Demand;
import io.borough.verticles.gateway.syntax.BodyDigests;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.streams.ReadStream;

/**
 * The body of an HTTP request as a stream: the bytes that were read before, then one chunk for each that is demanded.
 *
 * <p>Paused initially. Thread: the gateway's context owns the state and calls the handlers; any thread may call the
 * methods.
 */
public sealed class RequestBodyStream implements ReadStream<Buffer> permits HeldBody {
  /** 64 KiB: what a client has to send for {@link #waitedNanos} to begin anew; single bytes would be too cheap. */
  static final int PART_BYTES = 64 * 1_024;

  private final ContextInternal context;
  private final HttpServerRequest request;
  private final boolean whole;
  private BodyDigests digests = BodyDigests.NONE;
  private final Promise<Void> startTaken = Promise.promise();
  private Buffer start; // null once it was delivered, or the stream has failed
  private long demand;
  private boolean fetching; // the next chunk
  private long fetchNanos; // when that began
  private long waitedNanos; // for the chunks of this part before that one
  private int partBytes; // that have arrived of this part
  private boolean flowing;
  private boolean done;
  private Runnable progress = () -> { };
  private BoroughException failure; // delivered to an exception handler that is set later
  private Handler<Buffer> handler;
  private Handler<Void> endHandler;
  private Handler<Throwable> exceptionHandler;

  /** Creates the stream of a body that was read whole. */
  public RequestBodyStream(ContextInternal context, HttpServerRequest request, Buffer bytes) {
    this(context, request, bytes, true);
  }

  /**
   * Creates a stream that reads the rest of a request.
   *
   * @param start the bytes that were read before
   * @param digests have taken these bytes; the stream fails instead of ending when the body has other digests
   */
  RequestBodyStream(ContextInternal context, HttpServerRequest request, Buffer start, BodyDigests digests) {
    this(context, request, start, false);
    this.digests = digests;
    request.pause();
    request.handler(this::chunk).exceptionHandler(this::fail).endHandler(end -> requestEnded());
  }

  private RequestBodyStream(ContextInternal context, HttpServerRequest request, Buffer start, boolean whole) {
    this.context = context;
    this.request = request;
    this.start = start.length() == 0 ? null : start;
    this.whole = whole;
  }

  /** Sets a task that runs before each chunk is delivered, and before the end is. */
  public void onProgress(Runnable task) {
    progress = task;
  }

  /**
   * Returns for how long the client has been waited for since it sent the last {@link #PART_BYTES}; 0 while the reader
   * wants nothing, and after the end. Called on the gateway's context.
   *
   * @param now the time of {@link System#nanoTime}
   */
  long waitedNanos(long now) {
    return fetching && !done ? waitedNanos + now - fetchNanos : 0;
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
  public RequestBodyStream handler(Handler<Buffer> newHandler) {
    return onContext(() -> {
      handler = newHandler;
      flow();
    });
  }

  @Override
  public RequestBodyStream endHandler(Handler<Void> newHandler) {
    return onContext(() -> endHandler = newHandler);
  }

  @Override
  public RequestBodyStream exceptionHandler(Handler<Throwable> newHandler) {
    return onContext(() -> {
      exceptionHandler = newHandler;
      deliverFailure();
    });
  }

  @Override
  public RequestBodyStream pause() {
    return onContext(() -> demand = 0);
  }

  @Override
  public RequestBodyStream resume() {
    return fetch(Demand.UNBOUNDED);
  }

  @Override
  public RequestBodyStream fetch(long amount) {
    Demand.check(amount);
    return onContext(() -> {
      demand = Demand.plus(demand, amount);
      flow();
    });
  }

  private void flow() {
    if (flowing) {
      return; // the handler has called fetch; the loop below continues
    }
    flowing = true;
    try {
      while (!done && demand > 0 && handler != null && !fetching) {
        if (start != null) {
          deliver(takeStart());
        } else if (whole) {
          end();
        } else {
          fetching = true;
          fetchNanos = System.nanoTime();
          request.fetch(1);
        }
      }
    } finally {
      flowing = false;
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
    waitedNanos += System.nanoTime() - fetchNanos;
    digests.update(chunk);
    partBytes += chunk.length();
    if (partBytes >= PART_BYTES) {
      partBytes = 0;
      waitedNanos = 0;
    }
    if (!done) {
      deliver(chunk);
      flow();
    }
  }

  private void deliver(Buffer chunk) {
    demand = Demand.minusOne(demand);
    progress.run();
    if (handler != null) {
      handler.handle(chunk);
    }
  }

  private void requestEnded() {
    BoroughException mismatch = digests.mismatch();
    if (mismatch != null) {
      fail(mismatch);
    } else {
      end();
    }
  }

  private void end() {
    if (!done) {
      done = true;
      progress.run();
      if (endHandler != null) {
        endHandler.handle(null);
      }
    }
  }

  private void fail(Throwable cause) {
    if (!done) {
      done = true;
      takeStart();
      failure = cause instanceof BoroughException known ? known
          : ErrorCode.STREAM_RESET.failure("the client's body is incomplete: " + Failures.messageOf(cause));
      deliverFailure();
    }
  }

  private void deliverFailure() {
    if (failure != null && exceptionHandler != null) {
      BoroughException delivered = failure;
      failure = null;
      exceptionHandler.handle(delivered);
    }
  }

  private RequestBodyStream onContext(Runnable task) {
    if (context.inThread()) {
      task.run();
    } else {
      context.runOnContext(ready -> task.run());
    }
    return this;
  }
}
