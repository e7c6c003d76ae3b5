package io.borough.impl.async;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Context;
import io.vertx.core.ThreadingModel;
import io.vertx.core.impl.WorkerExecutor;
import io.vertx.core.impl.WorkerTaskQueue;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.Executor;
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

  private final ContextInternal verticle;
  private final Context main;
  private final Context own; // only lends its strand to the verticle's context
  private final SharedThread.Strand strand;

  private HandlerStrands(ContextInternal verticle) {
    this.verticle = verticle;
    this.main = Strands.open(verticle, Long.MAX_VALUE); // a stream may rightly last for any time
    this.own = Strands.beside(main);
    this.strand = Strands.strandOf(own);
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
    new HandlerStrands(((ContextInternal) context).unwrap()).replaceExecutor();
    return of(context);
  }

  private void replaceExecutor() {
    Executor former = verticle.executor();
    boolean withinTask = verticle.inThread();
    strand.limitHolds(PATIENCE_MS);
    if (!VertxMember.CONTEXT_EXECUTOR.trySet(verticle, new OwnExecutor((ContextInternal) own))) {
      return;
    }
    verticle.put(HandlerStrands.class, this);
    verticle.closeFuture().future().onComplete(_ -> strand.thread().abort()); // as Vert.x does after the close hooks
    if (withinTask) {
      former.execute(strand.adopt()); // Vert.x's queue runs that when the caller's task has ended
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

  /** Passes everything to the executor of a strand. It has an empty queue, which Vert.x closes with the context. */
  private static final class OwnExecutor extends WorkerExecutor {
    private final WorkerExecutor strand;

    OwnExecutor(ContextInternal own) {
      super(own.workerPool(), new WorkerTaskQueue());
      this.strand = (WorkerExecutor) own.executor();
    }

    @Override
    public boolean inThread() {
      return strand.inThread();
    }

    @Override
    public void execute(Runnable task) {
      strand.execute(task);
    }

    @Override
    public Execution currentExecution() {
      return strand.currentExecution();
    }
  }
}
