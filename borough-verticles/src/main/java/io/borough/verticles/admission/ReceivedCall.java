package io.borough.verticles.admission;

import io.borough.Call;
import io.borough.Principal;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.Callers;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Inbound;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.time.Instant;
import java.util.HexFormat;

/**
 * What a handler or an actor is told about its caller. Nothing is computed or watched before it asks.
 *
 * <p>Thread: the context of the handler or the actor, except {@link #end}.
 */
public class ReceivedCall implements Call {
  private static final long POLL_MS = 250; // between two polls for the caller's node

  private final Callers callers;
  private final Inbound<?> inbound;
  private final HandlerRequest request;
  private volatile Promise<Void> cancelled; // null until it is asked for
  private volatile boolean over;
  private boolean answeredInTime; // written before over
  private volatile boolean wasKnown; // the caller's node

  /**
   * Makes a call.
   *
   * @param inbound by which the request has come; null without a caller
   */
  protected ReceivedCall(Callers callers, Inbound<?> inbound, HandlerRequest request) {
    this.callers = callers;
    this.inbound = inbound;
    this.request = request;
  }

  /** Creates a call with the caller of another one, which ends separately. */
  protected ReceivedCall(ReceivedCall model) {
    this(model.callers, model.inbound, model.request);
  }

  @Override
  public String id() {
    if (inbound == null || request.requestId().length() == 0) {
      return null;
    }
    return request.named() ? request.requestId().toString() : HexFormat.of().formatHex(request.requestId().getBytes());
  }

  @Override
  public Principal principal() {
    return inbound == null ? null : request.principal();
  }

  @Override
  public final String caller() {
    NodeId sender = inbound == null ? null : callers.nodeIdOf(inbound.from());
    if (sender == null) {
      return null;
    }
    wasKnown = true;
    return sender.text();
  }

  @Override
  public final Instant deadline() {
    return inbound == null ? null
        : inbound.ticker().environment().now().plusNanos(inbound.deadlineNanos() - inbound.ticker().nanos());
  }

  @Override
  public final Future<Void> cancelled() {
    if (cancelled == null) {
      Vertx vertx = callers.vertxOrNull();
      cancelled = vertx != null ? CallerContext.promise(vertx) : Promise.promise();
      if (inbound != null && !(over && answeredInTime)) {
        checkCaller();
      }
    }
    return cancelled.future();
  }

  /**
   * Checks whether the caller has gone. A node that was never known is not lost: its announcement may be on its way.
   */
  private void checkCaller() {
    Vertx vertx = callers.vertxOrNull();
    if (isLate() || caller() == null && wasKnown || vertx == null) {
      cancelled.tryComplete();
      return;
    }
    vertx.setTimer(Math.min(POLL_MS, inbound.remainingMs() + 1), timer -> {
      if (!over) {
        checkCaller();
      }
    });
  }

  private boolean isLate() {
    return inbound != null && inbound.expiresWithin(1); // the timer that ends a read counts whole milliseconds
  }

  /** Returns whether the handler or the actor has answered, or has no more time. */
  public final boolean hasEnded() {
    return over;
  }

  /** Notes that the handler or the actor has answered, or has no more time. */
  public void end() {
    answeredInTime = over ? answeredInTime : !isLate();
    over = true;
    if (cancelled != null && !answeredInTime) {
      cancelled.tryComplete();
    }
  }
}
