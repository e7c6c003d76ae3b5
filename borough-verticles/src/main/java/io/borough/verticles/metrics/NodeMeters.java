package io.borough.verticles.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/**
 * The meters of one node in one registry, which others may use too: {@link #close} removes these meters and no others.
 *
 * <p>Thread: any. The values are read by whoever reads the registry.
 */
public final class NodeMeters implements MetricRegistrar {
  // No percentile is shown above the last bound, which is therefore the longest timeout of a turn or an attempt.
  private static final Duration[] BUCKETS = LongStream.of(1, 5, 10, 50, 100, 500, 1_000, 2_500, 5_000, 10_000, 20_000,
      30_000, 60_000, 120_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000)
      .mapToObj(Duration::ofMillis).toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final Tags tags;
  private final Map<Meter, Object> meters = new HashMap<>(); // with their owners, to which a registry refers weakly
  private boolean closed;

  private NodeMeters(MeterRegistry registry, Tags tags) {
    this.registry = registry;
    this.tags = tags;
  }

  /** Returns the meters in a registry of the node's own. */
  public static NodeMeters inOwn(MeterRegistry registry) {
    return new NodeMeters(registry, Tags.empty());
  }

  /**
   * Returns the meters in a registry of the application. They have the tag {@code node}, since several nodes may run in
   * one process and share the registry.
   */
  public static NodeMeters inShared(MeterRegistry registry, String nodeId) {
    return new NodeMeters(registry, Tags.of("node", nodeId));
  }

  @Override
  public void register(String name, String description, LongSupplier value) {
    publish(name, description, value, LongSupplier::getAsLong);
  }

  @Override
  public void registerSeconds(String name, String description, LongSupplier valueMs) {
    publish(name, description, valueMs, ms -> ms.getAsLong() / 1_000.0);
  }

  @Override
  public void register(TimerFamily timers) {
    timers.showIn(this); // without this object's lock, which the family takes after its own
  }

  @Override
  public void register(GaugeFamily gauges) {
    gauges.showIn(this); // without this object's lock, which the family takes after its own
  }

  /**
   * Publishes a number.
   *
   * @param name a Micrometer name; one that ends in {@code .total} is a counter
   * @param value returns the current value, possibly stale; called on any thread
   */
  public synchronized <T> void publish(String name, String description, T owner, ToDoubleFunction<T> value) {
    meters.put(meter(name, description, tags, owner, value), owner);
  }

  private <T> Meter meter(String name, String description, Tags all, T owner, ToDoubleFunction<T> value) {
    return name.endsWith(".total")
        ? FunctionCounter.builder(name, owner, value).description(description).tags(all).register(registry)
        : Gauge.builder(name, owner, value).description(description).tags(all).register(registry);
  }

  /** Returns a timer with a histogram. After {@link #close} it is in no registry. */
  public synchronized Timer timer(String name, String description, Tags more) {
    Timer timer = Timer.builder(name).description(description).tags(tags.and(more)).serviceLevelObjectives(BUCKETS)
        .register(registry);
    meters.put(timer, timer);
    if (closed) {
      close();
    }
    return timer;
  }

  /** Returns a gauge or, by its name, a counter with labels. After {@link #close} it is in no registry. */
  synchronized Meter gauge(String name, String description, Tags more, LongSupplier value) {
    Meter gauge = meter(name, description, tags.and(more), value, LongSupplier::getAsLong);
    meters.put(gauge, value);
    if (closed) {
      close();
    }
    return gauge;
  }

  synchronized void remove(Meter meter) {
    if (meters.remove(meter) != null) {
      registry.remove(meter);
    }
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** Removes the meters. */
  public synchronized void close() {
    closed = true;
    meters.keySet().forEach(registry::remove);
    meters.clear();
  }
}
