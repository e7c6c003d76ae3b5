package io.borough.workflows;

import io.borough.Payload;
import io.borough.error.HandlerException;
import java.util.List;

/** A run's status for a caller who gets no text of an exception, such as a page. Thread: any. */
final class OutsideStatus {
  /** The headers that routes, the gateway and exposed addresses give to such a caller's request. */
  private static final List<String> HEADERS = List.of("borough-outside", "borough-bus-call");

  private OutsideStatus() {}

  /** Returns whether a request, which may be null, is that of such a caller. */
  static boolean isAskedBy(Payload request) {
    return request != null && HEADERS.stream().anyMatch(request.headers()::contains);
  }

  static <R> WorkflowStatus<R> of(WorkflowStatus<R> status) {
    return new WorkflowStatus<>(status.number(), status.id(), status.version(), status.state(), status.result(),
        of(status.failure()), of(status.blockedBy()), of(status.refusedSettlement()), status.open());
  }

  private static WorkflowFailure of(WorkflowFailure failure) {
    if (failure == null) {
      return null;
    }
    String shown =
        new HandlerException(failure.status(), failure.reason(), failure.message()).toJson().getString("message");
    return new WorkflowFailure(failure.step(), failure.status(), failure.reason(), shown, failure.body());
  }
}
