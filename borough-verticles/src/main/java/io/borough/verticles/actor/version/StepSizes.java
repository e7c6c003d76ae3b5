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
  private static final Size FIRST = new Size(0, MAX_ROWS, false);

  private final Map<String, Size> sizes = new ConcurrentHashMap<>();

  /**
   * The size of a step.
   *
   * @param formerSteps how many steps of the migration this node has run
   * @param wasCutOff whether a trial run of this step has exceeded its time
   */
  public record Size(int formerSteps, int rows, boolean wasCutOff) {}

  /** Returns the size of a partition's next step. */
  public Size of(String partition) {
    int rows = Probes.limit("the rows of a migration's step", MAX_ROWS, 1);
    return sizes.getOrDefault(partition, rows == MAX_ROWS ? FIRST : new Size(0, rows, false));
  }

  /** Notes a step that has taken effect, and has not ended its migration. */
  public void stepped(String partition) {
    Size last = of(partition);
    put(partition, new Size(last.formerSteps + 1, last.rows, false));
  }

  /** Makes the steps smaller than one of so many rows, which was too large. Returns false when that is impossible. */
  public boolean shrink(String partition, int rows) {
    if (rows <= 1) {
      return false;
    }
    Probes.reached("a step of a migration is repeated with fewer rows");
    put(partition, new Size(of(partition).formerSteps, Math.max(1, rows / 4), false));
    return true;
  }

  /** Notes that a trial run of the next step has exceeded its time, and returns whether it is the step's first. */
  public boolean noteCutOff(String partition) {
    Size last = of(partition);
    put(partition, new Size(last.formerSteps, last.rows, true));
    return !last.wasCutOff;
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
