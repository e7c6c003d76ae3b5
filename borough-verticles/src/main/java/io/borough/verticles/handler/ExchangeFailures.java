package io.borough.verticles.handler;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.call.LeaderWatch;
import io.borough.impl.client.routing.Breaks;
import io.borough.impl.error.Failures;
import io.borough.impl.payload.ItemAnswers;

/**
 * Tells the caller of an exchange whether its handler has failed by itself, or has only passed on a failure of the
 * cluster. The first ends the exchange, and the second is a break. An idempotent address's sends have the same rule.
 *
 * <p>Thread: any.
 */
final class ExchangeFailures {
  private ExchangeFailures() {}

  /**
   * Returns whether a handler's failure is a break. An undeployment cancels the handler's timers and closes its
   * clients, so what fails during one is a break whatever its type.
   */
  static boolean isBreak(OpenRequest request, Throwable cause) {
    return Breaks.isBreak(LeaderWatch.codedCause(cause)) || request.instance().isUndeployed();
  }

  /** Returns what the caller gets for a break that the handler has met. */
  static BoroughException breakBy(Throwable cause) {
    return ErrorCode.STREAM_RESET.failure("the handler has met " + cause, cause);
  }

  /** Fails a request by a break before its reply. The router does not repeat that code, and the exchange does. */
  static void reset(OpenRequest request, Throwable cause) {
    BoroughException reset = breakBy(cause);
    request.report(reset);
    request.inbound().fail(reset);
    request.streams().abandon();
    request.revokeChannels();
  }

  /**
   * Has the streams of a reply fail with {@code HANDLER_FAILED} when their sources fail by anything but a break, a
   * refusal or a wrong count of answers.
   */
  static void nameOwn(OpenRequest request, HandlerFailureLog log) {
    request.streams().sent().forEach(stream -> stream.mapSourceFailure(reset -> {
      Throwable cause = BoroughException.unwrap(reset.getCause());
      if (reset instanceof HandlerException || isBreak(request, cause)) {
        return reset;
      }
      if (ItemAnswers.isMiscount(cause)) {
        log.failed(request, cause);
        return Failures.of(cause);
      }
      // A stream of items wraps what its reader has thrown, whose stack trace the log must show.
      boolean wrapped = cause instanceof BoroughException known && known.code() == ErrorCode.INTERNAL;
      log.failed(request, wrapped && cause.getCause() != null ? cause.getCause() : cause);
      return ErrorCode.HANDLER_FAILED.failure(Failures.messageOf(cause), cause);
    }));
  }
}
