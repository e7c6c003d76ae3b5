package io.borough.verticles.metrics;

/** A part of a node that owns metrics. */
@FunctionalInterface
public interface MetricSource {
  /** Registers the metrics of this part. Called on any thread, once for each registry that shows them. */
  void registerMetrics(MetricRegistrar metrics);
}
