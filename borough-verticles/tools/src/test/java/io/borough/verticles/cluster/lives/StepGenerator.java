package io.borough.verticles.cluster.lives;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Chooses sequences whose result the model knows. The same seed gives the same sequence. */
final class StepGenerator {
  private static final int MAX_DETAIL = 10_000;

  private StepGenerator() {}

  /** Returns a sequence that begins with an empty cluster and has at most so many nodes at once. */
  static List<Step> generate(long seed, int nodes, int length) {
    Random random = new Random(seed);
    LivesModel model = new LivesModel();
    List<Step> steps = new ArrayList<>();
    while (steps.size() < length) {
      Step step = new Step(kind(random), random.nextInt(nodes), random.nextInt(MAX_DETAIL));
      if (steps.size() < nodes) {
        step = new Step(StepKind.JOIN, steps.size(), 0);
      } else if (steps.size() == nodes && nodes > 1 && random.nextInt(4) > 0) {
        step = new Step(StepKind.SETTLE, 0, 0); // otherwise replicas are still being added
      }
      if (model.allows(step)) {
        model.done(step);
        steps.add(step);
      }
    }
    return steps;
  }

  private static StepKind kind(Random random) {
    int total = 0;
    for (StepKind kind : StepKind.values()) {
      total += kind.weight();
    }
    int left = random.nextInt(total);
    for (StepKind kind : StepKind.values()) {
      left -= kind.weight();
      if (left < 0) {
        return kind;
      }
    }
    throw new AssertionError();
  }
}
