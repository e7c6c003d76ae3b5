package io.borough.verticles.simulation;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.simulation.fault.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the simulation with seeds that follow from the build's. A search continues after a failure. */
@NodeTest
class SeedSearchTest {
  private static final int SEEDS = Integer.getInteger("borough.simulationSeeds", 10);
  private static final long SEEDS_OF_A_BUILD = 1_000_000;

  @Test
  void furtherSeedsPass() {
    search(0, runs -> runs < SEEDS);
  }

  @Test
  @LongTest
  @Timeout(value = 7, unit = TimeUnit.DAYS)
  void allSeedsOfSomeMinutesPass() {
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("borough.simulationMinutes", 10));
    search(SEEDS, runs -> System.nanoTime() - endNanos < 0);
  }

  private static void search(int skipped, IntPredicate continues) {
    long beginNanos = System.nanoTime();
    Duration usedBefore = processorTime();
    Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
    List<Long> failed = new ArrayList<>();
    AssertionError first = null;
    int runs = 0;
    for (; continues.test(runs); runs++) {
      long seed = Seeds.forTest() * SEEDS_OF_A_BUILD + skipped + runs;
      try {
        RandomRun run = RandomRun.of(seed);
        run.faults().forEach((kind, count) -> faults.merge(kind, count, Integer::sum));
        System.out.println(run);
      } catch (AssertionError failure) {
        failed.add(seed);
        first = first == null ? failure : first;
        System.out.println("seed " + seed + " FAILS: " + Simulation.summaryOf(failure));
      }
    }
    int total = faults.values().stream().mapToInt(Integer::intValue).sum();
    System.out.printf(Locale.ROOT, "%d seeds passed %d faults: %.0f a minute, %.0f a minute of processor time%n%s%n",
        runs - failed.size(), total, total * 60e9 / (System.nanoTime() - beginNanos),
        total * 60e9 / processorTime().minus(usedBefore).toNanos(), faults);
    if (first != null) {
      throw new AssertionError("The seeds " + failed + " fail. The first: " + first.getMessage(), first.getCause());
    }
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }
}
