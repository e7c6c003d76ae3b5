package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the simulation with fixed seeds, which find the same bugs in every build, and with some of the build's. */
@NodeTest
@Tag("search")
class SeedSearchTest {
  /**
   * Together they reach every workload, fault and probe. When a change of the code lets them miss a probe, {@link Aims}
   * adds seeds. {@link #allFixedSeedsPass} prints a new list.
   */
  static final List<Long> COVERING = List.of(22L, 81L, 25L, 7L, 8L, 9L, 36L);

  /** Each has found a fault. A change of the code may give it another run. */
  private static final List<Long> FINDERS = List.of(30_105_000_023L, 30_105_000_121L, -30_105_000_155L,
      50_105_000_051L, -70_105_000_010L, -80_105_000_115L, 80_105_000_122L, 80_105_000_171L, 90_105_000_118L,
      100_105_000_011L, 100_105_000_239L, 100_105_000_494L, 110_105_000_012L, -130_105_000_050L, 140_105_000_103L,
      150_106_000_148L, -150_106_000_335L, 150_106_000_587L, 150_106_000_787L, 170_106_000_818L, 190_108_000_434L,
      200_108_000_104L, 200_108_000_136L, 200_108_000_633L, 230_108_000_337L);

  private static final int FIXED_SEEDS = 90;
  private static final int AIMED_SEEDS = 200;
  private static final int AT_A_TIME = 2;
  private static final int SEEDS = Integer.getInteger("borough.simulationSeeds", 10);
  private static final long FIRST = Seeds.forTest() * 1_000_000;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theCoveringSeedsPassAndEveryProbeIsReached() throws InterruptedException {
    reachEverything(Search.runOrRecall(COVERING));
  }

  /** They do not count for the probes, so that every build needs the same seeds from {@link Aims}. */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theSeedsOfTheBuildPass() throws InterruptedException {
    Search.run(LongStream.range(FIRST, FIRST + SEEDS));
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void seedsWithFamiliesOfWorkflowsPass() throws InterruptedException {
    Search.run(LongStream.of(-11, -12)); // short ones, with splits, erased children and a restore of open runs
  }

  @Test
  @LongTest
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void allFixedSeedsPass() throws InterruptedException {
    Reach reach = reachEverything(Search.runOrRecall(LongStream.rangeClosed(1, FIXED_SEEDS).boxed().toList()));
    System.out.println("These seeds together reach as much: " + reach.fewSeeds());
  }

  @Test
  @LongTest
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theSeedsThatHaveFoundFaultsPass() throws InterruptedException {
    Search.runOrRecall(FINDERS);
  }

  @Test
  @LongTest
  @Timeout(value = 7, unit = TimeUnit.DAYS)
  void allSeedsOfSomeMinutesPass() throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("borough.simulationMinutes", 10));
    LongStream seeds = LongStream.iterate(FIRST + SEEDS, seed -> System.nanoTime() - endNanos < 0, seed -> seed + 1);
    System.out.println(new Reach(Search.run(seeds.map(seed -> seed % 5 == 0 ? -seed : seed))).table());
  }

  /** Adds aimed seeds to some runs until nothing is unreached. Chosen workloads cannot reach everything. */
  private static Reach reachEverything(List<RandomRun> fixed) throws InterruptedException {
    Set<String> wanted = Reach.all();
    wanted.removeAll(List.of("workload Families", "workload BlockingCounts")); // only negative seeds have them
    assertThat(wanted).as("the probes").containsAll(Aims.NEEDS.keySet());
    Reach reach = new Reach(System.getProperty("borough.workloads") == null ? aimAt(wanted, fixed) : fixed);
    System.out.println(reach.table());
    return reach;
  }

  private static List<RandomRun> aimAt(Set<String> wanted, List<RandomRun> fixed) throws InterruptedException {
    List<RandomRun> runs = new ArrayList<>(fixed);
    Set<String> missing = new Reach(runs).missing(wanted);
    Map<String, Long> lastSeeds = new HashMap<>(); // by the name at which they were aimed
    while (!missing.isEmpty() && runs.size() < fixed.size() + AIMED_SEEDS) {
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
    assertThat(missing).as("what no fixed or aimed seed reaches").isEmpty();
    return runs;
  }
}
