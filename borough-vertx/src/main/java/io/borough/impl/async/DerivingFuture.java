package io.borough.impl.async;

import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Expectation;
import io.vertx.core.Future;
import io.vertx.core.impl.future.FutureBase;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.internal.ContextInternal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A future whose operators, such as {@code map} and {@code compose}, return futures of its own kind. It extends an
 * internal class, because Vert.x composes only futures of its own classes. Thread: any.
 */
abstract class DerivingFuture<T> extends FutureImpl<T> {
  /** Creates a future that calls its listeners on a context, or for null on the thread that completes it. */
  DerivingFuture(Context context) {
    super((ContextInternal) context);
  }

  /** Returns the context on which a future calls its listeners; null when it has none. */
  static Context contextOf(Future<?> future) {
    return ((FutureBase<?>) future).context();
  }

  /** Returns a future of this kind that completes as the result of an operator does. */
  abstract <U> Future<U> wrap(Future<U> derived);

  private <U> Future<U> derive(Future<U> derived) {
    return derived == this ? derived : wrap(derived);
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
  public CompletionStage<T> toCompletionStage() {
    CompletableFuture<T> stage = new AwaitingStage<>();
    onComplete(stage::complete, stage::completeExceptionally);
    return stage;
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
