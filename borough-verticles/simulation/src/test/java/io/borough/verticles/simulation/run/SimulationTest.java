package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.testing.SmokeTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The default seeds, which are the same in every build: a chosen few, and as many of the numbers from 1 on as it takes
 * to reach every probe. {@code -Dborough.seed} runs another seed in their place.
 */
@NodeTest
@SmokeTest
class SimulationTest {
  /** {@link SeedSearchTest} prints such a list. Take a new one when this test needs many further seeds. */
  static final List<Long> SEEDS = List.of(25L, 62L, 33L, 69L, 8L, 17L, 71L, 31L, 79L, 26L, 80L, 75L, 40L, 1L);
  private static final int FURTHER_SEEDS = 200;
  private static final int AT_A_TIME = 2;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyInvariantHoldsUnderFaultsAndEveryProbeIsReached() throws InterruptedException {
    if (Seeds.isRepetition()) {
      System.out.println(RandomRun.of(Seeds.forTest()));
      return;
    }
    Set<String> wanted = Reach.all();
    List<RandomRun> runs = new ArrayList<>(Search.run(SEEDS.stream().mapToLong(Long::longValue)));
    Set<String> missing = new Reach(runs).missing(wanted);
    for (int next = 1; next <= FURTHER_SEEDS && !missing.isEmpty(); next += AT_A_TIME) {
      System.out.println("Further seeds run for " + missing);
      runs.addAll(Search.run(LongStream.range(next, next + AT_A_TIME)));
      missing = new Reach(runs).missing(wanted);
    }
    System.out.println(new Reach(runs).table());
    assertThat(missing).as("what no default seed reaches").isEmpty();
  }
}
