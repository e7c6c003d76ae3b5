package io.borough.impl.transport;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import java.util.concurrent.atomic.AtomicInteger;

/** Swallows every frame that a Vert.x instance sends to other nodes, until it is told to end. */
public final class FrameLoss {
  private final Vertx vertx;
  private final AtomicInteger lost = new AtomicInteger();
  private final Handler<DeliveryContext<Object>> swallow = context -> {
    if (!context.message().address().contains(".n.")) {
      context.next();
    } else {
      lost.incrementAndGet();
    }
  };

  public FrameLoss(Vertx vertx) {
    this.vertx = vertx;
    vertx.eventBus().addOutboundInterceptor(swallow);
  }

  /** Returns how many frames were swallowed. */
  public int count() {
    return lost.get();
  }

  public void end() {
    vertx.eventBus().removeOutboundInterceptor(swallow);
  }
}
