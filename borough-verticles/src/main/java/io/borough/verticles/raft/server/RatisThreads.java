package io.borough.verticles.raft.server;

import io.borough.error.Failures;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.lang.reflect.Field;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.MemoizedSupplier;
import org.slf4j.Logger;

/**
 * Runs calls to Ratis that may wait.
 *
 * <p>Bounds: {@value #THREADS} threads, which end when they are idle. The callers bound the queue: each group has a
 * limited number of entries in flight.
 */
public final class RatisThreads implements Executor {
  private static final Logger LOG = EscapingLogger.of(RatisThreads.class);

  private static final int THREADS = 8;
  private static final long IDLE_SECONDS = 10;

  private final ThreadPoolExecutor pool;

  public RatisThreads(String name) {
    AtomicInteger count = new AtomicInteger();
    ThreadFactory threads = task -> {
      Thread thread = new Thread(task, "borough-raft-" + name + "-" + count.getAndIncrement());
      thread.setDaemon(true);
      return thread;
    };
    pool = new ThreadPoolExecutor(
        THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    pool.allowCoreThreadTimeOut(true);
  }

  /**
   * Makes Ratis open several groups at once. It has one thread for that, on which a group whose disk hangs would hold
   * up all others, and no option for more. The groups that it finds when it starts it opens in parallel itself.
   *
   * <p>Bound: a thread for each call, which waits for it. Call it before the server's first group is added.
   */
  static void openGroupsInParallel(RaftServer server) {
    try {
      Field supplier = server.getClass().getDeclaredField("implExecutor");
      supplier.setAccessible(true);
      Field executor = MemoizedSupplier.class.getSuperclass().getDeclaredField("value");
      executor.setAccessible(true);
      executor.set(supplier.get(server), Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, server.getId() + "-groupManagement");
        thread.setDaemon(true);
        return thread;
      }));
    } catch (ReflectiveOperationException | RuntimeException e) { // Ratis is in a module of its own, or another version
      LOG.warn("groups are opened one after another, and one whose disk hangs holds up the others: {}", e.toString());
    }
  }

  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /** Runs a blocking task. The future completes on the caller's context. */
  public <T> Future<T> call(Vertx vertx, Callable<T> task) {
    Promise<T> promise = Promise.promise();
    Context context = vertx.getOrCreateContext();
    execute(() -> {
      try {
        T result = task.call();
        context.runOnContext(nothing -> promise.complete(result));
      } catch (Exception | Error e) { // an error too, or the caller waits for ever
        context.runOnContext(nothing -> promise.fail(Failures.of(e)));
      }
    });
    return promise.future();
  }

  /** Accepts no more tasks. The threads end after the tasks that were accepted. */
  public void shutDown() {
    pool.shutdown();
  }

  /**
   * Ends the thread that evicts a log's cache. Call it before the log is closed: Ratis waits for that thread while it
   * holds the lock for which the thread may be waiting, just after a segment was closed. Blocks.
   */
  static void stopCacheEviction(RaftLog log) {
    try {
      Field eviction = log.getClass().getDeclaredField("cacheEviction");
      eviction.setAccessible(true);
      ((AwaitToRun) eviction.get(log)).close();
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.warn("This version of Ratis evicts its cache in another way, and closing a log may hang: {}", e.toString());
    }
  }
}
