package io.borough.verticles.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import java.io.IOException;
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
  /** {@link SeedSearchTest} recalls the runs of this JVM, so a build runs each of these seeds twice in all. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aSeedGivesTheSameTraceInAnotherJvm() throws ExecutionException, InterruptedException {
    compare(SeedSearchTest.COVERING);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void blockingServicesPassAndGiveTheSameTraceInTwoJvms() throws IOException, InterruptedException {
    List<String> flags = List.of("-Dborough.workloads=BlockingCounts");
    List<String> runs = ForkedRuns.of(List.of(), flags, List.of(1L, 2L));

    assertThat(runs).noneMatch(run -> run.contains(ForkedRuns.FAILS)).hasSize(2);
    assertThat(ForkedRuns.of(List.of(), flags, List.of(2L))).containsExactly(runs.getLast());
  }

  @Test
  @LongTest
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void manySeedsGiveTheSameTracesInAnotherJvm() throws ExecutionException, InterruptedException {
    compare(LongStream.range(0, 30).map(i -> Seeds.forTest() * 100 + i).boxed().toList());
  }

  private static void compare(List<Long> seeds) throws ExecutionException, InterruptedException {
    List<Long> reversed = new ArrayList<>(seeds);
    Collections.reverse(reversed);
    FutureTask<List<String>> there = new FutureTask<>(() -> ForkedRuns.of(List.of(), List.of(), reversed));
    Thread waiting = new Thread(there, "forked runs");
    waiting.start();
    try {
      List<RandomRun> here = Search.runOrRecall(seeds);

      assertThat(here).extracting(RandomRun::digest).doesNotHaveDuplicates();
      assertThat(there.get()).containsExactlyInAnyOrderElementsOf(here.stream().map(RandomRun::toString).toList());
    } finally {
      there.cancel(true); // the interruption ends the other JVM
      waiting.join();
    }
  }
}
