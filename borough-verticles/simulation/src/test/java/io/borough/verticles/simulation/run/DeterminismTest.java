package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A seed gives the same trace in two JVMs, whose identity hashes, salts and heaps differ. The second JVM runs the
 * seeds on one thread and in the opposite order, so a run also takes nothing over from the runs before or beside it.
 */
@ProcessTest
@Tag("search")
class DeterminismTest {
  private static final int COMPARED = 10; // of the covering seeds, which together have most workloads and faults

  /** This JVM runs all covering seeds meanwhile, so no core is idle, and {@link SeedSearchTest} need not run them. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aSeedGivesTheSameTraceInAnotherJvm() throws ExecutionException, InterruptedException {
    compare(SeedSearchTest.COVERING, COMPARED);
  }

  @Test
  @LongTest
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void manySeedsGiveTheSameTracesInAnotherJvm() throws ExecutionException, InterruptedException {
    compare(LongStream.range(0, 30).map(i -> Seeds.forTest() * 100 + i).boxed().toList(), 30);
  }

  /** Runs all seeds in this JVM, and so many of the first ones in another JVM too. */
  private static void compare(List<Long> seeds, int count) throws ExecutionException, InterruptedException {
    List<Long> reversed = new ArrayList<>(seeds.subList(0, count));
    Collections.reverse(reversed);
    FutureTask<List<String>> there = new FutureTask<>(() -> ForkedRuns.of(List.of(), List.of(), reversed));
    Thread waiting = new Thread(there, "forked runs");
    waiting.start();
    try {
      List<RandomRun> here = Search.runOrRecall(seeds).subList(0, count);

      assertThat(here).extracting(RandomRun::digest).doesNotHaveDuplicates();
      assertThat(there.get()).containsExactlyInAnyOrderElementsOf(here.stream().map(RandomRun::toString).toList());
    } finally {
      there.cancel(true); // the interruption ends the other JVM
      waiting.join();
    }
  }
}
