package io.borough.workflows.impl.engine;

import io.borough.error.HandlerException;
import io.borough.workflows.WorkflowFailure;

/** Converts between a refusal and the failure that a run stores for it. Thread: any. */
public final class RunRefusals {
  private RunRefusals() {}

  /** Takes the name of the step that the refusal concerns, or null. */
  public static WorkflowFailure failureOf(String step, HandlerException refusal) {
    return new WorkflowFailure(step, refusal.status(), refusal.reason(), refusal.getMessage(), refusal.body());
  }

  static HandlerException of(WorkflowFailure failure) {
    return new HandlerException(failure.status(), failure.reason(), failure.message(), failure.body());
  }
}
