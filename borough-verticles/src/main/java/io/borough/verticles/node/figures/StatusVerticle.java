package io.borough.verticles.node.figures;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.message.Service;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Answers the gateways that ask for this node's figures. Requests that come during a measurement share its result.
 *
 * <p>Thread: one event loop; the figures are measured on a worker. Bounds: one measurement, and {@link #MAX_WAITING}.
 */
public final class StatusVerticle extends VerticleBase {
  private static final int MAX_WAITING = 1_024;
  /** 1,500 ms: a gateway takes a node for unreachable after twice this time, and the workers may merely be busy. */
  private static final long LATE_MS = 1_500;

  private final Messenger messenger;
  private final Supplier<StatusReply> figures;
  private final List<Inbound<StatusRequest>> waiting = new ArrayList<>();
  private boolean late; // the present measurement has taken too long, and requests are refused until it ends

  /**
   * Creates the verticle.
   *
   * @param figures measures the node; may wait for locks
   */
  public StatusVerticle(Messenger messenger, Supplier<StatusReply> figures) {
    this.messenger = messenger;
    this.figures = figures;
  }

  @Override
  public Future<?> start() {
    return messenger.handle(new MessageDispatcher(Service.STATUS).on(StatusRequest.class, this::measure));
  }

  private void measure(Inbound<StatusRequest> request) {
    if (late || waiting.size() >= MAX_WAITING) {
      request.fail(overloaded());
      return;
    }
    waiting.add(request);
    if (waiting.size() == 1) {
      long timer = vertx.setTimer(LATE_MS, now -> {
        late = true;
        answer(Future.failedFuture(overloaded()));
      });
      vertx.executeBlocking(figures::get, false).onComplete(measured -> {
        vertx.cancelTimer(timer);
        late = false;
        answer(measured);
      });
    }
  }

  private static BoroughException overloaded() {
    return ErrorCode.OVERLOADED.failure("the measurement of this node does not end");
  }

  private void answer(AsyncResult<StatusReply> measured) {
    List<Inbound<StatusRequest>> requests = List.copyOf(waiting);
    waiting.clear();
    for (Inbound<StatusRequest> request : requests) {
      if (measured.succeeded()) {
        request.reply(measured.result());
      } else {
        request.fail(Failures.of(measured.cause()));
      }
    }
  }
}
