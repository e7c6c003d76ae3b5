package io.borough.impl.async;

import io.vertx.core.AsyncResult;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A future that tells its {@link OpenOperations} what its handlers throw, and whether its failure is handled. A failure
 * is handled when a derived future takes it over, which is watched too, or when a listener gets it while the code can
 * still make it its result.
 *
 * <p>Vert.x's public interfaces do not show a future's listeners. Thread: any.
 */
final class WatchedFuture<T> extends DerivingFuture<T> {
  private static final int MAX_NESTING = 64; // a long chain of futures would fill the stack

  private final OpenOperations operations;
  private volatile boolean listened;
  private volatile boolean handled;

  private WatchedFuture(OpenOperations operations, Future<T> source) {
    super(contextOf(source));
    this.operations = operations;
  }

  /**
   * Returns a future that completes as its source does, on the same context.
   *
   * @param awaited whether the unit of work waits for it
   */
  static <T> WatchedFuture<T> of(OpenOperations operations, Future<T> source, boolean awaited) {
    WatchedFuture<T> future = new WatchedFuture<>(operations, source);
    if (source.isComplete()) {
      future.take(source);
      return future;
    }
    if (awaited) {
      operations.begin();
    }
    source.onComplete(done -> {
      if (!awaited) {
        operations.begin(); // a handler may complete the code's future and then throw
      }
      if (operations.nesting.get() < MAX_NESTING || contextOf(future) == null
          || !CallerContext.runLater(contextOf(future), () -> future.takeAndEnd(done))) {
        future.takeAndEnd(done);
      }
    });
    return future;
  }

  private void takeAndEnd(AsyncResult<T> done) {
    operations.nesting.incrementAndGet();
    try {
      take(done);
    } finally {
      operations.nesting.decrementAndGet();
      operations.end();
    }
  }

  private void take(AsyncResult<T> done) {
    if (done.succeeded()) {
      tryComplete(done.result());
      return;
    }
    if (listened) {
      noteSeen();
    }
    operations.noteFailed(this);
    tryFail(done.cause());
  }

  private void noteSeen() {
    if (!operations.isAnswered()) {
      handled = true;
    }
  }

  boolean isHandled() {
    return handled;
  }

  /** Notes that something else reports this future's failure. Returns this. */
  Future<T> passOn() {
    handled = true;
    return this;
  }

  @Override
  <U> Future<U> wrap(Future<U> derived) {
    passOn();
    return of(operations, derived, false);
  }

  /** Notes that a function has returned a future, whose failure becomes that of the derived one. */
  private <U> Future<U> takeOver(Future<U> next) {
    return next instanceof WatchedFuture<U> watched && watched.operations == operations ? watched.passOn() : next;
  }

  @Override
  public T await() {
    operations.checkMayAwait();
    return super.await();
  }

  @Override
  public T await(long timeout, TimeUnit unit) throws TimeoutException {
    operations.checkMayAwait();
    return super.await(timeout, unit);
  }

  @Override
  public Throwable cause() {
    Throwable cause = super.cause();
    if (cause != null) {
      noteSeen();
    }
    return cause;
  }

  @Override
  public void addListener(Completable<? super T> listener) {
    listened = true;
    if (failed()) {
      noteSeen();
    }
    addGuarded(listener);
  }

  /** Called by {@code Future.all} and {@code any} when they have their outcome, which stands for this future's too. */
  @Override
  public void removeListener(Completable<? super T> listener) {
    noteSeen(); // the guarded listener stays, and a composite future ignores its call
  }

  @Override
  public Future<T> onSuccess(Handler<? super T> handler) {
    addGuarded((result, failure) -> {
      if (failure == null && handler != null) {
        handler.handle(result);
      }
    });
    return this;
  }

  private void addGuarded(Completable<? super T> listener) {
    super.addListener((result, failure) -> {
      try {
        listener.complete(result, failure);
      } catch (Throwable thrown) { // the application's code
        operations.fail(thrown);
        throw thrown;
      }
    });
  }

  @Override
  public <U> Future<U> compose(Function<? super T, Future<U>> success, Function<Throwable, Future<U>> failure) {
    return super.compose(success.andThen(this::takeOver), failure.andThen(this::takeOver));
  }

  @Override
  public <U> Future<U> transform(Function<AsyncResult<T>, Future<U>> mapper) {
    return super.transform(mapper.andThen(this::takeOver));
  }
}
