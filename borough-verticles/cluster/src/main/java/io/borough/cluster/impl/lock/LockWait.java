package io.borough.cluster.impl.lock;

import io.borough.error.BoroughException;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.impl.future.FutureImpl;
import io.vertx.core.shareddata.Lock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future of a wait for a lock, which knows whether anybody would still get the lock. Nobody would when a {@code
 * timeout} or a timed {@code await} has expired, and nothing else listens for the result.
 *
 * <p>Vert.x's public interfaces do not show a future's listeners. Thread: any.
 */
final class LockWait<T extends Lock> extends FutureImpl<T> {
  private int takers; // guarded by this, as all fields
  private boolean timedOut;
  private boolean granted;
  private Runnable wanted; // null unless it awaits the next taker

  /** Returns a future that completes with another one, which keeps nothing of this wait after its end. */
  Future<Void> whileOpen(Future<?> other) {
    Promise<Void> ended = Promise.promise();
    Completable<Object> listener = (result, failure) -> ended.complete();
    other.onComplete(listener);
    if (other instanceof FutureImpl<?> listened) {
      super.addListener((lock, failure) -> listened.removeListener(listener));
    }
    return ended.future();
  }

  /** Runs a task as soon as anybody would get the lock. */
  void whenWanted(Runnable task) {
    synchronized (this) {
      if (isAbandoned()) {
        wanted = task;
        return;
      }
    }
    task.run();
  }

  /** Returns whether the caller has given up. */
  synchronized boolean isAbandoned() {
    return timedOut && takers == 0;
  }

  /** Completes with the lock, unless the caller has given up. Returns whether it has done so. */
  boolean offer(T lock) {
    synchronized (this) {
      if (isAbandoned()) {
        return false;
      }
      granted = true;
    }
    return tryComplete(lock);
  }

  /** Takes back a listener whose time has ended. Returns false when the lock is on its way to that listener. */
  private synchronized boolean expire() {
    if (!granted) {
      takers--;
      timedOut = true;
    }
    return !granted;
  }

  @Override
  public void addListener(Completable<? super T> listener) {
    Runnable task;
    synchronized (this) {
      takers++;
      task = wanted;
      wanted = null;
    }
    super.addListener(listener);
    if (task != null) {
      task.run();
    }
  }

  @Override
  public Future<T> onFailure(Handler<? super Throwable> handler) {
    super.addListener((lock, failure) -> { // no taker of the lock
      if (failure != null && handler != null) {
        handler.handle(failure);
      }
    });
    return this;
  }

  @Override
  public Future<T> timeout(long delay, TimeUnit unit) {
    if (isComplete()) {
      return this;
    }
    Promise<T> limited = Promise.promise();
    Promise<Void> over = Promise.promise();
    onComplete((lock, failure) -> {
      over.complete();
      if (failure == null) {
        limited.tryComplete(lock);
      } else {
        limited.tryFail(failure);
      }
    });
    LockLoop.onCaller(over.future().timeout(delay, unit)).onFailure(late -> {
      if (expire()) {
        limited.tryFail(late);
      }
    });
    return limited.future();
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
    } catch (TimeoutException e) {
      if (expire()) {
        throw e;
      }
      return await();
    }
  }
}
