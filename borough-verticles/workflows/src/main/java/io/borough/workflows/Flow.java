package io.borough.workflows;

import io.borough.BlockingCall;
import io.borough.BlockingRun;
import io.borough.impl.recording.DescribedCall;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Begins the steps of a run. The workflow's method is called from its beginning after each event, and a step that has
 * begun in an earlier call is recognized and not repeated. So <b>the method must depend on its arguments alone</b>:
 * whatever else varies, such as a price or a random number, must come from a step.
 *
 * <p>Steps that begin before an {@link Step#await} run side by side. A run ends only when all its steps have, and a
 * refusal that the method never awaits fails it too.
 *
 * <p><b>A step is its name.</b> The name of a task, a call or a child occurs once in a run, so name each step of a loop
 * after its item, as in {@code "pay-" + person.id()}. The other steps may repeat their names: the second sleep {@code
 * rest} is shown as {@code rest#2}. The undo of {@code pay} is {@code pay#undo}. A name of more than 48 bytes, or with
 * {@code #} or a control character, is shown as its beginning and a hash.
 *
 * <p>A run is blocked if a step's call differs from the stored one, or if the method misses a stored step. So loop over
 * a list or a sorted collection: the order of {@link java.util.Map#copyOf} and {@link java.util.Set#of} changes with
 * the process. A stored run that has begun under {@code WorkflowDeclaration.of} keeps its own rules for names.
 *
 * <p>A run has at most 1,000 steps, 100 of them open, and 1 MiB of outcomes. The arguments of a step have at most 64
 * KiB, and those of steps that begin together 2 MiB. A step that passes a bound or breaks a rule does not begin, and
 * the run is {@link WorkflowState#BLOCKED blocked}.
 *
 * <p>Thread: that of the workflow's method, during its call. A step on another thread blocks the run.
 */
public sealed interface Flow permits ReplayFlow {
  /**
   * Begins a {@link io.borough.Turn#callTask task}, which takes effect <b>at least once</b>. Its {@link
   * io.borough.Task#id id} follows from the run's id and the step's name. So it is the same in all attempts and after
   * a restore.
   *
   * <p>A task that is cancelled, or ends with {@code TOO_MANY_FAILURES} or
   * {@code UNUSABLE_RESULT}, may have had its effect, and blocks the run until it is {@link Workflows#retry retried} or
   * {@link Workflows#settle settled}, unless it may {@link UndoableStep#giveUpAfter give up}.
   *
   * @param name the step's name
   * @param tasks an interface that the nodes have registered. The step stores its simple name
   * @param call calls exactly one method of its argument, and returns that method's future
   * @param <S> the interface
   * @param <R> the task's result
   * @return the step
   */
  <S, R extends @Nullable Object> UndoableStep<S, R> callTask(String name, Class<S> tasks, Function<S, Future<R>> call);

  /**
   * Begins a task whose method has a plain result, and may block; otherwise as {@link #callTask}.
   *
   * @param name the step's name
   * @param tasks an interface that the nodes have registered
   * @param call calls exactly one method of its argument, and returns that method's result as it is
   * @param <S> the interface
   * @param <R> the task's result
   * @return the step
   */
  <S, R extends @Nullable Object> UndoableStep<S, R> callBlockingTask(String name, Class<S> tasks,
      BlockingCall<S, R> call);

  /**
   * Begins a task whose method is {@code void}, and may block; otherwise as {@link #callTask}.
   *
   * @param name the step's name
   * @param tasks an interface that the nodes have registered
   * @param call calls exactly one method of its argument
   * @param <S> the interface
   * @return the step
   */
  <S> UndoableStep<S, @Nullable Void> runBlockingTask(String name, Class<S> tasks, BlockingRun<S> call);

  /**
   * Begins a call of a service by a {@link io.borough.Turn#ask message}, which takes effect <b>exactly once</b>.
   *
   * @param name the step's name
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call calls exactly one method of its argument, which is not {@link io.borough.Shared}, and returns that
   *     method's future. A method without one takes {@link #callPlain} or {@link #callVoid}
   * @param <S> the interface
   * @param <R> the method's result
   * @return the step
   */
  <S, R extends @Nullable Object> UndoableStep<S, R> call(String name, Class<S> service, String partition,
      Function<S, Future<R>> call);

  /**
   * Begins a call of a method that returns a plain result; otherwise as {@link #call}.
   *
   * @param name the step's name
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call calls exactly one method of its argument, and returns that method's result as it is
   * @param <S> the interface
   * @param <R> the method's result
   * @return the step
   */
  default <S, R extends @Nullable Object> UndoableStep<S, R> callPlain(String name, Class<S> service, String partition,
      BlockingCall<S, R> call) {
    return call(name, service, partition, DescribedCall.plain(call));
  }

  /**
   * Begins a call of a {@code void} method; otherwise as {@link #call}.
   *
   * @param name the step's name
   * @param service the interface of the receiver's service
   * @param partition the receiver
   * @param call calls exactly one method of its argument
   * @param <S> the interface
   * @return the step
   */
  default <S> UndoableStep<S, @Nullable Void> callVoid(String name, Class<S> service, String partition,
      BlockingRun<S> call) {
    return call(name, service, partition, DescribedCall.plainVoid(call));
  }

  /**
   * Starts a run of a workflow as a step, which ends with that child's result or failure. When this run stops, it
   * cancels its open children and awaits their undos. A child that has succeeded is final, unless the step names an
   * undo, which calls a method of the child's service.
   *
   * @param name the step's name
   * @param workflow the interface that is deployed for the partition
   * @param partition of the child, such as {@code "part/" + flow.id() + "-" + n}. If it has a run, the step is refused
   *     with 409 {@code OTHER_RUN}; only an ended child of this run's partition is replaced
   * @param input at most 64 KiB as JSON
   * @param <I> the child's input
   * @param <R> its result
   * @param <W> its interface
   * @return the step
   */
  <I, R extends @Nullable Object, W extends Workflow<I, R>> UndoableStep<W, R> child(String name, Class<W> workflow,
      String partition, I input);

  /**
   * Begins a sleep.
   *
   * @param name the step's name
   * @param duration counts from {@link #now}; a negative one is taken as zero, and a longer one as a hundred years
   * @return the step
   */
  Step<@Nullable Void> sleep(String name, Duration duration);

  /**
   * Begins a wait for a signal. When it is awaited or raced, it takes the oldest signal of its kind that no step has
   * taken. A wait that the method leaves takes none, and does not hold up the run's end. The step has the signal's
   * name.
   *
   * @param signal one that the workflow {@link WorkflowDeclaration#signals declares}
   * @param <T> the signal's value
   * @return the step, which ends only with a signal
   */
  <T> Step<T> signal(Signal<T> signal);

  /**
   * Begins a wait for a signal that also ends after a time. A signal that comes later is kept for the next wait.
   *
   * @param signal as for {@link #signal(Signal)}
   * @param timeout as the duration of a {@link #sleep}
   * @param <T> the signal's value
   * @return the step, whose result is empty after the timeout
   */
  <T> Step<Optional<T>> signal(Signal<T> signal, Duration timeout);

  /**
   * Awaits the ends of several steps, so that one {@code catch} handles the refusals of all. Their own {@link
   * Step#await} then returns or throws at once.
   *
   * @param steps of this run
   * @throws io.borough.error.HandlerException the refusal of the first refused step in the list
   */
  void awaitAll(List<? extends Step<?>> steps);

  /**
   * Does as {@link #awaitAll(List)}.
   *
   * @param steps of this run
   */
  default void awaitAll(Step<?>... steps) {
    awaitAll(List.of(steps));
  }

  /**
   * Awaits the first of several steps to end, by a success or a refusal. The run stores that winner as a step of its
   * own. Open sleeps and waits for signals that lose are cancelled, and must not be used again. An unread signal
   * that a loser has taken is left to the next wait or round, which cancels that loser too. Tasks, calls and children
   * that lose go on, and their refusals do not fail the run.
   *
   * @param name the name of this step
   * @param steps one or more of this run. If several have ended already, the earliest wins, or else the first listed
   * @param <T> their type
   * @return the winner, whose {@link Step#await} returns or throws at once
   */
  <T extends Step<?>> T first(String name, List<T> steps);

  /**
   * Does as {@link #first(String, List)}.
   *
   * @param name the name of this step
   * @param steps one or more of this run
   * @return the winner
   */
  default Step<?> first(String name, Step<?>... steps) {
    return first(name, List.of(steps));
  }

  /**
   * Ends the method as a return does, and then begins a new <i>round</i> of the run in place of a result. The steps so
   * far are final, and are removed. The round has a new {@link #id}, the newest version and its own deadline. It keeps
   * all signals that the method has not read.
   *
   * @param input of the next round, at most 256 KiB as JSON. Any other type than the workflow's input blocks the run
   * @param <I> the workflow's input
   * @param <R> its result
   * @return never, since it leaves the method as an open step's await does. Write {@code return flow.continueWith(x)}
   */
  <I, R extends @Nullable Object> R continueWith(I input);

  /**
   * Makes all earlier steps final, so that they are never undone. From then on the run refuses a cancellation, and has
   * no deadline. It first awaits the earlier tasks and calls that the method has not awaited.
   *
   * @param name the name of this step
   * @throws io.borough.error.HandlerException the first refusal among those steps; then nothing is committed
   */
  void commit(String name);

  /** {@return the latest end of the steps that were awaited so far, or else the time of the run's start} */
  Instant now();

  /** {@return 32 hexadecimal digits that are fixed at the start, and that no other run or round has} */
  String id();

  /** {@return the highest {@link WorkflowDeclaration#versions version} of the code that has started the run} */
  int version();
}
