package io.borough.impl.async;

import io.borough.impl.reflect.VertxMember;
import io.netty.channel.EventLoop;
import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Timer;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.http.HttpServerRequestInternal;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.context.storage.ContextLocal;
import io.vertx.core.spi.tracing.VertxTracer;
import io.vertx.core.spi.transport.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The operations on a context that only Vert.x's internal interfaces offer, so that other classes hold a plain
 * {@link Context}.
 *
 * <p>The public API binds futures and timers only to the context that is current, and reaches another context only with
 * {@code runOnContext}, which always queues a task. It has no close hooks, and no way to create a context without a
 * verticle. Thread: any, unless a method says otherwise.
 */
public final class Contexts {
  private Contexts() {}

  /** Returns a new context on an event loop. It belongs to no verticle. */
  static Context create(Vertx vertx) {
    return ((VertxInternal) vertx).createEventLoopContext();
  }

  /**
   * Returns a new context on an event loop whose servers and clients stay open when Vert.x begins to close, which is
   * before the node stops. Their owner closes them.
   */
  public static Context createLasting(Vertx vertx) {
    return ((VertxInternal) vertx).contextBuilder().withCloseFuture(new CloseFuture()).build();
  }

  /** Does as {@link #createLasting}, on the event loop of another context. */
  public static Context createLastingBeside(Context other) {
    return ((VertxInternal) other.owner()).contextBuilder().withEventLoop(eventLoop(other))
        .withCloseFuture(new CloseFuture()).build();
  }

  /** Returns a promise whose future calls its listeners on the context. */
  public static <T> Promise<T> promise(Context context) {
    return ((ContextInternal) context).promise();
  }

  /** Returns a future that has succeeded and calls its listeners on the context. */
  public static <T> Future<T> succeeded(Context context, T result) {
    return ((ContextInternal) context).succeededFuture(result);
  }

  /** Returns a future that has failed and calls its listeners on the context. */
  public static <T> Future<T> failed(Context context, Throwable cause) {
    return ((ContextInternal) context).failedFuture(cause);
  }

  /** Sets a timer that fires on the context, whichever context is current, and returns the timer's id. */
  public static long setTimer(Context context, long delayMs, Handler<Long> handler) {
    return ((ContextInternal) context).setTimer(delayMs, handler);
  }

  /** Returns a timer that is a future of the context, whichever context is current. */
  public static Timer timer(Context context, long delayMs) {
    return ((ContextInternal) context).timer(delayMs, TimeUnit.MILLISECONDS);
  }

  /** Returns whether the calling thread is the one that runs the context's tasks now. */
  public static boolean inThread(Context context) {
    return ((ContextInternal) context).inThread();
  }

  /** Calls a handler on the context: at once when the calling thread is on it, otherwise later. */
  static <T> void emit(Context context, T event, Handler<T> handler) {
    ((ContextInternal) context).emit(event, handler);
  }

  /** Calls a handler at once with the context as the current one, and reports what it throws. Thread: the context's. */
  public static <T> void dispatch(Context context, T event, Handler<T> handler) {
    ((ContextInternal) context).dispatch(event, handler);
  }

  /** Passes a failure to the exception handler of the context or of its Vert.x, or logs it when there is none. */
  public static void reportException(Context context, Throwable cause) {
    ((ContextInternal) context).reportException(cause);
  }

  /** Returns whether the context belongs to a verticle. */
  public static boolean isDeployment(Context context) {
    return ((ContextInternal) context).isDeployment();
  }

  /** Runs a hook when the context's verticle is undeployed or, without a verticle, when its Vert.x begins to close. */
  @SuppressWarnings("deprecation") // Vert.x 5.1, which an application may bring, lacks the replacement
  public static void addCloseHook(Context context, Closeable hook) {
    ((ContextInternal) context).addCloseHook(hook);
  }

  /** Removes a hook, if the context has it. */
  public static void removeCloseHook(Context context, Closeable hook) {
    ((ContextInternal) context).removeCloseHook(hook);
  }

  /** Runs a task, on any thread, when the context's close hooks have ended. */
  static void afterCloseHooks(Context context, Runnable task) {
    ((ContextInternal) context).closeFuture().future().onComplete(_ -> task.run());
  }

  /** Returns whether the context has begun to run its close hooks. */
  public static boolean isClosed(Context context) {
    return ((ContextInternal) context).closeFuture().isClosed();
  }

  /** Returns the context's event loop, which it may share with other contexts. */
  public static EventLoop eventLoop(Context context) {
    return ((ContextInternal) context).nettyEventLoop();
  }

  /** Returns the context of which this one is a duplicate or a request's strand, or else this one. */
  public static Context original(Context context) {
    HandlerStrands strands = HandlerStrands.of(context);
    return strands != null ? strands.verticle() : ((ContextInternal) context).unwrap();
  }

  /** Returns the context that another thread has just had; null when it has none, or is no thread of Vert.x. */
  public static Context currentOf(Thread thread) {
    return (Context) VertxMember.THREAD_CONTEXT.read(thread);
  }

  /** Returns a duplicate of a context: it runs its tasks as the context does, and has empty locals of its own. */
  public static Context duplicate(Context context) {
    return ((ContextInternal) context).duplicate();
  }

  /** Returns a duplicate of a context, with a copy of its locals if that context is a duplicate itself. */
  public static Context copy(Context context) {
    return ((ContextInternal) context).duplicate(true);
  }

  /** Returns a duplicate with the locals that a verticle's context has now, which {@link #copy} would leave out. */
  public static Context snapshot(Context verticle) {
    return withLocals(verticle, verticle);
  }

  /** Returns a context as {@link #createLastingBeside} does, with the locals that the other one has now. */
  static Context copyToLasting(Context other) {
    return withLocals(createLastingBeside(other), other);
  }

  /** Returns a duplicate of a context, with a copy of the locals that another one has now. */
  static Context withLocals(Context context, Context other) {
    Context sharing = duplicate(context);
    ((VertxInternal) other.owner()).contextLocals().forEach(local -> share(local, other, sharing));
    return copy(sharing);
  }

  private static <T> void share(ContextLocal<T> local, Context from, Context to) {
    local.put(to, local.get(from));
  }

  /** Returns the values that belong to a context alone, and not to its duplicates. */
  public static Map<Object, Object> locals(Context context) {
    return ContextInternal.LOCAL_MAP.get(context, ConcurrentHashMap::new);
  }

  /** Returns one of a context's {@link #locals}, and allocates nothing; null when it or the context is absent. */
  public static Object local(Context context, Object key) {
    Map<Object, Object> locals = context == null ? null : ContextInternal.LOCAL_MAP.get(context);
    return locals == null ? null : locals.get(key);
  }

  /** Returns any of a context's {@link #locals} that has a type; null when there is none, or no context. */
  public static <T> T localOfType(Context context, Class<T> type) {
    Map<Object, Object> locals = context == null ? null : ContextInternal.LOCAL_MAP.get(context);
    if (locals != null) {
      for (Object local : locals.values()) {
        if (type.isInstance(local)) {
          return type.cast(local);
        }
      }
    }
    return null;
  }

  /** Returns the duplicate context that the server has made for a request. */
  public static Context of(HttpServerRequest request) {
    return ((HttpServerRequestInternal) request).context();
  }

  /** Calls code at once with the context as the current one, and lets pass what it throws. Thread: the context's. */
  public static <T> T call(Context context, Supplier<T> code) {
    ContextInternal before = ((ContextInternal) context).beginDispatch();
    try {
      return code.get();
    } finally {
      ((ContextInternal) context).endDispatch(before);
    }
  }

  /** Returns the tracer of a context's Vert.x; null when it has none, or the context is null. */
  public static VertxTracer<?, ?> tracer(Context context) {
    return context == null ? null : ((ContextInternal) context).tracer();
  }

  /** Returns whether a Vert.x has a tracer. */
  public static boolean hasTracer(Vertx vertx) {
    return ((VertxInternal) vertx).tracer() != null;
  }

  /** Returns the cluster manager of a Vert.x; null when it is not clustered. */
  public static ClusterManager clusterManager(Vertx vertx) {
    return ((VertxInternal) vertx).clusterManager();
  }

  /** Returns what creates the event loops and the channels of a Vert.x. */
  public static Transport transport(Vertx vertx) {
    return ((VertxInternal) vertx).transport();
  }
}
