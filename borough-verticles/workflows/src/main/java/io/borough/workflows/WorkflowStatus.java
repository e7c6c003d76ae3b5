package io.borough.workflows;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A run at one moment. {@link Workflows#unreadSignals} has the signals that it has ended without reading.
 *
 * @param number counts the run's events from 1, so the later of two statuses has the greater one
 * @param id the {@link Flow#id}
 * @param version the {@link Flow#version}
 * @param state the run's state
 * @param result what the method has returned; null unless the run has succeeded
 * @param failure why the run is being undone or was undone, or null. It is a refusal, or has the reason {@code
 *     CANCELLED}, {@code DEADLINE_PASSED} or {@code TERMINATED}
 * @param blockedBy why the run is blocked, or null
 * @param refusedSettlement why the last {@link Workflows#settle settlement}, retry, restart or termination has not
 *     taken effect, or null
 * @param open the steps that need an outcome, in the order of their beginning
 * @param <R> the result
 */
public record WorkflowStatus<R extends @Nullable Object>(long number, String id, int version, WorkflowState state,
    @Nullable R result, @Nullable WorkflowFailure failure, @Nullable WorkflowFailure blockedBy,
    @Nullable WorkflowFailure refusedSettlement, List<OpenStep> open) {
  /**
   * A step that is under way or uncertain, or an undo that has not succeeded.
   *
   * @param name unique in its run, as {@link Flow} describes
   * @param began when the step began
   * @param until when a sleep or a wait for a signal ends at the latest, or a task gives up; otherwise null
   */
  public record OpenStep(String name, Instant began, @Nullable Instant until) {}
}
