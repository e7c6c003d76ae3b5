package io.borough.impl.async;

import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The stage of one of Borough's futures, for which a virtual thread waits as {@link Future#await} does. A plain wait
 * would hold up the context that is to complete the stage. Thread: any.
 */
final class AwaitingStage<T> extends CompletableFuture<T> {
  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    return new AwaitingStage<>();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    end().await();
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
    end().await(timeout, unit);
    return super.get(timeout, unit);
  }

  @Override
  public T join() {
    end().await();
    return super.join();
  }

  private Future<?> end() {
    return isDone() || !Thread.currentThread().isVirtual() ? Future.succeededFuture()
        : Future.fromCompletionStage(handle((_, _) -> null));
  }
}
