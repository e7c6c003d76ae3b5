package io.borough.verticles.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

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

  /** A registry refers weakly to the object that it reads, and an owner keeps no reference to its supplier. */
  @Test
  void registeredMetricsSurviveGarbageCollection() {
    meters.register("borough.actors", "Actors", value::get);
    System.gc();
    value.set(4);
    assertThat(registry.get("borough.actors").gauge().value()).isEqualTo(4);
  }
}
