package io.borough.impl.async;

import io.vertx.core.Future;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * What would make two runs of a node differ although its ticker and its Vert.x behave alike: random numbers, threads
 * of its own, the size of the heap, and the order of identity hashes. The defaults are those of this JVM, and the
 * simulation replaces them all. A part gets the environment from its {@link Ticker}.
 *
 * <p>Thread: any.
 */
public interface Environment {
  /** The environment of this JVM. */
  Environment SYSTEM = new Environment() {};
  /** A thread often starts the next one within a call, whose thread-local values are not those of the next call. */
  ThreadFactory VIRTUAL_THREADS =
      Thread.ofVirtual().name("borough-virtual-thread").inheritInheritableThreadLocals(false).factory();

  /** Returns fast random numbers for the calling thread alone, so the caller must not keep the result. */
  default RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  /** Returns random numbers for ids that must never repeat. Secrets use {@link SecureRandom} itself. */
  default RandomGenerator strongRandom() {
    return new SecureRandom();
  }

  /** Returns a new id, of strong random numbers. */
  default UUID uuid() {
    return UUID.randomUUID();
  }

  /** Returns the time of day as the application's code reads it. Unlike the {@link NodeClock}, no test advances it. */
  default Instant now() {
    return Instant.now();
  }

  /** Returns the size of the heap, from which the node's budget follows, and with it the sizes of its batches. */
  default long heapBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /** Returns how full the heap is, which decides whether idle actors are kept. */
  default HeapUse heapUse() {
    return HeapUse.ofJvm();
  }

  /** Returns whether RocksDB's own threads may compact a store. They decide which files its checkpoints have. */
  default boolean allowsCompactions() {
    return true;
  }

  /** Does what {@link Future#timeout} does, which uses a thread of Netty for a future without a context. */
  default <T> Future<T> timeout(Future<T> future, long timeoutMs) {
    return future.timeout(timeoutMs, TimeUnit.MILLISECONDS);
  }

  /** Blocks the calling worker for at most this time. */
  default void park(long nanos) {
    LockSupport.parkNanos(nanos);
  }

  /** Returns a pool of daemon threads that exist only while it has work. It rejects tasks when its queue is full. */
  default ExecutorService newPool(String name, int threads, int maxWaiting) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(threads, threads, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxWaiting), task -> {
          Thread thread = new Thread(task, "borough-" + name);
          thread.setDaemon(true);
          return thread;
        });
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /**
   * Returns threads for the application's blocking code, of which the caller uses at most this many. They are platform
   * threads, because Java does not preempt a virtual thread that computes. Each task gets a new one, so that it finds
   * no thread-local value of another task.
   */
  default ExecutorService newBlockingPool(String name, int threads) {
    return Executors.newThreadPerTaskExecutor(
        Thread.ofPlatform().name("borough-" + name).daemon().inheritInheritableThreadLocals(false).factory());
  }

  /** Starts a virtual thread for the tasks of {@link Strands}. */
  default void startVirtualThread(Runnable work) {
    VIRTUAL_THREADS.newThread(work).start();
  }

  /** Returns a latch of the count 1, for which one virtual thread waits. */
  default CountDownLatch newLatch() {
    return new CountDownLatch(1);
  }

  /** Tells that the calling virtual thread begins a task and holds no lock, so a simulation may run others first. */
  default void beforeTask() {}

  /** Returns whether the {@link ThreadMonitor} may sample virtual threads, which it does in real time. */
  default boolean allowsThreadMonitor() {
    return true;
  }

  /** Returns a concurrent map for keys that hash by identity, and whose order has effects. */
  default <K, V> Map<K, V> newConcurrentMap() {
    return new ConcurrentHashMap<>();
  }

  /** Returns a concurrent set for elements that hash by identity, and whose order has effects. */
  default <E> Set<E> newConcurrentSet() {
    return ConcurrentHashMap.newKeySet();
  }
}
