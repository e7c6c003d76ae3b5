package io.borough.workflows;

import io.borough.BlockingRun;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A task, a call or a child, which may name what undoes it. After a failure, a cancellation or the deadline, each step
 * that has succeeded since the last {@link Flow#commit} is undone once: the last begun first, and one at a time. That
 * includes a step that succeeds only after the cancellation. An undo that is refused, or whose effect is unknown,
 * blocks the run until it is {@link Workflows#retry retried} or {@link Workflows#settle settled}.
 *
 * <p>An undo is a step of the same kind, interface and receiver. It must be named before the method's next {@link
 * #await}, because a cancelled run may never pass that one.
 *
 * @param <S> the interface of the task or service
 * @param <R> the step's result
 */
public sealed interface UndoableStep<S, R extends @Nullable Object> extends Step<R> permits ReplayFlow.Call {
  /**
   * Lets a task give up, where it would otherwise be awaited without a limit or block its run. It gives up when the
   * time or its attempts are over, when its task is lost, and when the run fails, is cancelled or passes its deadline.
   * The task is then cancelled, and {@link #await} throws 504 {@link Step#GAVE_UP}.
   *
   * <p><b>The task may have had its effect.</b> So an {@link #undo(BlockingRun) undo that needs no result} begins at
   * once, and a late attempt of the task can overtake it. Neither the method nor other undos wait for it, but the run
   * ends only after it. An undo that takes the result could not run, so it blocks the run before the task
   * begins.
   *
   * <p>Call this once, before the next await. It does not change a step that has begun. On a call or a child it blocks
   * the run, because a message cannot be recalled: use {@link Flow#first} with a sleep.
   *
   * @param limit more than zero; counts from the step's beginning
   * @return this step
   */
  UndoableStep<S, R> giveUpAfter(Duration limit);

  /**
   * Names the undo.
   *
   * @param undo calls exactly one method of its argument, which may return a future, a plain result or nothing. The
   *     result is discarded. The function only records that call, and must not begin or await steps. It runs as soon
   *     as its arguments are known, and the run stores them, so that a later release undoes what was done. That happens
   *     in a separate call of the workflow's method, so no step or result sees what it does to that method's variables
   * @return this step
   */
  Step<R> undo(BlockingRun<S> undo);

  /**
   * Names an undo that needs the step's result, as in {@code (bank, receipt) -> bank.refund(receipt)}.
   *
   * @param undo as for {@link #undo(BlockingRun)}, but it may make no call for a result that needs no undo, such as a
   *     declined charge. The run stores that decision as it stores a call
   * @return this step
   */
  Step<R> undo(Undo<S, R> undo);

  /**
   * An undo that takes its step's result.
   *
   * @param <S> the interface of the task or service
   * @param <R> the step's result
   */
  @FunctionalInterface
  interface Undo<S, R extends @Nullable Object> {
    /**
     * Calls one method of the interface, or none if the result needs no undo.
     *
     * @param target only notes the call
     * @param result the step's result
     * @throws Exception so that the called method may declare checked exceptions
     */
    void run(S target, R result) throws Exception;
  }
}
