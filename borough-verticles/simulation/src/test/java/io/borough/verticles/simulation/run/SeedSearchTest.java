package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import java.time.Instant;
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
  private static final int FIXED_SEEDS = 90;
  private static final int AIMED_SEEDS = 200;
  private static final int AT_A_TIME = 2;
  private static final int SEEDS = Integer.getInteger("borough.simulationSeeds", 10);
  private static final long FIRST = Seeds.forTest() * 1_000_000;
  /** No seed begins after this time, in seconds since the epoch. A search that is cut short is reported as skipped. */
  private static final long UNTIL = Long.getLong("borough.simulationUntil", Long.MAX_VALUE);

  /** The build's seeds do not count for the probes, so that every build needs the same seeds from {@link Aims}. */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void furtherSeedsPassAndEveryProbeIsReached() throws InterruptedException {
    Set<String> wanted = Reach.all();
    wanted.remove("workload Families"); // only negative seeds have it
    assertThat(wanted).as("the probes").containsAll(Aims.NEEDS.keySet());
    LongStream all = LongStream.concat(LongStream.rangeClosed(1, FIXED_SEEDS), LongStream.range(FIRST, FIRST + SEEDS));
    List<RandomRun> runs = search(all.takeWhile(seed -> hasTime()));
    assumeTrue(runs.size() == FIXED_SEEDS + SEEDS, "the time is over after " + runs.size() + " seeds");
    if (System.getProperty("borough.workloads") == null) {
      aimAt(wanted, runs.stream().filter(run -> run.seed() >= 1 && run.seed() <= FIXED_SEEDS).toList());
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void seedsWithFamiliesOfWorkflowsPass() throws InterruptedException {
    assumeTrue(hasTime(), "the time is over");
    Search.run(LongStream.of(-11, -12)); // short ones, with splits, erased children and a restore of open runs
  }

  @Test
  @LongTest
  @Timeout(value = 7, unit = TimeUnit.DAYS)
  void allSeedsOfSomeMinutesPass() throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("borough.simulationMinutes", 10));
    search(LongStream.iterate(FIRST + SEEDS, seed -> System.nanoTime() - endNanos < 0, seed -> seed + 1)
        .map(seed -> seed % 5 == 0 ? -seed : seed));
  }

  private static void aimAt(Set<String> wanted, List<RandomRun> fixed) throws InterruptedException {
    List<RandomRun> runs = new ArrayList<>(fixed);
    Set<String> missing = new Reach(runs).missing(wanted);
    Map<String, Long> lastSeeds = new HashMap<>(); // by the name at which they were aimed
    while (!missing.isEmpty() && runs.size() < fixed.size() + AIMED_SEEDS) {
      assumeTrue(hasTime(), "the time is over before seeds have reached " + missing);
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
  }

  private static boolean hasTime() {
    return Instant.now().getEpochSecond() < UNTIL;
  }

  private static List<RandomRun> search(LongStream seeds) throws InterruptedException {
    Reach reach = new Reach(Search.run(seeds));
    System.out.println(reach.table());
    System.out.println("These seeds together reach as much: " + reach.fewSeeds());
    return reach.runs();
  }
}
