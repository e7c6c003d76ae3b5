package io.borough.verticles.raft.server;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.verticles.net.DedicatedThread;
import io.vertx.core.Future;
import java.util.Set;
import java.util.UUID;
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
  private final Set<UUID> running = ConcurrentHashMap.newKeySet();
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
    if (!running.add(group)) {
      throw ErrorCode.STORAGE_FAILED.failure("group " + group + " is still being closed");
    }
    Future<Void> closed;
    try {
      closed = DedicatedThread.run(threads, "close-" + group, () -> run(group, closing));
    } catch (OutOfMemoryError e) { // the machine has no thread left
      running.remove(group);
      throw ErrorCode.STORAGE_FAILED.failure("group " + group + " cannot be closed now: " + e.getMessage(), e);
    }
    try {
      closed.toCompletionStage().toCompletableFuture().get(limitMs, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw ErrorCode.STORAGE_FAILED.failure("group " + group + " does not close within " + limitMs + " ms", e);
    } catch (ExecutionException e) {
      throw Failures.of(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.STORAGE_FAILED.failure("interrupted while group " + group + " was being closed", e);
    }
  }

  private Void run(UUID group, Runnable closing) {
    try {
      closing.run();
      return null;
    } finally {
      running.remove(group); // before the caller goes on, who may close the group again
    }
  }
}
