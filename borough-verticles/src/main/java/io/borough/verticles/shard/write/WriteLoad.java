package io.borough.verticles.shard.write;

import com.sun.management.OperatingSystemMXBean;
import io.borough.impl.async.Ticker;
import io.borough.impl.probe.Probes;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.DoubleSupplier;

/**
 * Tells whether a node is busy with writes: many of them are in flight, and its machine has no idle processor.
 *
 * <p>Neither sign is enough alone. A slow disk keeps many writes in flight while the processors idle, and a moderate
 * rate keeps the processors busy with small entries, because an entry leaves as soon as the last one is applied.
 *
 * <p>A busy node stays busy with a quarter of those writes. Fuller entries leave the processors more time, so they are
 * in flight for a smaller part of a call, and the load would otherwise seem to have ended.
 *
 * <p>Thread: the event loop. The processors' load is read on a worker, and only while many writes are in flight.
 */
public final class WriteLoad {
  static final long PERIOD_NANOS = 250_000_000;
  /** The writes in the entries of all shards that the node leads, as the mean of a period. */
  static final int BUSY_WRITES = 32;
  static final double BUSY_PROCESSORS = 0.8;
  static final double SATURATED_PROCESSORS = 0.95;

  private final DoubleSupplier processors;
  private final Executor workers;
  private final Ticker ticker;
  private long periodStartNanos;
  private long writeNanos; // the sum of the times for which the period's writes were in flight
  private boolean manyWrites; // in the last period
  private volatile double usedProcessors; // 0 without many writes

  /**
   * Creates the load of an idle node.
   *
   * @param processors returns the share of the processors' time that was used since the last call, or less than 0
   */
  public WriteLoad(DoubleSupplier processors, Executor workers, Ticker ticker) {
    this.processors = processors;
    this.workers = workers;
    this.ticker = ticker;
    this.periodStartNanos = ticker.nanos();
  }

  /** Returns the recent load of this machine or container from 0 to 1, or less than 0 when it is unknown. Blocks. */
  public static double ofProcessors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getCpuLoad() : -1;
  }

  /** Counts an applied entry, and returns whether the node is busy. */
  boolean applied(int writes, long tookNanos) {
    writeNanos += writes * tookNanos;
    long elapsedNanos = ticker.nanos() - periodStartNanos;
    if (elapsedNanos >= PERIOD_NANOS) {
      int many = Probes.limit("the writes of a busy node", BUSY_WRITES, 0);
      manyWrites = writeNanos / elapsedNanos >= (isBusy() ? many / 4 : many);
      periodStartNanos += elapsedNanos;
      writeNanos = 0;
      if (manyWrites) {
        readProcessors();
      } else {
        usedProcessors = 0;
      }
    }
    return isBusy();
  }

  boolean isBusy() {
    return manyWrites && usedProcessors >= BUSY_PROCESSORS;
  }

  /** Returns whether the processors have hardly any idle time. It is known only while many writes are in flight. */
  boolean isSaturated() {
    return usedProcessors >= SATURATED_PROCESSORS;
  }

  private void readProcessors() {
    try {
      workers.execute(() -> usedProcessors = processors.getAsDouble());
    } catch (RejectedExecutionException e) { // the node is stopping
      usedProcessors = 0;
    }
  }
}
