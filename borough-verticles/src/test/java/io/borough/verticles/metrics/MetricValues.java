package io.borough.verticles.metrics;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Reads the metrics of a part by their names, without a registry. */
public final class MetricValues {
  private MetricValues() {}

  /** Returns the current value of a metric, and throws if the source has none of that name. */
  public static long valueOf(MetricSource source, String name) {
    Map<String, LongSupplier> values = new HashMap<>();
    source.registerMetrics((registered, description, value) -> values.put(registered, value));
    return Objects.requireNonNull(values.get(name), name).getAsLong();
  }
}
