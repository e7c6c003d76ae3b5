package io.borough.verticles.simulation.run;

import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the simulation with fixed seeds, which find the same bugs in every build, and with some of the build's. */
@NodeTest
class SeedSearchTest {
  private static final int FIXED_SEEDS = 90;
  private static final int SEEDS = Integer.getInteger("borough.simulationSeeds", 10);
  private static final long FIRST = Seeds.forTest() * 1_000_000;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void furtherSeedsPass() throws InterruptedException {
    search(LongStream.concat(LongStream.rangeClosed(1, FIXED_SEEDS), LongStream.range(FIRST, FIRST + SEEDS)));
  }

  @Test
  @LongTest
  @Timeout(value = 7, unit = TimeUnit.DAYS)
  void allSeedsOfSomeMinutesPass() throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("borough.simulationMinutes", 10));
    search(LongStream.iterate(FIRST + SEEDS, seed -> System.nanoTime() - endNanos < 0, seed -> seed + 1));
  }

  private static void search(LongStream seeds) throws InterruptedException {
    Reach reach = new Reach(Search.run(seeds));
    System.out.println(reach.table());
    System.out.println("These seeds together reach as much: " + reach.fewSeeds());
  }
}
