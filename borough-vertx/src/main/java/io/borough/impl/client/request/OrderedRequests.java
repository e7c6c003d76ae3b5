package io.borough.impl.client.request;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.error.Failures;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/**
 * Sends the requests of an {@link io.borough.impl.flow.OrderedWriter}. They all have the principal of the code that
 * has made the writer, also after its HTTP response. An overloaded node slows the writer down, and does not fail it.
 *
 * <p>Thread: the writer's context.
 */
public final class OrderedRequests {
  private static final long DEFAULT_TIMEOUT_MS = 30_000; // so that a stream outlasts a failover

  private final Vertx vertx;
  private final Ticker ticker;
  private final Requester requester;
  private final String partition;
  private final RequestOptions options;

  /** Sends a request to the handler of a partition. Throws nothing. */
  @FunctionalInterface
  public interface Requester {
    Future<Payload> request(String partition, Payload payload, RequestOptions options);
  }

  /** Throws {@code NAME_INVALID}, or {@code INVALID_ARGUMENT} for options that do not fit a series of writes. */
  public OrderedRequests(Vertx vertx, Ticker ticker, Requester requester, String partition, RequestOptions given) {
    String problem = given == null ? "the options are null"
        : !given.getRequestId().isEmpty() ? "requestId: it names one request, and this stream sends many"
        : given.isRead() ? "read: this stream writes" : null;
    if (problem != null) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(problem));
    }
    try {
      SizeLimits.name(partition);
    } catch (IllegalArgumentException e) {
      throw Failures.received(ErrorCode.NAME_INVALID.failure(e.getMessage()));
    }
    this.vertx = vertx;
    this.ticker = ticker;
    this.requester = requester;
    this.partition = partition;
    this.options = new RequestOptions(given);
    if (!given.hasTimeout()) {
      options.setTimeoutMs(DEFAULT_TIMEOUT_MS);
    }
  }

  /** Returns a copy of the requests' options. */
  public RequestOptions options() {
    return new RequestOptions(options);
  }

  public String partition() {
    return partition;
  }

  /** Sends a request without streams, and repeats it within its timeout while it is refused as one too many. */
  public Future<Payload> send(Payload request) {
    return send(request, options);
  }

  /** Does as {@link #send(Payload)}, with changed {@link #options}. */
  public Future<Payload> send(Payload request, RequestOptions own) {
    return send(request, own, Deadline.after(ticker, own.getTimeoutMs()), 1);
  }

  private Future<Payload> send(Payload request, RequestOptions own, Deadline deadline, int attempt) {
    RequestOptions remaining = new RequestOptions(own).setTimeoutMs(Math.max(1, deadline.remainingMs()));
    return requester.request(partition, request, remaining).recover(cause -> {
      ErrorCode code = Failures.of(cause).code();
      long waitMs = RetryPolicy.waitMs(attempt, code, 1, ticker.environment().random());
      return code != ErrorCode.OVERLOADED || 2 * waitMs >= deadline.remainingMs() ? Future.failedFuture(cause)
          : vertx.timer(waitMs).compose(waited -> send(request, own, deadline, attempt + 1),
              undeployed -> Future.failedFuture(cause));
    });
  }
}
