package io.borough.workflows;

import io.borough.Internal;
import io.borough.Shared;
import io.vertx.core.Future;
import io.vertx.core.streams.ReadStream;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * The service of a partition that holds one <i>run</i> of a workflow. An application's interface extends it, and adds a
 * method for each {@link Signal}.
 *
 * <p>Refusals are {@link io.borough.error.HandlerException}s, and change nothing. Before the start, and once an ended
 * run has been {@link WorkflowDeclaration#keepFor cleared}, all methods but {@link #start} refuse with 404 {@code
 * NO_RUN}.
 *
 * @param <I> the input
 * @param <R> the result
 */
public interface Workflow<I, R extends @Nullable Object> {
  /**
   * Starts the run. A repetition with equal input does nothing.
   *
   * @param input not null, and at most 256 KiB as JSON
   * @return completes when the run is stored, and not when it ends. Refusals: 409 {@code OTHER_INPUT}, 400 {@code
   *     NO_INPUT} and 413 {@code INPUT_TOO_LARGE}
   */
  @NullUnmarked // so that null reaches the method, which has a refusal of its own for it
  Future<@Nullable Void> start(I input);

  /**
   * Cancels the run. No further step begins, sleeps and waits for signals end, and children are cancelled. Open tasks
   * {@link UndoableStep#giveUpAfter give up} if they may, and the other steps are awaited. Then the successes are
   * {@link UndoableStep undone}. It does nothing if the run was cancelled or is being undone.
   *
   * @return completes when the cancellation is stored. Refusals: 409 {@code RUN_COMMITTED} after a {@link Flow#commit},
   *     and 409 {@code RUN_ENDED} when the run has succeeded or failed
   */
  Future<@Nullable Void> cancel();

  /** {@return the run's present status} */
  @Shared
  Future<WorkflowStatus<R>> status();

  /**
   * Streams the present status, and that after each event. The stream ends with the run. It fails when the actor is
   * evicted; {@link io.borough.Borough#follow} by the {@link WorkflowStatus#number} then continues it.
   *
   * @return the stream
   */
  @Shared
  Future<ReadStream<WorkflowStatus<R>>> watch();

  /**
   * Takes the end of a step from its task, answer, child or timer, and a parent's cancellation.
   * Applications neither call nor implement this method.
   *
   * @param number the step's number in its run
   * @param revision that of the turn which began the step
   * @return completes when the outcome is stored
   */
  @Internal
  Future<@Nullable Void> stepEnded(int number, long revision);
}
