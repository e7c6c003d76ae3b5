package io.borough.verticles.handler;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.RunPlace;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The open requests of all handlers. Each ends after its deadline and a grace period at the latest, so that a handler
 * whose future never completes does not count as busy for ever, nor delay a transfer of its shard's leadership. A
 * request whose handler is gone ends as a break, unless work outside that handler may still answer it.
 *
 * <p>Thread: the dispatcher's event loop, except {@link #end} and {@link #breakOff}.
 */
final class OpenRequests {
  private static final long POLL_MS = 250;
  private static final long LAST_MOMENTS_NANOS = 4 * POLL_MS * 1_000_000;

  private final Vertx vertx;
  private final HandlerFailureLog failureLog;
  private final Ticker ticker;
  private final Set<OpenRequest> open;
  private final Map<String, Integer> partitions = new ConcurrentHashMap<>(); // how many of them each has
  private boolean polling; // a timer is set

  OpenRequests(Vertx vertx, HandlerFailureLog failureLog, Ticker ticker) {
    this.vertx = vertx;
    this.failureLog = failureLog;
    this.ticker = ticker;
    this.open = ticker.environment().newConcurrentSet();
  }

  /** Adds a request that its handler has counted already. */
  void begin(OpenRequest request) {
    open.add(request);
    partitions.merge(request.message().partition(), 1, Integer::sum);
    pollLater();
  }

  Stream<OpenRequest> all() {
    return open.stream();
  }

  long nowNanos() {
    return ticker.nanos();
  }

  /** Returns the number of a partition's open requests. */
  int of(String partition) {
    return partitions.getOrDefault(partition, 0);
  }

  /** Returns whether a request begins to repeat sends whose handler may still write, and so would undo later ones. */
  boolean hasSendsRepeatedBy(HandlerRequest request) {
    RunPlace place = request.repeat();
    return place != null && (place.beginsRepetition() || place.equals(RunPlace.SEQUENTIAL))
        && of(request.partition()) > 0
        && all().anyMatch(each -> repeats(request, each.message()) && !each.inbound().expiresWithin(0));
  }

  private static boolean repeats(HandlerRequest request, HandlerRequest other) {
    return request.partition().equals(other.partition()) && (request.repeat().isOrdered()
        ? request.repeat().repeats(other.repeat()) : request.requestId().equals(other.requestId()));
  }

  /** Returns the number of partitions with open requests. */
  int partitions() {
    return partitions.size();
  }

  /** Ends a request and its handler's count; returns false when it had ended before. Any thread. */
  boolean end(OpenRequest request) {
    return request.end() && released(request);
  }

  private boolean released(OpenRequest request) {
    open.remove(request);
    partitions.computeIfPresent(request.message().partition(), (name, count) -> count == 1 ? null : count - 1);
    request.instance().release();
    return true;
  }

  private void pollLater() {
    if (!polling) {
      polling = true;
      vertx.setTimer(POLL_MS, timer -> poll());
    }
  }

  private void poll() {
    polling = false;
    long now = ticker.nanos();
    open.forEach(request -> {
      if (now - request.inbound().deadlineNanos() >= OpenRequest.GRACE_MS * 1_000_000) {
        expire(request);
      } else if (request.instance().isClosed() && !mayBeAnswered(request) && request.markOrphaned()) {
        breakOff(request, "the handler was undeployed");
      } else if (request.instance().isUndeployed() && isInLastMoments(request, now)) {
        request.instance().streams().disregardRequest(request);
      }
    });
    if (!open.isEmpty()) {
      pollLater();
    }
  }

  /** Work outside the handler's verticle may still answer a request, which is worth the wait unless it is resent. */
  private static boolean mayBeAnswered(OpenRequest request) {
    return request.instance().isStoppedFirst() && !OpenRequest.isResent(request.message());
  }

  /** A request may itself wait for the undeployment, which therefore leaves it this time to be answered. */
  private static boolean isInLastMoments(OpenRequest request, long nowNanos) {
    return request.remainingNanos() < Math.min(LAST_MOMENTS_NANOS, (nowNanos - request.beganNanos()) / 3);
  }

  /** Ends all requests as a break, because the node stops. */
  void stop() {
    List.copyOf(open).forEach(request -> breakOff(request, "the handler's node has stopped"));
  }

  /** Ends a request with a failure after which its caller may ask again, if the request may take effect twice. */
  void breakOff(OpenRequest request, String why) {
    OpenRequest.Overdue state = request.endOverdue(ErrorCode.STREAM_RESET.failure(why));
    if (state != OpenRequest.Overdue.ENDED) {
      released(request);
      BoroughException failure = state == OpenRequest.Overdue.WAITING ? ErrorCode.UNAVAILABLE.failure(why)
          : ErrorCode.CONNECTION_LOST.failure(why + " during the request");
      request.report(failure);
      request.inbound().fail(failure);
    }
  }

  private void expire(OpenRequest request) {
    BoroughException late = ErrorCode.STREAM_RESET.failure("the request's deadline has passed");
    OpenRequest.Overdue state = request.endOverdue(late);
    if (state == OpenRequest.Overdue.ENDED) {
      return;
    }
    released(request);
    if (state == OpenRequest.Overdue.WAITING) {
      request.inbound().fail(ErrorCode.UNAVAILABLE.failure(
          "the handler's context was busy until the request's deadline"));
    } else {
      BoroughException timeout = ErrorCode.TIMEOUT.failure("the handler did not reply within the deadline");
      request.report(timeout);
      request.inbound().fail(timeout);
      failureLog.overdue(request);
    }
  }
}
