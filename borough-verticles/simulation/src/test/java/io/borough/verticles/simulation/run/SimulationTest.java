package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.testing.SmokeTest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The default seeds, which are the same in every build: a chosen few, and then those that {@link Aims} finds for
 * what is not reached yet. {@code -Dborough.seed} runs another seed in their place.
 */
@NodeTest
@SmokeTest
class SimulationTest {
  /** Together they have most workloads and faults. {@link SeedSearchTest} prints such a list. */
  static final List<Long> SEEDS = List.of(25L, 33L, 69L, 71L, 31L, 79L, 26L, 80L, 75L, 40L);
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
    assertThat(wanted).as("the probes").containsAll(Aims.NEEDS.keySet());
    List<RandomRun> runs = new ArrayList<>(Search.run(SEEDS.stream().mapToLong(Long::longValue)));
    Set<String> missing = new Reach(runs).missing(wanted);
    Map<String, Long> lastSeeds = new HashMap<>(); // by the name at which they were aimed
    while (!missing.isEmpty() && runs.size() < SEEDS.size() + FURTHER_SEEDS) {
      Set<Long> seeds = new TreeSet<>();
      while (seeds.size() < AT_A_TIME) {
        for (String name : missing) {
          seeds.add(lastSeeds.compute(name, (same, last) -> Aims.seedAfter(last == null ? 0 : last, name)));
        }
        runs.forEach(run -> seeds.remove(run.seed()));
      }
      System.out.println("The seeds " + seeds + " run for " + missing + ". List what a rare probe needs in Aims.");
      runs.addAll(Search.run(seeds.stream().mapToLong(Long::longValue)));
      missing = new Reach(runs).missing(wanted);
    }
    System.out.println(new Reach(runs).table());
    assertThat(missing).as("what no default seed reaches").isEmpty();
  }
}
