package io.borough.verticles.handler;

import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.HandlerStrands;
import io.borough.impl.async.Strands;
import io.borough.impl.stream.OutboundStream;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;

/**
 * The strand of a request whose handler runs on virtual threads. Its threads are interrupted when nobody waits for them
 * any more: after the deadline of a request without a reply, and when the streams of a reply have failed.
 *
 * <p>Thread: any.
 */
final class RequestStrand {
  private final Context context;
  private final Promise<Void> passed = Promise.promise();

  RequestStrand(Context context) {
    this.context = context;
  }

  /** Completes when a later send of the same run may begin: the handler has returned or awaits, or was given up. */
  Future<Void> passed() {
    return passed.future();
  }

  /** Calls the handler when an earlier send has passed. The argument is null if the request has no order. */
  void call(Future<Void> earlier, Deadline deadline, Runnable handler) {
    if (earlier == null) {
      Strands.beginCall(context, deadline, handler);
      return;
    }
    earlier.onComplete(_ -> {
      Strands.beginCall(context, deadline, handler);
      CallerContext.runLater(context, this::pass); // which a blocked handler holds up
    });
  }

  void pass() {
    passed.tryComplete();
  }

  /** Interrupts what blocks or awaits in a request that has ended without a reply. */
  void giveUp() {
    HandlerStrands.giveUp(context);
    pass();
  }

  /** Gives up when all streams of the reply have ended and one has failed. The handler gets time to notice that. */
  void follow(List<OutboundStream> reply) {
    if (!reply.isEmpty()) {
      Future.join(reply.stream().map(RequestStrand::endOf).toList())
          .onFailure(_ -> HandlerStrands.giveUpAfter(context, OpenRequest.GRACE_MS));
    }
  }

  private static Future<Void> endOf(OutboundStream stream) {
    Promise<Void> end = Promise.promise();
    stream.onFailure(() -> end.tryFail("the stream has failed"));
    stream.ended().onComplete(_ -> end.tryComplete(), end::tryFail);
    return end.future();
  }
}
