package io.borough.workflows.impl.engine;

import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.StepRow.State;
import io.borough.workflows.impl.StoredUndo;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the undos of a named run from what the run has stored, so that a run which its code cannot continue is undone
 * too. Thread: that of the run.
 */
final class NamedUndos {
  private NamedUndos() {}

  /** Returns the succeeded steps since the last commit whose undos have not begun, the last one first. */
  static List<StepRow> pending(Run<?, ?> run) {
    List<StepRow> pending = new ArrayList<>();
    List<StepRow> steps = run.stepsOfMethod();
    for (int place = steps.size() - 1; place >= 0 && steps.get(place).kind != Kind.COMMIT; place--) {
      StepRow step = steps.get(place);
      if (step.state == State.SUCCEEDED && (step.undoable || step.undo != null) && !step.isUndoBegun) {
        pending.add(step);
      }
    }
    return pending;
  }

  /**
   * Returns the call that undoes a step, or null. The method is asked only if no usable undo is stored: the interface
   * has changed, or the undo needs a result that came when the method no longer reached the step.
   */
  static DescribedCall<?> callOf(Run<?, ?> run, StepRow step) {
    if (step.service == null && step.undoService != null) {
      step.service = load(step.undoService, run.code.loader());
    }
    DescribedCall<?> call = storedCall(run, step);
    if (call != null) {
      return call;
    }
    DescribedCall<?> present = Replay.describing(run, List.of(step)).describedCall(step);
    call = storedCall(run, step); // the replay may have found the interface under another name
    return call != null ? call : present;
  }

  /** Returns whether the method's undo makes no call for the result of a step that has stored none. */
  static boolean needsNone(Run<?, ?> run, StepRow step) {
    return step.undo == null && Replay.describing(run, List.of(step)).described().get(step) == StoredUndo.NOTHING;
  }

  private static DescribedCall<?> storedCall(Run<?, ?> run, StepRow step) {
    return step.undo == null || step.service == null ? null : run.newMatching().callOf(step.undo, step.service);
  }

  private static Class<?> load(String name, ClassLoader loader) {
    try {
      return Class.forName(name, false, loader);
    } catch (ClassNotFoundException | LinkageError e) {
      return null;
    }
  }

  /** Returns why {@link #callOf} has no call. */
  static HandlerException missing(StepRow step) {
    return new HandlerException(500, "NO_UNDO", "the run has no undo of " + step + " that this code can make, and"
        + " the method does not reach that step. Retry under code that does, or undo the step by hand");
  }
}
