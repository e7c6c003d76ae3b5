package io.borough.impl.transport.peer;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.bus.OwnMessages;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Gathers the messages for one service of this node and delivers them in batches: one local event-bus message
 * announces all that arrive before the service runs.
 *
 * <p>The messages wait in this inbox, and the event-bus message, which has no body, only announces them. So a service
 * is reached over the event bus, as every verticle is, at the cost of one event-bus message per batch. The
 * application can lose or delay that message, and a task then delivers the batch.
 *
 * <p>Thread: any may add; the service's own context takes. Bounds: this node's pending calls, the credit of
 * streams, and {@link #MAX_FROM_PEERS}.
 */
final class ServiceInbox {
  /** The waiting messages at which peers' requests are refused. A small heap has fewer. */
  static final int MAX_FROM_PEERS = 65_536;

  private static final int MAX_BATCH = 1_024; // then other tasks of the thread run

  private final Vertx vertx;
  private final long maxFromPeers;
  private final String address;
  private final OwnMessages bus;
  private final Queue<Inbound<?>> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger size = new AtomicInteger(); // of waiting
  private final AtomicBoolean announced = new AtomicBoolean();
  private final AtomicReference<Serving> serving = new AtomicReference<>();
  private volatile long deliveries; // written by the serving context

  ServiceInbox(Vertx vertx, String address, MemoryPlan memory) {
    this.vertx = vertx;
    this.maxFromPeers = Math.min(MAX_FROM_PEERS, memory.waitingMessages());
    this.address = address;
    this.bus = OwnMessages.of(vertx);
  }

  /** Delivers on the current context, until the context is undeployed or {@link #close} is called. */
  Future<Void> open(Handler<List<Inbound<?>>> handler) {
    Context context = vertx.getOrCreateContext();
    Serving next = new Serving(context, handler, bus.onWakeUp(address, () -> deliver(context), this::wakeUpArrives));
    if (!serving.compareAndSet(null, next)) {
      bus.unregister(next.consumer);
      return Contexts.failed(context, ErrorCode.INVALID_ARGUMENT.failure(address + " is served already"));
    }
    // The hooks of other contexts run when the Vert.x begins to close, which is too early.
    if (Contexts.isDeployment(context)) {
      Contexts.addCloseHook(context, next);
    }
    return next.consumer.completion();
  }

  Future<Void> close() {
    Serving last = serving.get();
    return last == null ? Future.succeededFuture() : last.end();
  }

  /** Adds a message, which is delivered after {@link #announce}. */
  void add(Inbound<?> inbound) {
    if (serving.get() == null) {
      inbound.fail(notServed());
    } else if (inbound.isOfRemoteCaller() && size.get() >= maxFromPeers) {
      inbound.fail(ByteBudget.exhausted());
    } else {
      size.incrementAndGet();
      waiting.add(inbound);
    }
  }

  /** Announces the added messages, unless an announcement is pending. */
  void announce() {
    if (!waiting.isEmpty() && announced.compareAndSet(false, true)) {
      long before = deliveries;
      boolean mayBeLost = bus.mayLoseWakeUps();
      bus.wake(address).onFailure(cause -> refuseAll());
      if (mayBeLost || bus.mayLoseWakeUps()) { // an interceptor may come or go meanwhile
        ensureDelivery(before);
      }
    }
  }

  private void wakeUpArrives(Runnable passage) {
    long before = deliveries;
    passage.run();
    ensureDelivery(before);
  }

  /** Delivers by a task, unless a delivery has begun since their count was {@code before}. */
  private void ensureDelivery(long before) {
    Serving now = serving.get();
    if (deliveries == before && (now == null || !CallerContext.runLater(now.context, () -> deliver(now.context)))) {
      refuseAll();
    }
  }

  private void deliver(Context context) {
    Serving now = serving.get();
    if (now == null) {
      refuseAll();
      return;
    } else if (now.context != context) {
      return; // that registration has ended, or was refused
    }
    assert onThreadOf(context);
    deliveries++;
    announced.set(false);
    List<Inbound<?>> batch = new ArrayList<>();
    Inbound<?> inbound;
    while (batch.size() < MAX_BATCH && (inbound = waiting.poll()) != null) {
      batch.add(inbound);
    }
    int left = size.addAndGet(-batch.size());
    assert left >= 0 || broken("an inbox delivers more messages than it has counted");
    announce();
    if (batch.isEmpty()) {
      return;
    }
    try {
      now.handler.handle(batch);
    } catch (RuntimeException e) { // Vert.x reports it; the callers must not wait for their deadline
      batch.forEach(each -> each.fail(ErrorCode.INTERNAL.failure(address + " failed: " + e, e)));
      throw e;
    }
  }

  private void refuseAll() {
    announced.set(false);
    Inbound<?> inbound;
    while ((inbound = waiting.poll()) != null) {
      size.decrementAndGet();
      inbound.fail(notServed());
    }
  }

  private BoroughException notServed() {
    return ErrorCode.UNAVAILABLE.failure("nothing serves " + address);
  }

  /** One registration of a service, which ends with its context. */
  private final class Serving implements Closeable {
    private final Context context;
    private final Handler<List<Inbound<?>>> handler;
    private final MessageConsumer<Object> consumer;

    Serving(Context context, Handler<List<Inbound<?>>> handler, MessageConsumer<Object> consumer) {
      this.context = context;
      this.handler = handler;
      this.consumer = consumer;
    }

    Future<Void> end() {
      Contexts.removeCloseHook(context, this);
      if (!serving.compareAndSet(this, null)) {
        return Future.succeededFuture();
      }
      return bus.unregister(consumer).onComplete(done -> refuseAll()); // an announcement may have been dropped
    }

    @Override
    public void close(Completable<Void> completion) {
      end().onComplete(completion);
    }
  }
}
