package io.borough.verticles.actor.version;

import io.borough.impl.probe.Probes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * How many rows of a table the next step of each unfinished migration takes. A partition that is forgotten finds its
 * size again. Thread: any, and one for each partition. Bound: {@link #MAX_KEPT} partitions.
 */
public final class StepSizes {
  static final int MAX_ROWS = 1_000;

  private static final int MAX_KEPT = 10_000;
  private static final int MAX_REPETITIONS = 3; // a trial that never finishes must not keep its migration from ending
  private static final Size FIRST = new Size(0, MAX_ROWS, 0);

  private final Map<String, Size> sizes = new ConcurrentHashMap<>();

  /**
   * The size of a step.
   *
   * @param formerSteps how many steps of the migration this node has run
   * @param repetitions how often this step was repeated because a trial run had exceeded its time
   */
  public record Size(int formerSteps, int rows, int repetitions) {}

  /** Returns the size of a partition's next step. */
  public Size of(String partition) {
    int rows = Probes.limit("the rows of a migration's step", MAX_ROWS, 1);
    return sizes.getOrDefault(partition, rows == MAX_ROWS ? FIRST : new Size(0, rows, 0));
  }

  /** Notes a step that has taken effect, and has not ended its migration. */
  public void stepped(String partition) {
    Size last = of(partition);
    put(partition, new Size(last.formerSteps + 1, last.rows, 0));
  }

  /** Makes the steps smaller than one of so many rows, which was too large. Returns false when that is impossible. */
  public boolean shrink(String partition, int rows) {
    if (rows <= 1) {
      return false;
    }
    Probes.reached("a step of a migration is repeated with fewer rows");
    put(partition, new Size(of(partition).formerSteps, Math.max(1, rows / 4), 0));
    return true;
  }

  /** Counts a repetition of the next step with the same rows. Returns false when the step has had them all. */
  public boolean repeat(String partition) {
    Size last = of(partition);
    if (last.repetitions == MAX_REPETITIONS) {
      return false;
    }
    put(partition, new Size(last.formerSteps, last.rows, last.repetitions + 1));
    return true;
  }

  /** Forgets a migration that has ended or failed. */
  public void forget(String partition) {
    sizes.remove(partition);
  }

  private void put(String partition, Size size) {
    if (sizes.size() >= MAX_KEPT) {
      sizes.clear(); // most of them have another leader, or were dropped
    }
    sizes.put(partition, size);
  }
}
