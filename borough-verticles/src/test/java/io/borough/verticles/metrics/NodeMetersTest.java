package io.borough.verticles.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class NodeMetersTest {
  private final MeterRegistry registry = new SimpleMeterRegistry();
  private final NodeMeters meters = NodeMeters.inShared(registry, "n1");
  private final AtomicLong value = new AtomicLong();

  @Test
  void onlyNamesThatEndInTotalAreCounters() {
    meters.register("borough.turns.total", "Turns", value::get);
    meters.register("borough.actors", "Actors", value::get);
    value.set(3);
    FunctionCounter counter = registry.get("borough.turns.total").tag("node", "n1").functionCounter();
    assertThat(counter.count()).isEqualTo(3);
    assertThat(counter.getId().getDescription()).isEqualTo("Turns");
    assertThat(registry.get("borough.actors").tag("node", "n1").gauge().value()).isEqualTo(3);
  }

  /** A percentile is never shown above the highest bound, and a turn or an attempt may take a day. */
  @ParameterizedTest
  @ValueSource(longs = {9, 25, 100, 3_000, 86_400})
  void bothKindsOfHistogramHaveABoundNearALongDuration(long seconds) {
    Timer timer = meters.timer("borough.turns.duration", "Turns", Tags.empty());
    timer.record(seconds, TimeUnit.SECONDS);
    assertThat(timer.takeSnapshot().histogramCounts())
        .anyMatch(bucket -> bucket.count() == 1 && bucket.bucket(TimeUnit.SECONDS) <= 2 * seconds);

    LatencyHistogram histogram = new LatencyHistogram();
    histogram.record(TimeUnit.SECONDS.toNanos(seconds));
    assertThat(histogram.latencies().boundsMs().get(histogram.latencies().counts().indexOf(1L)))
        .isBetween(1_000 * seconds, 2_000 * seconds);
  }

  /** A registry refers weakly to the object that it reads, and an owner keeps no reference to its supplier. */
  @Test
  void registeredMetricsSurviveGarbageCollection() {
    meters.register("borough.actors", "Actors", value::get);
    System.gc();
    value.set(4);
    assertThat(registry.get("borough.actors").gauge().value()).isEqualTo(4);
  }
}
