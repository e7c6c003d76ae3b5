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
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The event loops of a Vert.x that a node makes for itself, in two sets, so that a handler that blocks its loop delays
 * no part of the node. Vert.x asks for a loop whenever it creates a context.
 *
 * <p>Contexts that {@link #forHandlers} creates get a loop of the handlers. So does every context that is created on
 * such a context, as when a handler deploys verticles. A part of the node gets the node's loop for its {@link Work}.
 * The event bus, and callers on threads without a context, get the node's loops in turn.
 *
 * <p>Thread: any.
 */
public final class SeparateEventLoops extends MultiThreadIoEventLoopGroup {
  private static final ThreadLocal<Function<SeparateEventLoops, IoEventLoop>> CHOICE = new ThreadLocal<>();

  private final List<IoEventLoop> ofNode = new ArrayList<>();
  private final List<IoEventLoop> ofHandlers = new ArrayList<>();
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger nextOfHandlers = new AtomicInteger();

  /** What a part does. The kinds take the node's loops in this order, and begin again when the loops are too few. */
  public enum Work {
    MESSAGES, SHARDS, HTTP, READS, REQUESTS, OTHER
  }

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
    return place(loops -> next(loops.ofHandlers, loops.nextOfHandlers), creation);
  }

  /** Creates contexts for a part of the node, as {@link #forHandlers} does for handlers. */
  public static <T> T forWork(Work work, Supplier<T> creation) {
    return place(loops -> loops.ofNode.get(work.ordinal() % loops.ofNode.size()), creation);
  }

  private static <T> T place(Function<SeparateEventLoops, IoEventLoop> choice, Supplier<T> creation) {
    Function<SeparateEventLoops, IoEventLoop> outer = CHOICE.get();
    CHOICE.set(choice);
    try {
      return creation.get();
    } finally {
      CHOICE.set(outer);
    }
  }

  @Override
  public IoEventLoop next() {
    Function<SeparateEventLoops, IoEventLoop> choice = CHOICE.get();
    if (choice != null) {
      return choice.apply(this);
    }
    Context creator = Vertx.currentContext();
    boolean forHandlers = creator != null && ofHandlers.contains(Contexts.eventLoop(creator));
    return forHandlers ? next(ofHandlers, nextOfHandlers) : next(ofNode, next);
  }

  private static IoEventLoop next(List<IoEventLoop> loops, AtomicInteger count) {
    return loops.get(Math.floorMod(count.getAndIncrement(), loops.size()));
  }
}
