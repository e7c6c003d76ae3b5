package io.borough.workflows.impl.engine;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StoredUndo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the arguments of undos before a run needs them. The function of an undo may change the method's variables,
 * which neither a step nor another undo must see. So each function runs in a replay of its own, which is discarded.
 *
 * <p>Thread: that of the run.
 */
final class Undos {
  private Undos() {}

  /**
   * Returns the undos that the run can store and has not stored yet, by their steps. No other replay repeats a random
   * value, so an undo that shares one with its new step comes from the given replay, which must not end the run.
   */
  static Map<StepRow, StoredUndo> missing(Run<?, ?> run, Replay<?, ?> replay) {
    List<StepRow> steps = replay.undoable().stream().filter(step -> step.undo == null && step.began != null).toList();
    if (steps.isEmpty()) {
      return Map.of();
    }
    Replay<?, ?> together = Replay.describing(run, steps); // so that faulty undos cost each event just one replay
    together.reportDoubts();
    Map<StepRow, StoredUndo> undos = new LinkedHashMap<>();
    together.described().forEach((step, undo) ->
        undos.putAll(step == steps.get(0) ? Map.of(step, undo) : alone(run, step)));
    steps.forEach(step -> undos.computeIfAbsent(step, absent -> replay.describeAfterwards(step).orElse(null)));
    return undos;
  }

  /** Returns a warning of the first undo that the method has otherwise than the run has stored it, or null. */
  static WorkflowFailure firstChange(Run<?, ?> run, List<StepRow> undoable) {
    List<StepRow> steps = undoable.stream().filter(step -> step.undo != null).toList();
    if (steps.isEmpty()) {
      return null;
    }
    Replay<?, ?> together = Replay.describing(run, steps);
    return steps.stream()
        .filter(step -> differs(step, together) && differs(step, Replay.describing(run, List.of(step)))).findFirst()
        .map(step -> Blockage.CHANGED_ARGUMENTS.at(step.name,
            "the method has another undo for " + step + " than the run has stored"))
        .orElse(null);
  }

  private static Map<StepRow, StoredUndo> alone(Run<?, ?> run, StepRow step) {
    return Replay.describing(run, List.of(step)).described();
  }

  private static boolean differs(StepRow step, Replay<?, ?> describing) {
    DescribedCall<?> present = describing.describedCall(step);
    return present == null ? describing.described().get(step) == StoredUndo.NOTHING : !step.undo.hasDigestOf(present);
  }
}
