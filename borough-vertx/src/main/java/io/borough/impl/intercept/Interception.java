package io.borough.impl.intercept;

import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One call on its way through interceptors. It succeeds only when its target and all interceptors have succeeded, and
 * it does not end before a target that was reached.
 *
 * <p>Thread: any.
 *
 * @param <C> what the interceptors are told
 * @param <T> the target's result
 */
final class Interception<C extends Invocation, T> {
  private static final String OWN_PREFIX = "borough-";

  private final List<Interceptor<? super C>> interceptors;
  private final C call;
  private final Context context;
  private final Predicate<Runnable> executor;
  private final Supplier<Future<T>> target;
  private final List<Map.Entry<String, String>> ownHeaders;
  private volatile Future<T> reached;

  /**
   * Prepares the way of one call through the interceptors.
   *
   * @param context on which the futures of {@code proceed} complete
   * @param executor runs what follows an interceptor, or returns false
   */
  Interception(List<Interceptor<? super C>> interceptors, C call, Context context, Predicate<Runnable> executor,
      Supplier<Future<T>> target) {
    this.interceptors = interceptors;
    this.call = call;
    this.context = context;
    this.executor = executor;
    this.target = target;
    this.ownHeaders = ownHeaders();
  }

  /** Returns whether a header is one of Borough's. */
  static boolean isOwn(String header) {
    return header.regionMatches(true, 0, OWN_PREFIX, 0, OWN_PREFIX.length());
  }

  private List<Map.Entry<String, String>> ownHeaders() {
    return call.headers().entries().stream().filter(header -> isOwn(header.getKey()))
        .map(header -> Map.entry(header.getKey(), header.getValue())).toList();
  }

  /** Calls the first interceptor at once. Throws nothing. */
  Future<T> run() {
    return from(0);
  }

  /** Returns the target's future, or null when the target has not been called. */
  Future<T> reached() {
    return reached;
  }

  private Future<T> from(int index) {
    if (index > 0 && !ownHeaders().equals(ownHeaders)) {
      return misused(index - 1, "has changed a header whose name begins with " + OWN_PREFIX);
    } else if (index == interceptors.size()) {
      Future<T> result = guarded(target, "the actor or handler");
      reached = result;
      return result;
    }
    Step step = new Step(index);
    return guarded(() -> {
      Future<?> own = interceptors.get(index).intercept(call, step);
      return own == null ? null : own.<Void>mapEmpty();
    }, "an interceptor").transform(step::finish);
  }

  private static <R> Future<R> guarded(Supplier<Future<R>> code, String who) {
    try {
      Future<R> result = code.get();
      return result != null ? result : Future.failedFuture(who + " returned a null future");
    } catch (Throwable thrown) { // user code; the caller must see any failure
      return Future.failedFuture(thrown);
    }
  }

  private <R> Future<R> misused(int index, String how) {
    return Future.failedFuture(
        new IllegalStateException("the interceptor " + interceptors.get(index).getClass().getName() + " " + how));
  }

  /** What follows one interceptor. */
  private final class Step implements Interceptor.Next {
    private final int index;
    private Future<T> rest; // guarded by this; null until the interceptor proceeds
    private boolean finished; // guarded by this

    Step(int index) {
      this.index = index;
    }

    @Override
    public Future<Payload> proceed() {
      Promise<T> result = Contexts.promise(context);
      synchronized (this) {
        if (rest != null || finished) {
          return misused(index, "has proceeded twice, or after its future had completed");
        }
        rest = result.future();
      }
      if (!executor.test(() -> from(index + 1)
          .onComplete((value, failure) -> result.complete(value, BoroughException.unwrap(failure))))) {
        return Future.failedFuture(ErrorCode.STOPPED.failure("the context of the call has been closed"));
      }
      return result.future().map(value -> value instanceof Payload reply ? reply : null);
    }

    synchronized Future<T> finish(AsyncResult<Void> own) {
      finished = true;
      if (own.succeeded()) {
        return rest != null ? rest : misused(index, "has succeeded without calling proceed()");
      }
      return rest == null ? Future.failedFuture(own.cause())
          : rest.transform(ended -> Future.failedFuture(own.cause()));
    }
  }
}
