package io.borough.workflows.impl;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the stored step for each step that the method has in one replay. The default methods are those that only
 * inferred runs need, whose rules let a step's call change.
 */
public interface StepMatching {
  /** Has the stored step, or why the run is blocked, or neither for a new step. */
  record Match(StepRow row, WorkflowFailure blockage) {
    public static final Match NEW = new Match(null, null);

    public static Match none(StepRow concerned, String why) {
      return new Match(null, Blockage.CHANGED_CODE.at(concerned.name, why));
    }
  }

  /** Returns what the stored name of a step begins with. A number follows it when the method repeats the name. */
  String storedName(String given);

  /**
   * Returns the arguments of the method's next step, and throws what their encoding throws.
   *
   * @param wanted the row that the step would have if it were new
   * @param times that the digest leaves out
   */
  Arguments argumentsOf(StepRow wanted, DescribedCall<?> call, List<Instant> times);

  /** Matches the method's next step. The arguments are null unless it has an effect. */
  Match next(StepRow wanted, Arguments arguments);

  /** Returns the first stored step that the method has not met, or null. */
  StepRow firstUnmet();

  /** Returns what to do about a run whose method does not reach a stored step, as further sentences. */
  String advice();

  /**
   * Completes the row of a new step, and returns why it must not begin, or null.
   *
   * @param begun the new steps before it
   */
  WorkflowFailure admit(StepRow row, String given, DescribedCall<?> call, Arguments arguments, Stream<StepRow> begun);

  /** Returns a stored undo's call, or null if the interface no longer takes all its values. */
  DescribedCall<?> callOf(StoredUndo undo, Class<?> service);

  /** Returns whether a new step has no fixed place, because the present thread works on a parallel stream. */
  default boolean hasLostOrder() {
    return false;
  }

  /** Takes the length that the method gives a wait, and returns why it must not have that wait, or null. */
  default WorkflowFailure meetWait(StepRow row, Instant from, Instant until) {
    return null;
  }

  /** Notes a step whose success the method has awaited. */
  default void awaited(StepRow row) {}

  /** Notes an outcome that may have collections. The decoder makes a new object. */
  default void read(StepRow row, Buffer json, Supplier<?> decoder) {}

  /** Returns why the method must not read a result, or null. */
  default WorkflowFailure obstacleToResult(StepRow row) {
    return null;
  }

  /** Returns the warning for a step that goes on with other arguments than it has begun with, or null. */
  default WorkflowFailure changeOf(StepRow row) {
    return null;
  }

  /** Tells the log and the strict mode of a {@link #changeOf change}, by the text that this returns. */
  default String warningOfChanges() {
    return "";
  }

  /** Returns whether the method may mean another step than the one that it has got. */
  default boolean isDoubtful(StepRow row) {
    return false;
  }

  /** Returns whether an undo is free of what has changed in its step's arguments. */
  default boolean fitsWhatWasDone(StepRow row, DescribedCall<?> undo) {
    return true;
  }
}
