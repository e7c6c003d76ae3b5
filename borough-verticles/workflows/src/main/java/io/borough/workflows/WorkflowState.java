package io.borough.workflows;

/** The state of a run. */
public enum WorkflowState {
  /** The run waits for its open steps. */
  RUNNING,
  /** The run has failed or was cancelled. It waits for its open tasks and calls, and then undoes its successes. */
  UNDOING,
  /** The run begins no step until its code is corrected or an operator acts. It still stores all events. */
  BLOCKED,
  /** The method has returned, and all steps have ended. */
  SUCCEEDED,
  /** The run was undone after a refusal or its deadline, or was terminated. */
  FAILED,
  /** The run was undone after a cancellation. */
  CANCELLED;

  /** {@return whether a run in this state does nothing any more} */
  public boolean hasEnded() {
    return this == SUCCEEDED || this == FAILED || this == CANCELLED;
  }
}
