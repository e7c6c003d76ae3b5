package io.borough.verticles.metrics;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Gauges of one name, one for each set of labels, in every registry that shows them. The owner says which there are.
 * With a name that ends in {@code .total} they are counters. Thread: any.
 */
public final class GaugeFamily {
  private final String name;
  private final String description;
  private final Map<NodeMeters, Map<List<String>, Meter>> shown = new HashMap<>();
  private volatile Map<List<String>, LongSupplier> values = new ConcurrentHashMap<>();

  /** Creates a family without gauges. Its name must be explained in docs/reference/metrics.md. */
  public GaugeFamily(String name, String description) {
    this.name = name;
    this.description = description;
  }

  /**
   * Replaces the gauges.
   *
   * @param next by the names and values of their labels, in turn; called on any thread
   */
  public synchronized void set(Map<List<String>, LongSupplier> next) {
    values = new ConcurrentHashMap<>(next);
    shown.keySet().removeIf(NodeMeters::isClosed);
    shown.forEach(this::update);
  }

  /** Adds a gauge with the names and values of its labels, in turn. */
  public synchronized void add(List<String> labels, LongSupplier value) {
    values.put(labels, value);
    shown.keySet().removeIf(NodeMeters::isClosed);
    shown.forEach((meters, gauges) -> show(labels, meters, gauges));
  }

  synchronized void showIn(NodeMeters meters) {
    update(meters, shown.computeIfAbsent(meters, any -> new HashMap<>()));
  }

  private void update(NodeMeters meters, Map<List<String>, Meter> gauges) {
    List.copyOf(gauges.keySet()).stream().filter(labels -> !values.containsKey(labels))
        .forEach(labels -> meters.remove(gauges.remove(labels)));
    values.keySet().forEach(labels -> show(labels, meters, gauges));
  }

  private void show(List<String> labels, NodeMeters meters, Map<List<String>, Meter> gauges) {
    gauges.computeIfAbsent(labels, any -> meters.gauge(name, description, Tags.of(labels.toArray(String[]::new)),
        () -> values.getOrDefault(labels, () -> 0).getAsLong()));
  }
}
