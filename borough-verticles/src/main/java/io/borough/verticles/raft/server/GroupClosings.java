package io.borough.verticles.raft.server;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Closes groups, and waits for each only so long. Closing applies what is committed, which on a disk that hangs never
 * ends; the node must open and close its other groups meanwhile.
 *
 * <p>Blocks; any thread. Bound: one thread for each group that is closing.
 */
final class GroupClosings {
  private final Map<UUID, CompletableFuture<Void>> running = new ConcurrentHashMap<>();
  private final long limitMs;

  private final ThreadFactory threads;

  GroupClosings(long limitMs) {
    this(limitMs, Thread::new);
  }

  GroupClosings(long limitMs, ThreadFactory threads) {
    this.limitMs = limitMs;
    this.threads = threads;
  }

  /**
   * Closes a group. Does not begin again while an earlier call's closing goes on, and does not wait for it either.
   *
   * @throws BoroughException {@code STORAGE_FAILED} when the group is not closed yet; otherwise the failure of closing
   */
  void close(UUID group, Runnable closing) {
    CompletableFuture<Void> mine = new CompletableFuture<>();
    if (running.putIfAbsent(group, mine) != null) {
      throw ErrorCode.STORAGE_FAILED.failure("group " + group + " is still being closed");
    }
    try {
      Thread thread = threads.newThread(() -> run(group, closing, mine));
      thread.setName("borough-close-" + group);
      thread.setDaemon(true);
      thread.start();
    } catch (OutOfMemoryError e) { // the machine has no thread left
      running.remove(group);
      throw ErrorCode.STORAGE_FAILED.failure("group " + group + " cannot be closed now: " + e.getMessage(), e);
    }
    try {
      mine.get(limitMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw ErrorCode.STORAGE_FAILED.failure("group " + group + " does not close within " + limitMs + " ms", e);
    } catch (ExecutionException e) {
      throw Failures.of(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.STORAGE_FAILED.failure("interrupted while group " + group + " was being closed", e);
    }
  }

  private void run(UUID group, Runnable closing, CompletableFuture<Void> result) {
    Throwable failure = null;
    try {
      closing.run();
    } catch (RuntimeException | Error e) {
      failure = e;
    }
    running.remove(group); // before the caller goes on, who may close the group again
    if (failure == null) {
      result.complete(null);
    } else {
      result.completeExceptionally(failure);
    }
  }
}
