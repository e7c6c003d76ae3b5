package io.borough.impl.node;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.RetryPolicy;
import io.borough.impl.intercept.ContextPrincipal;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;

/**
 * Sends the requests of an {@link io.borough.impl.stream.OrderedWriter}. They all have the principal of the code that
 * has made the writer, also after its HTTP response. An overloaded node slows the writer down, and does not fail it.
 *
 * <p>Thread: the writer's context.
 */
final class OrderedRequests {
  private final ClientRuntime client;
  private final String partition;
  private final RequestOptions options;

  /** Throws {@code NAME_INVALID}, or {@code INVALID_ARGUMENT} for options that do not fit a series of writes. */
  OrderedRequests(ClientRuntime client, String partition, RequestOptions given) {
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
    this.client = client;
    this.partition = partition;
    this.options = new RequestOptions(given);
    if (given.inheritsPrincipal()) {
      options.setPrincipal(ContextPrincipal.current());
    }
  }

  String partition() {
    return partition;
  }

  /** Sends a request without streams, and repeats it within its timeout while it is refused as one too many. */
  Future<Payload> send(Payload request) {
    return send(request, Deadline.after(client.ticker(), options.getTimeoutMs()), 1);
  }

  private Future<Payload> send(Payload request, Deadline deadline, int attempt) {
    RequestOptions remaining = new RequestOptions(options).setTimeoutMs(Math.max(1, deadline.remainingMs()));
    return client.request(partition, request, remaining).recover(cause -> {
      ErrorCode code = Failures.of(cause).code();
      long waitMs = RetryPolicy.waitMs(attempt, code, 1, client.ticker().environment().random());
      return code != ErrorCode.OVERLOADED || 2 * waitMs >= deadline.remainingMs() ? Future.failedFuture(cause)
          : client.vertx().timer(waitMs).compose(waited -> send(request, deadline, attempt + 1));
    });
  }
}
