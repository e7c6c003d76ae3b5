package io.borough.impl.async;

import io.borough.impl.spi.PrivateFields;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.impl.ContextImpl;
import io.vertx.core.impl.EventLoopExecutor;
import io.vertx.core.impl.VertxImpl;
import io.vertx.core.impl.WorkerExecutor;
import io.vertx.core.impl.WorkerTaskQueue;
import io.vertx.core.internal.ContextInternal;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Contexts of one verticle on virtual threads that are lanes of a {@link SharedThread}: a task that blocks holds up
 * only its own context. All of them have the verticle's deployment, data and order of {@code executeBlocking}.
 *
 * <p>Vert.x's own contexts share all of their tasks or none, so these have an executor of their own. Each method also
 * takes a context that is no lane, which then stands for all lanes. Thread: any.
 */
public final class Strands {
  private static final List<SharedField> SHARED_FIELDS = List.of(
      SharedField.of("data", "actors on virtual threads do not share what Context.put stores"),
      SharedField.of("executeBlockingTasks", "the ordered executeBlocking calls of actors on virtual threads overlap"));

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
   * Returns the main lane for a verticle on virtual threads, and the context of any other verticle as it is.
   *
   * @param maxBlockedMs how long after it has blocked a task is interrupted
   */
  public static Context open(Context verticle, long maxBlockedMs) {
    return verticle.threadingModel() != ThreadingModel.VIRTUAL_THREAD ? verticle
        : open(verticle, ((ContextInternal) verticle).workerPool().executor(), maxBlockedMs);
  }

  static Context open(Context verticle, Executor threads, long maxBlockedMs) {
    return new Strands(((ContextInternal) verticle).unwrap(), threads, maxBlockedMs).main;
  }

  /** Returns a new lane beside another one. It needs no close. */
  public static Context beside(Context context) {
    LaneExecutor known = executorOf(context);
    return known == null ? context : known.lanes().contextOf(known.lanes().thread.new Lane());
  }

  /** Calls code of the main lane within the task that the calling thread runs on a lane. */
  public static <T> T callOnMain(Context context, Supplier<T> code) {
    LaneExecutor known = executorOf(context);
    return known == null ? code.get() : known.lanes().thread.callOnMain(() -> Contexts.call(known.lanes().main, code));
  }

  /** Does as {@link #callOnMain}, and runs the code later when the calling thread is on none of the lanes. */
  public static void runOnMain(Context context, Runnable code) {
    LaneExecutor known = executorOf(context);
    if (known == null) {
      code.run();
    } else if (known.lanes().thread.inThread()) {
      known.lanes().thread.callOnMain(() -> CallerContext.run(known.lanes().main, code));
    } else {
      CallerContext.runLater(known.lanes().main, code);
    }
  }

  /** Interrupts the task of a lane if it has blocked. */
  public static void interrupt(Context context) {
    LaneExecutor known = executorOf(context);
    if (known != null) {
      known.lane.interrupt();
    }
  }

  /** Returns whether the task of a lane was interrupted, and has not ended. */
  public static boolean isStuck(Context context) {
    LaneExecutor known = executorOf(context);
    return known != null && known.lane.isStuck();
  }

  /** Completes on the verticle's context after the tasks of all lanes, as {@link SharedThread#close} bounds it. */
  public static Future<Void> close(Context context) {
    LaneExecutor known = executorOf(context);
    if (known == null) {
      return Future.future(closed -> context.runOnContext(now -> closed.complete()));
    }
    return known.lanes().verticle.executeBlocking(() -> {
      known.lanes().thread.close();
      return null;
    }, false);
  }

  private static LaneExecutor executorOf(Context context) {
    return context instanceof ContextInternal any && any.executor() instanceof LaneExecutor known ? known : null;
  }

  private Context contextOf(SharedThread.Lane lane) {
    ContextImpl context = ((VertxImpl) verticle.owner()).createContext(ThreadingModel.VIRTUAL_THREAD,
        (EventLoopExecutor) verticle.eventLoop(), new LaneExecutor(lane), verticle.workerPool(),
        verticle.closeFuture(), verticle.deploymentID(), verticle.classLoader());
    SHARED_FIELDS.forEach(field -> field.copy(verticle, context));
    return context;
  }

  /**
   * A field that Vert.x has no way to share between contexts.
   *
   * @param field null when it is closed or missing
   * @param loss what is true without it
   */
  private record SharedField(String name, Field field, String loss) {
    static SharedField of(String name, String loss) {
      return new SharedField(name, Stream.of(ContextImpl.class.getDeclaredFields())
          .filter(each -> each.getName().equals(name) && each.trySetAccessible()).findAny().orElse(null), loss);
    }

    void copy(Context from, Context to) {
      if (field == null || !trySet(from, to)) {
        PrivateFields.warn(Strands.class, ContextImpl.class, name, loss);
      }
    }

    private boolean trySet(Context from, Context to) {
      try {
        field.set(to, field.get(from));
        return true;
      } catch (IllegalAccessException e) { // the JVM lets no final field be set
        return false;
      }
    }
  }

  /** Extends Vert.x's class, because {@code Future.await} casts the executor of its context to that. */
  private final class LaneExecutor extends WorkerExecutor {
    private static final WorkerTaskQueue UNUSED = new WorkerTaskQueue();

    private final SharedThread.Lane lane;

    LaneExecutor(SharedThread.Lane lane) {
      super(verticle.workerPool(), UNUSED);
      this.lane = lane;
    }

    Strands lanes() {
      return Strands.this;
    }

    @Override
    public boolean inThread() {
      return lane.inThread();
    }

    @Override
    public void execute(Runnable task) {
      lane.execute(task);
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
