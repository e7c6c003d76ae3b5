package io.borough.impl.async;

import io.borough.impl.reflect.VertxMember;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextImpl;
import io.vertx.core.impl.EventLoopExecutor;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.impl.WorkerExecutor;
import io.vertx.core.impl.WorkerTaskQueue;
import io.vertx.core.internal.ContextInternal;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * Contexts of one verticle on virtual threads that are strands of a {@link SharedThread}: a task that blocks holds up
 * only its own context. All of them have the verticle's deployment, data and order of {@code executeBlocking}.
 *
 * <p>Vert.x's own contexts share all of their tasks or none, so these have an executor of their own. Each method also
 * takes a context that is no strand, which then stands for all strands. Thread: any.
 */
public final class Strands {
  private final ContextInternal verticle;
  private final SharedThread thread;
  private final Context main;

  private Strands(ContextInternal verticle, Environment environment, long maxBlockedMs) {
    this.verticle = verticle;
    this.thread = new SharedThread(environment, verticle.nettyEventLoop(), maxBlockedMs);
    verticle.contextData(); // creates the map, so that it can be shared
    this.main = contextOf(thread.main);
  }

  /**
   * Returns the main strand for a verticle of any threading model. {@code executeBlocking} uses that verticle's pool.
   *
   * @param maxBlockedMs how long a task may compute, and how long after it has blocked it is interrupted
   */
  public static Context create(Context verticle, Environment environment, long maxBlockedMs) {
    return new Strands(((ContextInternal) verticle).unwrap(), environment, maxBlockedMs).main;
  }

  /** Lets the other strands continue beside a task that has computed for about two seconds. */
  public static void allowConcurrency(Context strand) {
    executorOf(strand).strands().thread.allowConcurrency();
  }

  /**
   * Begins a call in a later task, on a thread without thread-local values. The other strands continue when it computes
   * past its deadline. Does nothing when Vert.x was closed.
   *
   * @param own a duplicate of a strand that belongs to this call alone, as its copies will
   */
  public static void beginCall(Context own, Deadline deadline, Runnable code) {
    beginCall(own, deadline, code, null);
  }

  /**
   * Does as {@link #beginCall(Context, Deadline, Runnable)}.
   *
   * @param end until which the deadline also holds for the strand's later tasks, such as callbacks; may be null
   */
  public static void beginCall(Context own, Deadline deadline, Runnable code, Future<?> end) {
    StrandExecutor known = executorOf(own);
    if (known == null) {
      CallerContext.runLater(own, code);
      return;
    }
    SharedThread.Call call = new SharedThread.Call(deadline);
    if (end != null) {
      call.ownsCallbacks = true;
      end.onComplete((_, _) -> call.ownsCallbacks = false);
    }
    Contexts.locals(own).put(SharedThread.Call.class, call);
    try {
      known.strand.execute(() -> Contexts.dispatch(own, code, Runnable::run), call);
    } catch (RejectedExecutionException e) {
      // the call's owner ends it
    }
  }

  private static SharedThread.Call callOf(Context context) {
    return (SharedThread.Call) Contexts.local(context, SharedThread.Call.class);
  }

  /** Returns a new strand beside another one. It needs no close. */
  public static Context beside(Context context) {
    StrandExecutor known = executorOf(context);
    return known == null ? context : known.strands().contextOf(known.strands().thread.new Strand());
  }

  /** Returns a new strand for an actor, whose partition {@link #running} then names. */
  public static Context beside(Context context, String partition) {
    Context strand = beside(context);
    if (executorOf(strand) instanceof StrandExecutor known) {
      known.strand.partition = partition;
    }
    return strand;
  }

  /**
   * A task that has begun, and awaits no future.
   *
   * @param number changes when the task has awaited a future
   * @param partition null unless the task is an actor's
   */
  public record Running(Thread thread, long number, String partition) {}

  /** Returns the tasks of all strands beside a context: the blocked ones, the oldest first, and the current one. */
  public static List<Running> running(Context context) {
    try {
      return executorOf(context) instanceof StrandExecutor known ? known.strands().thread.running() : List.of();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return List.of();
    }
  }

  /**
   * How long the strands of one verticle have kept their shared thread, as a thread's processor time would tell it.
   *
   * @param id is negative, and so that of no thread
   */
  public record Load(long id, long busyNanos) {}

  /** Returns the load of all strands beside a context; null for a context that is no strand. */
  public static Load loadOf(Context context) {
    return executorOf(context) instanceof StrandExecutor known
        ? new Load(-1L - System.identityHashCode(known.strands()), known.strands().thread.busyNanos()) : null;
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

  /**
   * Interrupts the threads of a call that await or have blocked.
   *
   * @param own as {@link #beginCall} has got it
   * @param anyBlocked whether a blocked task of its strand is interrupted even if it may not belong to the call
   */
  public static void abandon(Context own, boolean anyBlocked) {
    StrandExecutor known = executorOf(own);
    SharedThread.Call call = callOf(own);
    if (known != null && call != null) {
      known.strand.abandon(call, anyBlocked);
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
    Promise<Void> closed = Contexts.promise(known.strands().verticle);
    known.strands().thread.close(closed::complete);
    return closed.future();
  }

  /** Moves the verticle's own context to a strand, with the calling task. Returns false if it cannot. */
  static boolean moveVerticle(Context main, SharedThread.Strand strand) {
    Strands strands = executorOf(main).strands();
    Executor former = strands.verticle.executor();
    boolean withinTask = strands.verticle.inThread();
    WorkerTaskQueue unused = new WorkerTaskQueue(); // of its own, because Vert.x closes it with the context
    boolean moved = VertxMember.CONTEXT_EXECUTOR.trySet(strands.verticle, strands.new StrandExecutor(strand, unused));
    if (moved && withinTask) {
      former.execute(strand.adopt()); // Vert.x's queue runs that when the calling task has ended
    }
    return moved;
  }

  static SharedThread.Strand strandOf(Context context) {
    return executorOf(context).strand;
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
      this(strand, UNUSED);
    }

    StrandExecutor(SharedThread.Strand strand, WorkerTaskQueue unused) {
      super(verticle.workerPool(), unused);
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
      SharedThread.Suspension wait = thread.new Suspension(callOf(Vertx.currentContext()));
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
