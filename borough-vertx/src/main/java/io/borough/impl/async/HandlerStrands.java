package io.borough.impl.async;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Context;
import io.vertx.core.ThreadingModel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The {@link Strands} of one request handler on virtual threads: the main one for the node's code, one for each
 * request, and the verticle's own context, whose executor is replaced for that. No other way reaches {@code start} and
 * {@code stop}, because the methods of {@code VerticleBase} that call them are final.
 *
 * <p>The tasks of the verticle's context have no deadline, and requests and the undeployment need that context. So it
 * waits only a while for a task that has blocked, and then goes on without it. Thread: any.
 */
public final class HandlerStrands {
  /** 1,000 ms: a consumer that calls a database keeps its order, and a request behind it keeps its deadline. */
  private static final long PATIENCE_MS = 1_000;
  /** 3,000 ms: for a thread that has caught its interrupt to clean up. */
  private static final long CLEANUP_MS = 3_000;

  private final Context verticle;
  private final Context main;
  private final SharedThread.Strand strand;

  private HandlerStrands(Context verticle) {
    this.verticle = verticle;
    this.main = Strands.create(verticle, Environment.SYSTEM, Long.MAX_VALUE); // a stream may rightly last for any time
    this.strand = Strands.strandOf(main).thread().new Strand();
  }

  /**
   * Moves a verticle on virtual threads from Vert.x's queue to strands, until it is undeployed. If the caller is a task
   * of that verticle, it continues as a task of the strand.
   *
   * @return null for another verticle, and when that was done before
   */
  public static HandlerStrands takeOver(Context context) {
    if (context.threadingModel() != ThreadingModel.VIRTUAL_THREAD || of(context) != null
        || !VertxMember.CONTEXT_EXECUTOR.isUsable()) {
      return null;
    }
    new HandlerStrands(Contexts.original(context)).replaceExecutor();
    return of(context);
  }

  private void replaceExecutor() {
    strand.limitHolds(PATIENCE_MS);
    if (Strands.moveVerticle(main, strand)) {
      verticle.put(HandlerStrands.class, this);
      Contexts.afterCloseHooks(verticle, strand.thread()::abort); // when Vert.x would interrupt its own threads
    }
  }

  /** Returns the strands to which a context belongs, or null. */
  public static HandlerStrands of(Context context) {
    return context.threadingModel() == ThreadingModel.VIRTUAL_THREAD ? context.get(HandlerStrands.class) : null;
  }

  /** Has a task that a context has left behind wait for its turn, before it touches what belongs to that context. */
  public static void rejoin(Context context) {
    HandlerStrands known = of(context);
    if (known != null) {
      known.strand.rejoin();
    }
  }

  /** Returns the strand for the node's own code, which must not block. */
  public Context main() {
    return main;
  }

  Context verticle() {
    return verticle;
  }

  /** Returns a new strand for a request. It is a duplicate that has a copy of another context's locals. */
  public Context newRequest(Context locals) {
    Context request = Strands.beside(main).exceptionHandler(verticle.exceptionHandler());
    VertxMember.CONTEXT_CONFIG.trySet(request, verticle.config());
    return Contexts.withLocals(request, locals);
  }

  /**
   * Interrupts the threads of a request that await, have blocked or compute for long. Repeats that while there are any,
   * because a thread may be between two waits now, or may catch its interrupt.
   */
  public static void giveUp(Context request) {
    SharedThread.Strand strand = Strands.strandOf(request);
    if (strand.isBusy()) {
      strand.evict();
      Strands.abandon(request, true);
      giveUpAfter(request, CLEANUP_MS);
    }
  }

  /** Calls {@link #giveUp} after a time. A timer of the request's context would wait behind the blocked thread. */
  public static void giveUpAfter(Context request, long delayMs) {
    try {
      Contexts.eventLoop(request).schedule(() -> giveUp(request), delayMs, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // Vert.x was closed, and the undeployment has interrupted all threads
    }
  }
}
