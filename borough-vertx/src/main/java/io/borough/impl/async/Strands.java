package io.borough.impl.async;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.impl.ContextImpl;
import io.vertx.core.impl.EventLoopExecutor;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.impl.WorkerExecutor;
import io.vertx.core.impl.WorkerTaskQueue;
import io.vertx.core.internal.ContextInternal;
import java.lang.reflect.Proxy;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;

/**
 * Contexts of one verticle on virtual threads that are strands of a {@link SharedThread}: a task that blocks holds up
 * only its own context. All of them have the verticle's deployment, data and order of {@code executeBlocking}.
 *
 * <p>Vert.x's own contexts share all of their tasks or none, so these have an executor of their own. Each method also
 * takes a context that is no strand, which then stands for all strands. Thread: any.
 */
public final class Strands {
  /** A thread often starts the next one within a call, whose thread-local values are not those of the next call. */
  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("borough-virtual-thread-", 0).inheritInheritableThreadLocals(false).factory();

  private final ContextInternal verticle;
  private final SharedThread thread;
  private final Context main;

  private Strands(ContextInternal verticle, Executor threads, long maxBlockedMs) {
    this.verticle = verticle;
    this.thread = new SharedThread(threads, verticle.nettyEventLoop(), maxBlockedMs);
    verticle.contextData(); // creates the map, so that it can be shared
    this.main = contextOf(thread.main);
  }

  /**
   * Returns the main strand for a verticle on virtual threads, and the context of any other verticle as it is.
   *
   * @param maxBlockedMs how long after it has blocked a task is interrupted
   */
  public static Context open(Context verticle, long maxBlockedMs) {
    return verticle.threadingModel() != ThreadingModel.VIRTUAL_THREAD ? verticle
        : open(verticle, task -> THREADS.newThread(task).start(), maxBlockedMs);
  }

  static Context open(Context verticle, Executor threads, long maxBlockedMs) {
    return new Strands(((ContextInternal) verticle).unwrap(), threads, maxBlockedMs).main;
  }

  /** Returns a new strand beside another one. It needs no close. */
  public static Context beside(Context context) {
    StrandExecutor known = executorOf(context);
    return known == null ? context : known.strands().contextOf(known.strands().thread.new Strand());
  }

  /** Calls code of the main strand within the task that the calling thread runs on a strand. */
  public static <T> T callOnMain(Context context, Supplier<T> code) {
    StrandExecutor known = executorOf(context);
    return known == null ? code.get()
        : known.strands().thread.callOnMain(() -> Contexts.call(known.strands().main, code));
  }

  /** Does as {@link #callOnMain}, and runs the code later when the calling thread is on none of the strands. */
  public static void runOnMain(Context context, Runnable code) {
    StrandExecutor known = executorOf(context);
    if (known == null) {
      code.run();
    } else if (known.strands().thread.inThread()) {
      known.strands().thread.callOnMain(() -> CallerContext.run(known.strands().main, code));
    } else {
      CallerContext.runLater(known.strands().main, code);
    }
  }

  /** Interrupts the task of a strand if it has blocked. */
  public static void interrupt(Context context) {
    StrandExecutor known = executorOf(context);
    if (known != null) {
      known.strand.interrupt();
    }
  }

  /** Returns whether the task of a strand was interrupted, and has not ended. */
  public static boolean isStuck(Context context) {
    StrandExecutor known = executorOf(context);
    return known != null && known.strand.isStuck();
  }

  /** Completes on the verticle's context after the tasks of all strands, as {@link SharedThread#close} bounds it. */
  public static Future<Void> close(Context context) {
    StrandExecutor known = executorOf(context);
    if (known == null) {
      return Future.future(closed -> context.runOnContext(now -> closed.complete()));
    }
    return known.strands().verticle.executeBlocking(() -> {
      known.strands().thread.close();
      return null;
    }, false);
  }

  private static StrandExecutor executorOf(Context context) {
    return context instanceof ContextInternal any && any.executor() instanceof StrandExecutor known ? known : null;
  }

  private Context contextOf(SharedThread.Strand strand) {
    ContextImpl context = ((VertxImpl) verticle.owner()).createContext(ThreadingModel.VIRTUAL_THREAD,
        (EventLoopExecutor) verticle.eventLoop(), new StrandExecutor(strand), verticle.workerPool(),
        verticle.closeFuture(), verticle.deploymentID(), verticle.classLoader());
    VertxMember.CONTEXT_DATA.trySet(context, VertxMember.CONTEXT_DATA.read(verticle));
    VertxMember.BLOCKING_TASKS.trySet(context, VertxMember.BLOCKING_TASKS.read(verticle));
    return context;
  }

  /** Extends Vert.x's class, because {@code Future.await} casts the executor of its context to that. */
  private final class StrandExecutor extends WorkerExecutor {
    private static final WorkerTaskQueue UNUSED = new WorkerTaskQueue();

    private final SharedThread.Strand strand;

    StrandExecutor(SharedThread.Strand strand) {
      super(verticle.workerPool(), UNUSED);
      this.strand = strand;
    }

    Strands strands() {
      return Strands.this;
    }

    @Override
    public boolean inThread() {
      return strand.inThread();
    }

    @Override
    public void execute(Runnable task) {
      strand.execute(task);
    }

    /** Returns a proxy, because {@code resume} returns nothing in Vert.x 5.1, and a boolean in 5.2. */
    @Override
    public Execution currentExecution() {
      SharedThread.Suspension wait = thread.new Suspension();
      return (Execution) Proxy.newProxyInstance(Execution.class.getClassLoader(), new Class<?>[] {Execution.class},
          (proxy, method, arguments) -> {
            if (method.getName().equals("trySuspend")) {
              return wait.trySuspend();
            } else if (!method.getName().equals("resume") || arguments != null) {
              throw new UnsupportedOperationException(method.toString());
            }
            wait.resume();
            return true;
          });
    }
  }
}
