package io.borough.impl.async;

import io.borough.error.BoroughException;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A future for a caller that may block. Its {@code await} throws a failure with the stack trace of the awaiting thread,
 * and so do the futures that are derived from it. No stack is read until then.
 *
 * <p>Vert.x rethrows a failure as it is. Thread: any.
 */
final class AwaitedFuture<T> extends DerivingFuture<T> implements Promise<T> {
  private final Context lent; // null unless the caller has no context of its own

  private AwaitedFuture(Context own, Context lent) {
    super(own);
    this.lent = lent;
  }

  /** Returns a future that calls its listeners on the context of a virtual thread. */
  static <T> AwaitedFuture<T> onOwn(Context context) {
    return new AwaitedFuture<>(context, null);
  }

  /**
   * Returns a future for a thread without a context. It calls its listeners on a context of the node, or on any thread
   * when that is null or has ended: the caller may be waiting for the stop that ends it.
   */
  static <T> AwaitedFuture<T> onLent(Context context) {
    return new AwaitedFuture<>(null, context);
  }

  /** Returns a future for a thread without a context that completes as another one does, on the same context. */
  static <T> Future<T> of(Future<T> source) {
    return source instanceof AwaitedFuture ? source
        : AwaitedFuture.<T>onLent(contextOf(source)).follow(source);
  }

  private Future<T> follow(Future<T> source) {
    if (source.isComplete()) {
      handle(source);
    } else {
      source.onComplete(this);
    }
    return this;
  }

  @Override
  <U> Future<U> wrap(Future<U> derived) {
    return new AwaitedFuture<U>(contextOf(this), lent).follow(derived);
  }

  @Override
  public Future<T> future() {
    return this;
  }

  @Override
  public void addListener(Completable<? super T> listener) {
    super.addListener(lent == null ? listener : (result, failure) -> {
      if (!CallerContext.run(lent, () -> listener.complete(result, failure))) {
        listener.complete(result, failure);
      }
    });
  }

  @Override
  public T await() {
    try {
      return super.await();
    } catch (BoroughException e) {
      e.fillInStackTrace();
      throw e;
    }
  }

  @Override
  public T await(long timeout, TimeUnit unit) throws TimeoutException {
    try {
      return super.await(timeout, unit);
    } catch (BoroughException e) {
      e.fillInStackTrace();
      throw e;
    }
  }
}
