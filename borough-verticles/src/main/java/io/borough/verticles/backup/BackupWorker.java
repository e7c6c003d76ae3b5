package io.borough.verticles.backup;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.async.Ticker;
import io.borough.verticles.backup.store.BackupTarget;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * One thread for work that a hanging target may block for ever, so that it occupies no pool. The thread exists only
 * while there is work. Thread: the event loop, on which the futures complete.
 */
final class BackupWorker {
  private static final int MAX_WAITING = 128;

  private final Vertx vertx;
  private final Environment environment;
  private final ExecutorService thread;

  BackupWorker(Vertx vertx, Ticker ticker, String name) {
    this.vertx = vertx;
    this.environment = ticker.environment();
    this.thread = environment.newPool(name, 1, MAX_WAITING);
  }

  <T> Future<T> call(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      thread.execute(() -> {
        try {
          result.complete(work.call());
        } catch (Throwable thrown) { // the caller must see every failure
          result.completeExceptionally(thrown);
        }
      });
    } catch (RejectedExecutionException e) {
      result.completeExceptionally(thread.isShutdown() ? ErrorCode.STOPPED.failure("this node is stopping")
          : ErrorCode.BACKUP_FAILED.failure(MAX_WAITING + " calls wait for the target of backups, which is too slow"));
    }
    return Future.fromCompletionStage(result, vertx.getOrCreateContext());
  }

  /** Calls the target, and waits for a limited time. */
  <T> Future<T> ask(BackupTarget target, Callable<T> call) {
    return inTime(target, call(call));
  }

  <T> Future<T> inTime(BackupTarget target, Future<T> answer) {
    return environment.timeout(answer, NodeUploads.stallMs()).recover(cause ->
        Future.failedFuture(cause instanceof TimeoutException ? ErrorCode.BACKUP_FAILED.failure(
            target + " is too slow: it has not answered within " + NodeUploads.stallMs() / 1_000 + " s") : cause));
  }

  /** Runs work that has no result. */
  Future<Void> run(Runnable work) {
    return call(Executors.callable(work, null));
  }

  /** Interrupts the running work, and drops the work that is queued. */
  void close() {
    thread.shutdownNow();
  }
}
