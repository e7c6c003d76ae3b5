package io.borough.verticles.raft.server;

import io.borough.verticles.shard.replica.Workers;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs calls to Ratis that may wait.
 *
 * <p>Bounds: {@value #THREADS} threads, which end when they are idle. The callers bound the queue: each group has a
 * limited number of entries in flight.
 */
public final class RatisThreads implements Workers {
  private static final int THREADS = 8;
  private static final long IDLE_SECONDS = 10;

  private final ExecutorService pool;

  public RatisThreads(String name) {
    this(newPool(name));
  }

  /** Runs the calls on the threads of a given pool. */
  public RatisThreads(ExecutorService pool) {
    this.pool = pool;
  }

  private static ExecutorService newPool(String name) {
    AtomicInteger count = new AtomicInteger();
    ThreadFactory threads = task -> {
      Thread thread = new Thread(task, "borough-raft-" + name + "-" + count.getAndIncrement());
      thread.setDaemon(true);
      return thread;
    };
    ThreadPoolExecutor pool = new ThreadPoolExecutor(
        THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /** Accepts no more tasks. The threads end after the tasks that were accepted. */
  public void shutDown() {
    pool.shutdown();
  }
}
