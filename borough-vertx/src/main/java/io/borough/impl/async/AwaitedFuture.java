package io.borough.impl.async;

import io.borough.error.BoroughException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Expectation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.impl.future.FutureBase;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A future for a caller that may block. Its {@code await} throws a failure with the stack trace of the awaiting thread,
 * and so do the futures that are derived from it. No stack is read until then.
 *
 * <p>Vert.x rethrows a failure as it is, and composes only futures of its own classes. Thread: any.
 */
final class AwaitedFuture<T> extends FutureImpl<T> implements Promise<T> {
  private final Context lent; // null unless the caller has no context of its own

  private AwaitedFuture(Context own, Context lent) {
    super((ContextInternal) own);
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
        : AwaitedFuture.<T>onLent(((FutureBase<T>) source).context()).follow(source);
  }

  private Future<T> follow(Future<T> source) {
    if (source.isComplete()) {
      handle(source);
    } else {
      source.onComplete(this);
    }
    return this;
  }

  private <U> Future<U> derive(Future<U> derived) {
    return derived == this ? derived : new AwaitedFuture<U>(context, lent).follow(derived);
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

  @Override
  public <U> Future<U> compose(Function<? super T, Future<U>> success, Function<Throwable, Future<U>> failure) {
    return derive(super.compose(success, failure));
  }

  @Override
  public <U> Future<U> transform(Function<AsyncResult<T>, Future<U>> mapper) {
    return derive(super.transform(mapper));
  }

  @Override
  public <U> Future<T> eventually(Supplier<Future<U>> action) {
    return derive(super.eventually(action));
  }

  @Override
  public <U> Future<U> map(Function<? super T, U> mapper) {
    return derive(super.map(mapper));
  }

  @Override
  public <U> Future<U> map(U value) {
    return derive(super.map(value));
  }

  @Override
  public Future<T> otherwise(Function<Throwable, T> mapper) {
    return derive(super.otherwise(mapper));
  }

  @Override
  public Future<T> otherwise(T value) {
    return derive(super.otherwise(value));
  }

  @Override
  public Future<T> expecting(Expectation<? super T> expectation) {
    return derive(super.expecting(expectation));
  }

  @Override
  public Future<T> timeout(long delay, TimeUnit unit) {
    return derive(super.timeout(delay, unit));
  }
}
