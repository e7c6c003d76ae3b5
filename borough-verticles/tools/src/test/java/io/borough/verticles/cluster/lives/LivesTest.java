package io.borough.verticles.cluster.lives;

import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.history.Shrinker;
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
 * system properties: {@code borough.seed}, for the first sequence of the long test; {@code borough.livesMinutes},
 * for its length; {@code borough.livesTries}, how many shorter sequences are tried. The short test runs the same steps
 * in the second tier, on sockets; the long one searches, on the event bus.
 */
@ProcessTest
class LivesTest {
  /** Each kind of step, in a cluster of one node that grows to three and shrinks to two. */
  static final String EACH_KIND = """
      join:0, settle, write:0:7875, kill_all:0:223, copy:0, flip_in_copy:0:6726, start_and_kill:0:1200, start:0,
      clone:0:0, fill:0:1, power:0:9336, tear:0:6517, ports:0, copy:0, start:0,
      join:1, join:2, settle, full:1:0, write:0:3600, free:1,
      stop:0:2615, old_copy:0, flip:0:6726, write:0:4485, settle,
      kill:2:7, wipe:2, settle, leave:2, power_all:0:5, swap:0""";

  private static final String GIVEN = System.getProperty("borough.lives");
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
  private static void run(List<Step> steps, Transport transport, long seconds) {
    long begun = System.nanoTime();
    List<Step> done = new ArrayList<>();
    try (LivingCluster cluster = disks.newCluster(transport)) {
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

  private static void runOrShrink(List<Step> steps, Transport transport, long seconds) {
    try {
      run(steps, transport, seconds);
    } catch (FailedSequence e) {
      System.out.println("fails: " + e.getMessage());
      FailedSequence[] last = {e};
      Shrinker.shrink(e.steps, shorter -> fails(shorter, transport, last), SHRINKING_TRIES);
      throw last[0];
    }
  }

  private static boolean fails(List<Step> steps, Transport transport, FailedSequence[] last) {
    System.out.println("without some steps: " + Step.toString(steps));
    try {
      run(steps, transport, Long.MAX_VALUE);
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

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void everyAcknowledgedWriteOutlivesEachKindOfStep() {
    if (GIVEN != null) {
      run(Step.parse(GIVEN), Transport.SOCKETS, Long.MAX_VALUE);
    } else {
      runOrShrink(Step.parse(EACH_KIND), Transport.SOCKETS, Long.MAX_VALUE);
    }
  }

  @Test
  @LongTest
  @Timeout(value = 12, unit = TimeUnit.HOURS)
  void everyAcknowledgedWriteOutlivesManySequencesOfLives() {
    if (GIVEN != null) {
      run(Step.parse(GIVEN), Transport.BUS, Long.MAX_VALUE);
      return;
    }
    long begun = System.nanoTime();
    long seed = Seeds.forTest();
    long seconds = TimeUnit.MINUTES.toSeconds(LONG_MINUTES);
    long left = seconds;
    while (left > 0) {
      System.out.println("-Dborough.seed=" + seed);
      runOrShrink(sequenceOf(seed), Transport.BUS, left);
      seed++;
      left = seconds - TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
    }
  }
}
