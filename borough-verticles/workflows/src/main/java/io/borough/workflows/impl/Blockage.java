package io.borough.workflows.impl;

import io.borough.error.HandlerException;
import io.borough.workflows.WorkflowFailure;

/** The reasons for which a run is blocked. Their names are stored and shown. */
public enum Blockage {
  /** The code lacks the run's version. */
  UNKNOWN_VERSION,
  /** The method does not meet the stored steps. */
  CHANGED_CODE,
  /** The method throws, breaks a rule, or has a step that the node cannot begin. */
  FAULTY_CODE,
  /** The code cannot read something that the run has stored. */
  UNREADABLE_STATE,
  BOUND_PASSED,
  UNCERTAIN_STEP,
  UNDO_REFUSED,
  /** The run is overdue, and has no timer that would continue it. No turn can store this, so a read finds it. */
  LOST_TIMERS,
  /** The method has other arguments for a step or an undo. A check reports this, and the run goes on. */
  CHANGED_ARGUMENTS,
  /** The method no longer reads a field of a step's result, which may have been renamed. */
  CHANGED_RESULT;

  /** Returns whether a finding of a check lets its run go on. */
  public static boolean isWarning(WorkflowFailure finding) {
    return finding.reason().equals(CHANGED_ARGUMENTS.name());
  }

  /** Describes a blockage. The step may be null, and a long message is cut as a refusal's is. */
  public WorkflowFailure at(String step, String message) {
    return new WorkflowFailure(step, 500, name(), new HandlerException(500, name(), message).getMessage(), null);
  }
}
