package io.borough.workflows;

import org.jspecify.annotations.Nullable;

/**
 * A step that a {@link Flow} has begun.
 *
 * @param <R> its result
 */
public sealed interface Step<R extends @Nullable Object> permits UndoableStep, ReplayFlow.Wait {
  /** The reason of the refusal, with the status 504, of a task that has {@link UndoableStep#giveUpAfter given up}. */
  String GAVE_UP = "GAVE_UP";

  /**
   * Returns the step's result. While the step is open, this ends the call of the workflow's method by an {@link Error},
   * and the method is called again when a step has ended. A method that catches that error, or begins a step in a
   * {@code finally} block that the error passes, blocks its run.
   *
   * @return the result, which may be null
   * @throws io.borough.error.HandlerException the refusal of a task or a call, or the failure of a child. If it leaves
   *     the method, the run fails
   */
  R await();
}
