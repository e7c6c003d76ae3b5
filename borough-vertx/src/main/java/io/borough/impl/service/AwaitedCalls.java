package io.borough.impl.service;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** Makes the calls of a service's methods that return plain values, and waits for them as the caller's thread may. */
final class AwaitedCalls {
  private AwaitedCalls() {}

  /**
   * Sends a call and returns its result, or throws its failure. A virtual thread of Vert.x lets its context run other
   * tasks meanwhile, and any other thread blocks.
   *
   * @param method its name, for failures
   * @throws IllegalStateException on an event loop; nothing was sent
   */
  static <T> T await(String method, Supplier<Future<T>> send) {
    if (Context.isOnEventLoopThread()) {
      throw new IllegalStateException(method + " returns no Future, and an event loop must not wait for it; nothing was"
          + " sent. Get a Future from call(Service.class, partition, service -> ...) of Borough or of the turn, or from"
          + " run(...) for a void method");
    }
    try {
      return Context.isOnWorkerThread() ? blockWorker(send) : awaitHere(send.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.TIMEOUT.failure("the thread was interrupted while it waited for " + method
          + ", which may still take effect", e);
    }
  }

  /** Sends from an event loop: a reply to a worker's context would queue behind the task that waits for it. */
  private static <T> T blockWorker(Supplier<Future<T>> send) throws InterruptedException {
    CompletableFuture<T> reply = new CompletableFuture<>();
    ServiceCallContext.eventLoop().runOnContext(now -> Future.succeededFuture().compose(begun -> send.get())
        .onComplete(reply::complete, reply::completeExceptionally));
    try {
      return reply.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure ? failure : Failures.of(e);
    }
  }

  /** Declares the exception that Vert.x throws without declaring it. */
  private static <T> T awaitHere(Future<T> reply) throws InterruptedException {
    return reply.await();
  }
}
