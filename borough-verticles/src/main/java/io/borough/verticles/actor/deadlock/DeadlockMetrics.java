package io.borough.verticles.actor.deadlock;

import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.concurrent.atomic.LongAdder;

/** What a node's deadlock detectors have done. Thread: any. */
public final class DeadlockMetrics implements MetricSource {
  private final LongAdder probes = new LongAdder();
  private final LongAdder withdrawn = new LongAdder();

  void probed() {
    probes.increment();
  }

  void withdrew() {
    withdrawn.increment();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.turns.deadlocks.total", "Queued calls that were withdrawn to break a circle of turns",
        withdrawn::sum);
    metrics.register("borough.turns.probes.total", "Questions about what the open call of a turn waits for",
        probes::sum);
  }
}
