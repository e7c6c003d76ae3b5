package io.borough.verticles.simulation.run;

import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the build's seed, or that of {@code -Dborough.seed}: the failure of any random run names this class. */
@NodeTest
class SimulationTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyInvariantHoldsUnderFaults() {
    System.out.println(RandomRun.of(Seeds.forTest()));
  }
}
