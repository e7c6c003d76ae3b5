package io.borough.verticles.gateway.flow;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.http.ConnectionFailure;
import io.borough.impl.http.UnreadBodyDrain;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.Reservation;
import io.borough.verticles.gateway.connection.HttpExchange;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reads request bodies into memory, up to a bound. Belongs to the event loop. */
public final class BodyReader {
  /** What HTTP libraries send when they are given no content. */
  private static final Set<String> EMPTY_BODIES = Set.of("", "{}", "null");
  private static final int MAX_EMPTY_BYTES = 16;

  private final Vertx vertx;
  private final ByteBudget.Account budget;
  private final ByteBudget.Account readAhead; // of streamed bodies
  private final LargeRequests large;

  /**
   * The bytes that were read of a body.
   *
   * @param bytes at most the bound when the body is complete; up to one chunk more when it is not
   * @param whole whether the body is complete; otherwise the request is paused before the rest
   */
  public record Start(Buffer bytes, boolean whole) {}

  public BodyReader(Vertx vertx, ByteBudget.Account budget, ByteBudget.Account readAhead, Ticker ticker) {
    this.vertx = vertx;
    this.readAhead = readAhead;
    this.large = new LargeRequests(vertx, ticker);
    this.budget = budget;
  }

  /**
   * Reads the complete body of a request and passes it to a function.
   *
   * <p>Fails without calling the function as {@link #start} does, and with {@code tooLarge} as soon as the body is
   * known to be larger than {@code maxBytes}.
   *
   * @param use the function; the bytes count against the budget until its future completes
   */
  public <T> Future<T> read(HttpExchange exchange, long maxBytes, ErrorCode tooLarge, Function<Buffer, Future<T>> use) {
    if (UnreadBodyDrain.declaredLength(exchange.request()) > maxBytes) {
      return Future.failedFuture(tooLarge(tooLarge, maxBytes)); // before the client sends it
    }
    return start(exchange, maxBytes,
        start -> start.whole() ? use.apply(start.bytes()) : Future.failedFuture(tooLarge(tooLarge, maxBytes)));
  }

  /**
   * Reads the body of a request up to a bound and passes the bytes to a function.
   *
   * <p>Fails without calling the function: with {@code OVERLOADED} when the gateway holds too many bytes, with {@code
   * INVALID_ARGUMENT} when the body is malformed or has not its digest, with {@code STOPPED} when the exchange ended
   * before.
   *
   * @param use the function; the bytes count against the budget until its future completes
   */
  public <T> Future<T> start(HttpExchange exchange, long maxBytes, Function<Start, Future<T>> use) {
    return start(exchange, new Reading(exchange, maxBytes), use);
  }

  /** Does what {@link #start} does for a body of unknown length, but reads it only for a limited time. */
  public <T> Future<T> startWithin(HttpExchange exchange, long maxBytes, long waitMs, Function<Start, Future<T>> use) {
    Reading reading = new Reading(exchange, maxBytes);
    long timer = vertx.setTimer(waitMs, late -> reading.breakOff());
    reading.result.future().onComplete(read -> vertx.cancelTimer(timer));
    return start(exchange, reading, use);
  }

  private <T> Future<T> start(HttpExchange exchange, Reading reading, Function<Start, Future<T>> use) {
    long declared = UnreadBodyDrain.declaredLength(exchange.request());
    // Bodies that wait would use up the window that all requests of an HTTP/2 connection share.
    boolean waits = declared >= LargeRequests.LARGE_BYTES && exchange.request().version() != HttpVersion.HTTP_2;
    Future<Start> read =
        waits ? large.mayRead(exchange, declared, budget).compose(now -> reading.begin()) : reading.begin();
    return read.compose(use).andThen(used -> {
      budget.release(reading.reserved);
      if (waits && used.failed() && isWaste(Failures.of(used.cause()).code())) {
        large.wasted(reading.reserved);
      }
    });
  }

  /** Runs the work of a route that takes no body, when the request has none; otherwise refuses the request. */
  public void withoutBody(HttpExchange exchange, Runnable work) {
    if (!UnreadBodyDrain.isUnread(exchange.request())) {
      BoroughException mismatch = exchange.digests().mismatch();
      if (mismatch != null) {
        throw mismatch;
      }
      work.run();
    } else if (UnreadBodyDrain.declaredLength(exchange.request()) > MAX_EMPTY_BYTES) {
      throw unwanted(exchange);
    } else { // without a length, as with chunks and HTTP/2, only the end tells
      start(exchange, MAX_EMPTY_BYTES, start -> {
        if (!start.whole() || !EMPTY_BODIES.contains(start.bytes().toString().trim())) {
          throw unwanted(exchange);
        }
        work.run();
        return Future.succeededFuture();
      }).onFailure(exchange::fail);
    }
  }

  private static BoroughException unwanted(HttpExchange exchange) {
    return ErrorCode.INVALID_ARGUMENT.failure(
        exchange.request().method() + " " + exchange.route() + " takes no body; nothing was done");
  }

  private static boolean isWaste(ErrorCode code) {
    return code == ErrorCode.OVERLOADED || code == ErrorCode.INVALID_ARGUMENT || code == ErrorCode.BATCH_TOO_LARGE;
  }

  /** Does what {@link #read} does for a write, which waits for capacity if it is large: see {@link LargeRequests}. */
  public <T> Future<T> write(HttpExchange exchange, long maxBytes, ErrorCode tooLarge,
      Function<Buffer, Future<T>> use) {
    return read(exchange, maxBytes, tooLarge, body -> large.run(exchange, body.length(), () -> use.apply(body)));
  }

  /** Calls a function, and counts the objects that it makes of JSON until its future completes. */
  public <T> Future<T> decoding(Buffer json, Supplier<Future<T>> use) {
    long bytes = BodyCodec.treeBytes(json);
    if (bytes < ByteBudget.COUNTED_BYTES) {
      return use.get();
    } else if (bytes + json.length() > budget.maxBytes()) {
      return Future.failedFuture(ErrorCode.PAYLOAD_TOO_LARGE.failure("this JSON would take about " + bytes
          + " bytes as objects, more than the node's heap has for requests: send it as application/octet-stream"));
    }
    Reservation reservation = budget.tryReservation(bytes);
    return reservation == null ? Future.failedFuture(ByteBudget.exhausted()) : reservation.releaseAfter(use);
  }

  /**
   * Returns the rest of a body as a stream, whose unread bytes count against the budget.
   *
   * @param start the bytes that were read before
   * @throws io.borough.error.UnavailableException {@code OVERLOADED} when the budget has no capacity
   */
  public RequestBodyStream stream(Context context, HttpExchange exchange, Buffer start) {
    exchange.reserveReadAhead(readAhead);
    RequestBodyStream body =
        new RequestBodyStream(context, exchange.request(), start, exchange.digests(), exchange.ticker());
    body.onProgress(() -> {
      if (exchange.request().isEnded()) {
        exchange.releaseReadAhead();
      }
    });
    return body;
  }

  /** Sends {@code 100 Continue} to a client that expects it. */
  public static void sendContinue(HttpServerRequest request) {
    if (UnreadBodyDrain.expectsContinue(request)) {
      request.response().writeContinue();
    }
  }

  private static BoroughException tooLarge(ErrorCode code, long maxBytes) {
    return code.failure("the body has more than " + maxBytes + " bytes");
  }

  /** The state of one read. */
  private final class Reading {
    private final HttpExchange exchange;
    private final HttpServerRequest request;
    private final long maxBytes;
    private Promise<Start> result = Promise.promise(); // null once complete: the request outlives its body
    private final BodyChunks chunks = new BodyChunks();
    private long reserved;

    Reading(HttpExchange exchange, long maxBytes) {
      this.exchange = exchange;
      this.request = exchange.request();
      this.maxBytes = maxBytes;
    }

    Future<Start> begin() {
      Future<Start> read = result.future();
      exchange.onEnd(() -> fail(ErrorCode.STOPPED.failure("the request ended before its body was read")));
      request.handler(this::chunk).exceptionHandler(this::broken).endHandler(end -> ended());
      exchange.resumeBody();
      sendContinue(request);
      return read;
    }

    private void chunk(Buffer chunk) {
      if (result == null) {
        return;
      }
      if (reserved + chunk.length() < ByteBudget.COUNTED_BYTES) {
        budget.reserve(chunk.length()); // large bodies must not keep small ones out, whose number is bounded
      } else if (!budget.tryReserve(chunk.length())) {
        fail(ByteBudget.exhausted());
        return;
      }
      reserved += chunk.length();
      chunks.add(chunk);
      exchange.digests().update(chunk);
      if (reserved > maxBytes) {
        breakOff();
      }
    }

    private void breakOff() {
      request.pause();
      done(false);
    }

    private void ended() {
      BoroughException mismatch = result == null ? null : exchange.digests().mismatch();
      if (mismatch != null) {
        fail(mismatch);
      } else {
        done(true);
      }
    }

    private void done(boolean whole) {
      if (result != null) {
        exchange.onEnd(null);
        takeResult().complete(new Start(chunks.take(), whole));
      }
    }

    private void fail(BoroughException failure) {
      if (result != null) {
        chunks.clear();
        takeResult().fail(failure);
      }
    }

    private Promise<Start> takeResult() {
      Promise<Start> taken = result;
      result = null;
      return taken;
    }

    private void broken(Throwable cause) {
      BoroughException overload = ConnectionFailure.ofMemory(cause);
      fail(overload != null ? overload : cause instanceof HttpClosedException
          ? ErrorCode.STOPPED.failure("the client disconnected while it sent the body")
          : ErrorCode.INVALID_ARGUMENT.failure("the body is malformed: " + Failures.messageOf(cause)));
    }
  }
}
