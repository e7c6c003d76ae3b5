package io.borough.verticles.cluster.lives;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes live through sequences of starts, stops, kills, power cuts, lost and damaged files, joins and leaves. After
 * each step every acknowledged write is there, or its shard says that it cannot serve; and it serves while a majority
 * of whole copies runs.
 *
 * <p>A sequence that fails is shortened and printed; {@code -Dborough.lives=join:0:0,kill:0:5} runs it again. Other
 * system properties: {@code borough.livesSeed}, for the first sequence; {@code borough.livesMinutes}, for the long
 * test; {@code borough.livesTries}, how many shorter sequences are tried. The short test begins with the same seed in
 * every build, so that a build does not fail by chance; the long one searches.
 */
@ProcessTest
class LivesTest {
  private static final long SHORT_SECONDS = 60;
  private static final long LONG_MINUTES = Long.getLong("borough.livesMinutes", 10);
  private static final int SHRINKING_TRIES = Integer.getInteger("borough.livesTries", 30);
  private static final int[] SIZES = {1, 3, 1, 2}; // of the clusters, one after the other
  private static final int[] LENGTHS = {0, 12, 20, 30}; // of a sequence, by the size of its cluster
  private static final int MAX_STEPS = Integer.getInteger("borough.livesSteps", Integer.MAX_VALUE);

  @TempDir
  private static Path folder;

  private static Disks disks;

  @BeforeAll
  static void makeDisks() {
    disks = new Disks(folder);
  }

  @AfterAll
  static void removeDisks() {
    disks.close();
  }

  /** A sequence after which something was wrong. */
  private static final class FailedSequence extends AssertionError {
    private static final long serialVersionUID = 1;
    private final transient List<Step> steps;

    FailedSequence(List<Step> steps, Throwable cause, String logs) {
      super(cause + "\n-Dborough.lives=" + Step.toString(steps) + "\n" + logs, cause);
      this.steps = steps;
    }
  }

  /** Runs a sequence until the time is over, and then lets the cluster come to rest. */
  private static void run(List<Step> steps, long seconds) {
    long begun = System.nanoTime();
    List<Step> done = new ArrayList<>();
    try (LivingCluster cluster = disks.newCluster()) {
      try {
        for (Step step : steps) {
          if (System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(seconds)) {
            done.add(step);
            cluster.run(step);
          }
        }
        done.add(new Step(StepKind.SETTLE, 0, 0));
        cluster.run(done.get(done.size() - 1));
      } catch (AssertionError | RuntimeException e) {
        throw new FailedSequence(done, e, cluster.logs());
      }
    }
  }

  private static void runOrShrink(List<Step> steps, long seconds) {
    try {
      run(steps, seconds);
    } catch (FailedSequence e) {
      System.out.println("fails: " + e.getMessage());
      FailedSequence[] last = {e};
      Shrinker.shrink(e.steps, shorter -> fails(shorter, last), SHRINKING_TRIES);
      throw last[0];
    }
  }

  private static boolean fails(List<Step> steps, FailedSequence[] last) {
    System.out.println("without some steps: " + Step.toString(steps));
    try {
      run(steps, Long.MAX_VALUE);
      return false;
    } catch (FailedSequence e) {
      System.out.println("fails, too: " + e.getCause());
      last[0] = e;
      return true;
    }
  }

  static List<Step> sequenceOf(long seed) {
    int nodes = SIZES[(int) (seed % SIZES.length)];
    return StepGenerator.generate(seed, nodes, Math.min(MAX_STEPS, LENGTHS[nodes]));
  }

  private static void runFor(long seconds, long firstSeed) {
    String given = System.getProperty("borough.lives");
    if (given != null) {
      run(Step.parse(given), Long.MAX_VALUE);
      return;
    }
    long begun = System.nanoTime();
    long seed = Long.getLong("borough.livesSeed", firstSeed);
    long left = seconds;
    while (left > 0) {
      System.out.println("-Dborough.livesSeed=" + seed);
      runOrShrink(sequenceOf(seed), left);
      seed++;
      left = seconds - TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void everyAcknowledgedWriteOutlivesSomeSequencesOfLives() {
    runFor(SHORT_SECONDS, 0);
  }

  @Test
  @LongTest
  @Timeout(value = 12, unit = TimeUnit.HOURS)
  void everyAcknowledgedWriteOutlivesManySequencesOfLives() {
    runFor(TimeUnit.MINUTES.toSeconds(LONG_MINUTES), System.currentTimeMillis());
  }
}
