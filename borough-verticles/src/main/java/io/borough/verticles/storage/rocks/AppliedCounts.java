package io.borough.verticles.storage.rocks;

import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.concurrent.atomic.LongAdder;

/** Counts what the stores of a node apply, as leaders and as followers. Any thread. */
public final class AppliedCounts implements MetricSource {
  private final LongAdder entries = new LongAdder();
  private final LongAdder commands = new LongAdder();
  private final LongAdder records = new LongAdder();

  /** Counts an entry of a log with its commands, and the records that it has put or deleted. */
  public void addEntry(int commandCount, long recordCount) {
    entries.increment();
    commands.add(commandCount);
    records.add(recordCount);
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.storage.entries.total", "Log entries that the stores have applied", entries::sum);
    metrics.register("borough.storage.commands.total", "Commands in the applied entries", commands::sum);
    metrics.register("borough.storage.records.total", "Records that were put or deleted in RocksDB", records::sum);
  }
}
