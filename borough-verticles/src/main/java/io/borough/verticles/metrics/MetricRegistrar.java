package io.borough.verticles.metrics;

import java.util.function.LongSupplier;

/** Accepts the metrics of a {@link MetricSource}, which thus does not depend on Micrometer. */
@FunctionalInterface
public interface MetricRegistrar {
  /**
   * Registers a metric. Its name must be explained in docs/reference/metrics.md.
   *
   * @param name a Micrometer name such as {@code borough.disk.free.bytes}; a name that ends in {@code .total} is a
   *     counter
   * @param value returns the current value, possibly stale; called on any thread
   */
  void register(String name, String description, LongSupplier value);

  /** Registers a time in seconds. A registrar that takes only whole numbers rounds it down. */
  default void registerSeconds(String name, String description, LongSupplier valueMs) {
    register(name, description, () -> valueMs.getAsLong() / 1_000);
  }

  /** Registers timers. A registrar that takes only numbers leaves them out. */
  default void register(TimerFamily timers) {}

  /** Registers gauges with labels. A registrar that takes only numbers leaves them out. */
  default void register(GaugeFamily gauges) {}
}
