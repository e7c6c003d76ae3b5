package io.borough.verticles.handler;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.payload.ItemAnswers;
import io.borough.verticles.admission.Refusals;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.LastFailures;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * Counts and logs failures of handlers. At most ten lines are written in a second, so that a handler that always fails
 * does not fill the disk; the next line says how many were omitted. Any thread.
 */
final class HandlerFailureLog implements MetricSource {
  static final int LINES = 10;

  private static final Logger LOG = EscapingLogger.of(HandlerFailureLog.class);

  private final LogLimiter failureLines = new LogLimiter(LINES, Duration.ofSeconds(1));
  private final LogLimiter overdueLines = new LogLimiter(1, Duration.ofSeconds(10));
  private final LongAdder failures = new LongAdder();
  private final LongAdder overdue = new LongAdder();
  private final HandlerTraffic traffic;
  private final LastFailures lastFailures;
  private final NodeClock clock;

  HandlerFailureLog(HandlerTraffic traffic, LastFailures lastFailures, NodeClock clock) {
    this.traffic = traffic;
    this.lastFailures = lastFailures;
    this.clock = clock;
  }

  /** Records that a handler threw, or that its future failed. */
  void failed(OpenRequest request, Throwable cause) {
    if (Refusals.isAnswer(cause) || Refusals.isOwnRejection(cause)) {
      return; // the handler's reply, not a failure
    }
    failures.increment();
    request.instance().countFailure();
    if (!ItemAnswers.isMiscount(cause)) { // the caller's node counts each ANSWER_MISMATCH
      traffic.failed(request.partition(), ErrorCode.HANDLER_FAILED);
    }
    CalledMethod failing =
        new CalledMethod(traffic.patternOf(request.partition()), request.instance().name(), CalledMethod.HANDLER);
    lastFailures.add(failing, request.partition(), cause, request.beganNanos(), clock.wallMs());
    long omitted = failureLines.tryAcquire();
    if (omitted == LogLimiter.NO_LINE) {
      return;
    }
    String handler = request.instance().name();
    if (cause instanceof BoroughException) { // an operation on a partition failed; a stack trace would not help
      LOG.warn("{} failed a request for partition {}{}: {}", handler, request.partition(), more(omitted),
          cause.toString());
    } else {
      LOG.error("{} failed a request for partition {}{}", handler, request.partition(), more(omitted), cause);
    }
  }

  /** Records that a handler did not reply within the request's deadline and the grace period. */
  void overdue(OpenRequest request) {
    overdue.increment();
    traffic.failed(request.partition(), ErrorCode.TIMEOUT);
    long omitted = overdueLines.tryAcquire();
    if (omitted != LogLimiter.NO_LINE) {
      LOG.warn("{} did not reply to a request for partition {} within its deadline and {} ms: the request no longer"
          + " counts as open, and a later reply will be dropped{}", request.instance().name(), request.partition(),
          OpenRequest.GRACE_MS, more(omitted));
    }
  }

  private static String more(long omitted) {
    return omitted == 0 ? "" : " (and " + omitted + " more since the last such line)";
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.handler.failures.total", "Requests that handlers failed, but for those they refused",
        failures::sum);
    metrics.register("borough.handler.outlived.total",
        "Requests that handlers had not answered by their deadline and a second more", overdue::sum);
  }
}
