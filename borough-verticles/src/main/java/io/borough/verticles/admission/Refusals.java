package io.borough.verticles.admission;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.ServiceExceptions;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.transport.Inbound;

/** Sends the failures that handlers and actors give as their answers. Any thread. */
public final class Refusals {
  private Refusals() {}

  /** Returns whether a failure is the answer of the handler or actor itself, and not of another one that it asked. */
  public static boolean isAnswer(Throwable failure) {
    return failure instanceof HandlerException refusal && !refusal.isReceived();
  }

  /** Returns whether a failure is a rejection that the application has made: a request handler may answer by one. */
  public static boolean isOwnRejection(Throwable failure) {
    return failure instanceof RejectedException rejection && !rejection.isReceived();
  }

  /**
   * Returns what the caller of a failed turn gets: an exposed address gets the service's {@code ServiceException} as a
   * refusal. For the actor, its interceptors and its metrics, the turn has failed as it does for any other caller.
   */
  public static BoroughException forCaller(HandlerRequest request, BoroughException failure) {
    boolean isExposed = failure.code() == ErrorCode.TURN_FAILED && request.payload().headers().stream()
        .anyMatch(header -> header.name().equals(BusTypes.CALL) && header.value().equals(BusTypes.EXPOSED));
    HandlerException refusal = isExposed ? ServiceExceptions.toRefusal(failure.getCause()) : null;
    return refusal != null ? refusal : failure;
  }

  /**
   * Answers a request with a handler's failure.
   *
   * @param otherwise the code for a caller whose build does not read such failures
   */
  public static void send(Inbound<?> inbound, HandlerRequest request, HandlerException refusal, ErrorCode otherwise) {
    if (request.readsRefusals()) {
      inbound.reply(HandlerRefusal.of(refusal));
    } else {
      inbound.fail(otherwise.failure(refusal.reason() + ": " + refusal.getMessage()));
    }
  }
}
