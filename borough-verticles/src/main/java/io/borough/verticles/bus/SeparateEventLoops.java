package io.borough.verticles.bus;

import io.borough.impl.async.Contexts;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * The event loops of a Vert.x that a node makes for itself, in two sets, so that a handler that blocks its loop delays
 * no part of the node. Vert.x asks for a loop whenever it creates a context.
 *
 * <p>Contexts that {@link #forHandlers} creates get a loop of the handlers. So does every context that is created on
 * such a context, as when a handler deploys verticles. All others get a loop of the node: its own parts, the event bus,
 * and callers on threads without a context.
 *
 * <p>Thread: any.
 */
public final class SeparateEventLoops extends MultiThreadIoEventLoopGroup {
  private static final ThreadLocal<Boolean> FOR_HANDLERS = new ThreadLocal<>();

  private final List<IoEventLoop> ofNode = new ArrayList<>();
  private final List<IoEventLoop> ofHandlers = new ArrayList<>();
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger nextOfHandlers = new AtomicInteger();

  SeparateEventLoops(int ofNode, int ofHandlers, ThreadFactory threads, IoHandlerFactory io) {
    super(ofNode + ofHandlers, threads, io);
    for (EventExecutor loop : this) {
      (this.ofNode.size() < ofNode ? this.ofNode : this.ofHandlers).add((IoEventLoop) loop);
    }
  }

  /**
   * Creates contexts for handlers: verticles that are deployed, or contexts that are created, by {@code creation} on
   * this thread get a loop of the handlers. On a Vert.x of the application's own this changes nothing.
   */
  public static <T> T forHandlers(Supplier<T> creation) {
    FOR_HANDLERS.set(true);
    try {
      return creation.get();
    } finally {
      FOR_HANDLERS.remove();
    }
  }

  @Override
  public IoEventLoop next() {
    Context creator = Vertx.currentContext();
    boolean forHandlers = FOR_HANDLERS.get() != null
        || creator != null && ofHandlers.contains(Contexts.eventLoop(creator));
    return forHandlers ? next(ofHandlers, nextOfHandlers) : next(ofNode, next);
  }

  private static IoEventLoop next(List<IoEventLoop> loops, AtomicInteger count) {
    return loops.get(Math.floorMod(count.getAndIncrement(), loops.size()));
  }
}
