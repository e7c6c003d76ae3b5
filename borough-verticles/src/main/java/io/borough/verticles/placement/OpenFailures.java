package io.borough.verticles.placement;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.async.Ticker;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when a replica that does not open counts as lost, so that it is built again from others.
 *
 * <p>A damaged replica is lost after five attempts: right after a restart its files may be in use for a while. After
 * any other failure of the storage its files may be intact: a full disk, too many open files, a disk that is mounted
 * late. Such a replica has as long as a node that stays away. Thread: the caller's, one at a time.
 */
public final class OpenFailures implements MetricSource {
  private static final int ATTEMPTS_A_REPORT = 5;

  private final Map<ShardId, Failing> byShard = new HashMap<>(); // at most one for each shard of the ring
  private final Set<ShardId> lost = new HashSet<>(); // those among them that were counted
  private final Set<ShardId> failedOnce = ConcurrentHashMap.newKeySet();
  private final AtomicLong damaged = new AtomicLong();
  private final AtomicLong unopenable = new AtomicLong();
  private final long patienceNanos;
  private final Ticker ticker;

  /** The failed attempts in a row, and when the first of them failed. */
  private record Failing(int attempts, long sinceNanos) {}

  /**
   * Creates a record without failures.
   *
   * @param patienceMs how long a replica may fail to open while its files may be intact
   */
  public OpenFailures(long patienceMs, Ticker ticker) {
    this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMs);
    this.ticker = ticker;
  }

  /** Notes that a replica was opened. */
  void opened(ShardId shard) {
    byShard.remove(shard);
    lost.remove(shard);
  }

  /** Returns whether an attempt to open a replica has failed since the node began to start. Any thread. */
  public boolean hasFailed(ShardId shard) {
    return failedOnce.contains(shard);
  }

  /** Notes a failed attempt. Returns whether the replica is lost and must be reported now. */
  boolean isLost(ShardId shard, BoroughException failure) {
    failedOnce.add(shard);
    if (!(failure instanceof StorageException)) {
      return false;
    }
    long now = ticker.nanos();
    Failing before = byShard.getOrDefault(shard, new Failing(0, now));
    Failing failing = new Failing(before.attempts() + 1, before.sinceNanos());
    byShard.put(shard, failing);
    boolean patienceEnded = now - failing.sinceNanos() >= patienceNanos;
    boolean isDamaged = failure.code() == ErrorCode.CORRUPT_DATA;
    boolean isLost = failing.attempts() % ATTEMPTS_A_REPORT == 0 && (isDamaged || patienceEnded);
    if (isLost && lost.add(shard)) {
      (isDamaged ? damaged : unopenable).incrementAndGet();
    }
    return isLost;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.replicas.lost.damaged.total",
        "Replicas that are rebuilt from the others, because they were damaged", damaged::get);
    metrics.register("borough.replicas.lost.unopenable.total",
        "Replicas that are rebuilt from the others, because their storage failed for too long", unopenable::get);
  }
}
