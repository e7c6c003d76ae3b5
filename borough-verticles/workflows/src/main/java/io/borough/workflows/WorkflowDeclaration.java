package io.borough.workflows;

import com.fasterxml.jackson.core.type.TypeReference;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.WorkflowCode;
import io.borough.workflows.impl.engine.WorkflowCode.Stored;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * A workflow's method, types and settings, as a constant that its actor and its {@link Workflows checks} share. It is
 * immutable: each setting returns a new declaration, or throws {@link IllegalArgumentException} for a bad value.
 *
 * @param <I> the input
 * @param <R> the result
 */
public final class WorkflowDeclaration<I, R extends @Nullable Object> {
  /** A week: long enough for a caller to read the result, and for a repeated start to be recognized. */
  private static final Duration DEFAULT_KEEP_FOR = Duration.ofDays(7);

  final Stored<I> input;
  final Stored<R> result; // null for Void
  private final BiFunction<Flow, I, R> method;
  final List<Signal<?>> signals;
  final List<Integer> versions; // ascending
  private final Duration deadline; // null for none
  final Duration keepFor;
  private final boolean byPosition;
  private final WorkflowCode<I, R> code;

  private WorkflowDeclaration(Stored<I> input, Stored<R> result, BiFunction<Flow, I, R> method,
      List<Signal<?>> signals, List<Integer> versions, Duration deadline, Duration keepFor, boolean byPosition) {
    this.input = input;
    this.result = result;
    this.method = method;
    this.signals = signals;
    this.versions = versions;
    this.deadline = deadline;
    this.keepFor = keepFor;
    this.byPosition = byPosition;
    this.code = new WorkflowCode<>(input, result, (replay, given) -> method.apply(new ReplayFlow(replay), given),
        method.getClass().getClassLoader(),
        signals.stream().collect(Collectors.toUnmodifiableMap(signal -> signal, signal -> signal.codec)), versions,
        deadline, byPosition);
  }

  /**
   * Declares a workflow with the version 1, and without signals or a deadline. <b>A step is its name</b>: the name of a
   * task, a call or a child occurs once in a run, and alone gives the step's stored outcome and its task id.
   *
   * @param input a class without type parameters that Jackson can write and read, such as a record
   * @param result such a class, or {@code Void}. A result has at most 256 KiB as JSON
   * @param method a static method that follows the rules of {@link Flow}. It returns the result, which may be null, or
   *     fails the run by a {@link io.borough.error.HandlerException}. Anything else that it throws blocks the run
   * @param <I> the input
   * @param <R> the result
   * @return the declaration
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for another class
   */
  public static <I, R extends @Nullable Object> WorkflowDeclaration<I, R> named(Class<I> input,
      Class<@NonNull R> result, BiFunction<Flow, I, R> method) {
    return declare(Stored.of(Run.INPUT, input), Stored.ofResult(result), method);
  }

  /**
   * Declares a workflow whose input or result has type parameters, as a list has; otherwise as {@link #named(Class,
   * Class, BiFunction)}.
   *
   * @param input such as {@code new TypeReference<List<Item>>() {}}
   * @param result a type that Jackson can write and read, or {@code Void}
   * @param method the workflow's method
   * @param <I> the input
   * @param <R> the result
   * @return the declaration
   * @throws IllegalArgumentException when Jackson cannot read a type
   */
  public static <I, R extends @Nullable Object> WorkflowDeclaration<I, R> named(TypeReference<I> input,
      TypeReference<R> result, BiFunction<Flow, I, R> method) {
    return declare(Stored.of(Run.INPUT, input), Stored.ofResult(result), method);
  }

  private static <I, R> WorkflowDeclaration<I, R> declare(Stored<I> input, Stored<R> result,
      BiFunction<Flow, I, R> method) {
    return new WorkflowDeclaration<>(input, result, Objects.requireNonNull(method, "method"), List.of(), List.of(1),
        null, DEFAULT_KEEP_FOR, false);
  }

  /**
   * Sets the signals that a run takes.
   *
   * @param all with different names
   * @return the new declaration
   */
  public WorkflowDeclaration<I, R> signals(Signal<?>... all) {
    List<Signal<?>> listed = List.of(all);
    require(listed.stream().map(Signal::name).distinct().count() == all.length, "two signals have the same name");
    return new WorkflowDeclaration<>(input, result, method, listed, versions, deadline, keepFor, byPosition);
  }

  /**
   * Sets the versions that the method serves. A new run gets the highest, and keeps it as its {@link Flow#version}. It
   * is blocked under code that lacks its version, and the schema check refuses code that drops a version in use.
   *
   * @param all one or more numbers from 1 on
   * @return the new declaration
   */
  public WorkflowDeclaration<I, R> versions(int... all) {
    List<Integer> sorted = IntStream.of(all).distinct().sorted().boxed().toList();
    require(!sorted.isEmpty() && sorted.get(0) >= 1, "versions are one or more numbers from 1 on, and not " + sorted);
    return new WorkflowDeclaration<>(input, result, method, signals, sorted, deadline, keepFor, byPosition);
  }

  /**
   * Sets the deadline of new runs. A run that has neither ended nor {@link Flow#commit committed} by then is undone,
   * and fails with 504 {@code DEADLINE_PASSED}.
   *
   * @param afterStart more than zero
   * @return the new declaration
   */
  public WorkflowDeclaration<I, R> deadline(Duration afterStart) {
    require(afterStart.compareTo(Duration.ZERO) > 0, "the deadline is " + afterStart + ", and not more than zero");
    return new WorkflowDeclaration<>(input, result, method, signals, versions, afterStart, keepFor, byPosition);
  }

  /**
   * Sets how long an ended run is kept, which is a week by default. Then all entries of its partition are cleared, and
   * a further start begins a new run.
   *
   * @param afterEnd zero or more
   * @return the new declaration
   */
  public WorkflowDeclaration<I, R> keepFor(Duration afterEnd) {
    require(!afterEnd.isNegative(), "keepFor is " + afterEnd + ", and not zero or more");
    return new WorkflowDeclaration<>(input, result, method, signals, versions, deadline, afterEnd, byPosition);
  }

  /**
   * Matches the steps of <i>inferred</i> runs by their positions, and compares no arguments. Those are the stored runs
   * that an earlier release has begun under {@code WorkflowDeclaration.of}. Such a run then goes on although a release
   * has reworded a repeated step. But <b>a loop in another order gets the outcomes of other items</b>.
   *
   * <p>Runs do not store this setting, so keep it while such runs are open. It has no effect on any other run.
   *
   * @return the new declaration
   */
  public WorkflowDeclaration<I, R> matchStepsByPosition() {
    return new WorkflowDeclaration<>(input, result, method, signals, versions, deadline, keepFor, true);
  }

  /** Returns what the engine needs of this declaration. */
  WorkflowCode<I, R> code() {
    return code;
  }

  private static void require(boolean valid, String message) {
    if (!valid) {
      throw new IllegalArgumentException(message);
    }
  }
}
