package io.borough.impl.async;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Waits for an asynchronous step whose time is bounded, whatever happens to the caller. Thread: any but a loop. */
public final class BlockingStep {
  private BlockingStep() {}

  /**
   * Runs a step to its end. An interrupt does not end the wait, and stays set. The step begins on a thread without a
   * context, because its callbacks would otherwise queue behind a worker that waits for them.
   *
   * @param name of that thread
   * @return the step's failure, or null
   */
  public static Throwable run(String name, Environment environment, Supplier<Future<?>> step) {
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    ExecutorService thread = environment.newPool(name, 1, 1);
    thread.execute(() -> Future.succeededFuture().compose(begun -> step.get().mapEmpty())
        .onComplete(done -> ended.complete(done.cause())));
    thread.shutdown();
    Context caller = Vertx.currentContext();
    if (caller != null && caller.threadingModel() == ThreadingModel.VIRTUAL_THREAD && Contexts.inThread(caller)) {
      boolean interrupted = Thread.interrupted();
      try {
        suspendUntil(ended);
      } catch (InterruptedException e) {
        interrupted = true;
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    return ended.join();
  }

  /** Lets the caller's context run other tasks meanwhile. Declares what Vert.x throws without declaring it. */
  private static void suspendUntil(CompletableFuture<?> ended) throws InterruptedException {
    Future.fromCompletionStage(ended).await();
  }
}
