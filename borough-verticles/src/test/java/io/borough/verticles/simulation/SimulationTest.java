package io.borough.verticles.simulation;

import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.testing.SmokeTest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The default seeds, which are the same in every build. {@code -Dborough.seed} runs another one in their place. */
@NodeTest
@SmokeTest
class SimulationTest {
  static final List<Long> SEEDS = List.of(1L, 2L, 3L);

  @Test
  void everyInvariantHoldsUnderFaults() {
    List<Long> seeds = Seeds.isRepetition() ? List.of(Seeds.forTest()) : SEEDS;
    seeds.stream().map(RandomRun::of).forEach(System.out::println);
  }
}
