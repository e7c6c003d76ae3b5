package io.borough.verticles.actor.data;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.probe.Probes;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Bounds the caches of a node's actors, and counts what they do.
 *
 * <p>Each cache may have an equal share of the node's capacity. One that has more, from a time of fewer actors, shrinks
 * when it takes another value, and is freed with its actor. Thread: any.
 */
public final class ValueCaches implements MetricSource {
  /** The most that one cache holds: about 200 small values. Every clear passes over them. */
  static final int MAX_CACHE_BYTES = 64 * 1_024;

  private static final int MIN_CACHE_BYTES = 1_024; // a smaller share would serve no actor

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong caches = new AtomicLong();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /**
   * Creates the bound of a node without actors.
   *
   * @param maxBytes of all caches together
   */
  public ValueCaches(long maxBytes) {
    this.maxBytes = Probes.limit("the bytes of all caches of values", maxBytes, MIN_CACHE_BYTES);
  }

  void opened() {
    caches.incrementAndGet();
  }

  void closed() {
    long left = caches.decrementAndGet();
    assert left >= 0 || broken("more caches are closed than were opened");
  }

  /** Returns the bytes that one cache may hold now. */
  long shareBytes() {
    int most = Probes.limit("the bytes of a cache of values", MAX_CACHE_BYTES, MIN_CACHE_BYTES);
    return Math.max(MIN_CACHE_BYTES, Math.min(most, maxBytes / Math.max(1, caches.get())));
  }

  /** Reserves more bytes, or returns false. A negative number releases bytes, and always succeeds. */
  boolean tryReserve(long more) {
    if (more == 0 || bytes.addAndGet(more) <= maxBytes || more < 0) {
      return true;
    }
    bytes.addAndGet(-more);
    return false;
  }

  void release(long fewer) {
    long left = bytes.addAndGet(-fewer);
    assert left >= 0 || broken("the caches release " + -left + " bytes more than they have reserved");
  }

  void hit(int keys) {
    hits.add(keys);
  }

  void missed(int keys) {
    misses.add(keys);
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.actors.cache.bytes", "Memory of the values that actors have read or written", bytes::get);
    metrics.register("borough.actors.cache.hits.total", "Keys that actors have read from their caches", hits::sum);
    metrics.register("borough.actors.cache.misses.total", "Keys that actors have read from the store", misses::sum);
  }
}
