package io.borough.verticles.simulation.loop;

import io.borough.impl.async.Environment;
import io.borough.impl.async.HeapUse;
import io.borough.impl.async.Ticker;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.FutureInternal;
import java.time.Instant;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;

/** The ticker of a life, and its environment, in which the seed decides everything. */
record SeededEnvironment(Life life, RandomGenerator random) implements Environment, Ticker {
  @Override
  public long nanos() {
    return life.clock().nanos();
  }

  @Override
  public Environment environment() {
    return this;
  }

  @Override
  public RandomGenerator strongRandom() {
    return random;
  }

  @Override
  public UUID uuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  @Override
  public Instant now() {
    return Instant.ofEpochMilli(life.clock().wallMs());
  }

  @Override
  public <T> Future<T> timeout(Future<T> future, long timeoutMs) {
    if (future.isComplete() || ((FutureInternal<T>) future).context() != null) {
      return Environment.super.timeout(future, timeoutMs);
    }
    Promise<T> first = Promise.promise();
    new VirtualLoop(life).schedule(
        () -> first.tryFail(new TimeoutException("Timeout " + timeoutMs + " (ms) fired")), timeoutMs,
        TimeUnit.MILLISECONDS);
    future.onComplete(first::tryComplete, first::tryFail);
    return first.future();
  }

  @Override
  public long heapBytes() {
    return 1_000_000_000;
  }

  @Override
  public HeapUse heapUse() {
    return HeapUse.NONE;
  }

  @Override
  public boolean allowsCompactions() {
    return false;
  }

  @Override
  public void park(long nanos) {
    life.world().stall(nanos);
  }

  @Override
  public ExecutorService newPool(String name, int threads, int maxWaiting) {
    return new VirtualWorkers(life, name, threads == 1, maxWaiting);
  }

  @Override
  public ExecutorService newBlockingPool(String name, int threads) {
    return newPool(name, threads, threads);
  }

  @Override
  public void startVirtualThread(Runnable work) {
    life.world().threads().start(life, work);
  }

  @Override
  public CountDownLatch newLatch() {
    return life.world().threads().newLatch();
  }

  @Override
  public void beforeTask() {
    life.world().threads().takeTime();
  }

  /** A monitor would find nothing: time passes only while every thread has ended, or waits with Borough's knowledge. */
  @Override
  public boolean allowsThreadMonitor() {
    return false;
  }

  @Override
  public <K, V> Map<K, V> newConcurrentMap() {
    return new OrderedMap<>();
  }

  @Override
  public <E> Set<E> newConcurrentSet() {
    return Collections.newSetFromMap(newConcurrentMap());
  }

  /** A map in the order of insertion, which may be changed while it is iterated, but not through its iterators. */
  private static final class OrderedMap<K, V> extends AbstractMap<K, V> {
    private final Map<K, V> entries = new LinkedHashMap<>();

    @Override
    public V get(Object key) {
      return entries.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
      return entries.containsKey(key);
    }

    @Override
    public V put(K key, V value) {
      return entries.put(key, value);
    }

    @Override
    public V remove(Object key) {
      return entries.remove(key);
    }

    @Override
    public int size() {
      return entries.size();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return Collections.unmodifiableMap(new LinkedHashMap<>(entries)).entrySet();
    }
  }
}
