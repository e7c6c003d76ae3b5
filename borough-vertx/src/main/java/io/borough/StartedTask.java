package io.borough;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A task that a turn is about to {@link Turn#callTask start}. Until the
 * turn ends, it can be given two <i>callbacks</i>: methods of the partition's own service, usually {@link Internal}
 * ones. The task's end calls one of them in a turn that <b>takes effect once</b>, and that has {@link
 * Turn#taskResult}. When that turn fails or refuses, it is tried again as a timer's is, without the task's function.
 *
 * <p>A result or a failure without a callback goes to {@link PartitionActor#taskEnded}. By default that fails, so the
 * task stays listed as {@link TaskInfo.State#ENDED}. Only a result of {@code null} needs no callback.
 *
 * <p>A callback must be {@link Internal}, so that no caller can report an outcome.
 *
 * <p>The methods throw {@code INVALID_ARGUMENT} at a second callback of one kind and when a function breaks their
 * rules, {@code PAYLOAD_TOO_LARGE} for bound arguments of more than 64 KiB, and otherwise as {@link Turn#send(Class,
 * String, Consumer)} does. The turn then fails, even if the actor catches the exception.
 *
 * <p>Thread: the actor's context.
 *
 * @param <R> the task's result
 */
public interface StartedTask<R extends @Nullable Object> {
  /**
   * Has the result call a method, as in {@code Order::paid} or {@code (order, receipt) -> order.paid(receipt, seat)}.
   *
   * @param service the interface of this partition's service
   * @param call is called at once, with a stand-in for the result, and calls one method of the service. It must only
   *     pass the stand-in on as the first argument, whose parameter has the result's type. The other arguments are
   *     stored with the task
   * @param <S> the interface
   * @return this
   */
  <S> StartedTask<R> onSuccess(Class<S> service, BiConsumer<S, R> call);

  /**
   * Has success call a method that does not take the result, as in {@code order -> order.mailed(address)}.
   *
   * @param service the interface of this partition's service
   * @param call calls one method of its argument, at once
   * @param <S> the interface
   * @return this
   */
  <S> StartedTask<R> onSuccess(Class<S> service, Consumer<S> call);

  /**
   * Has the final failure call a method.
   *
   * @param service the interface of this partition's service
   * @param call as for {@link #onSuccess(Class, BiConsumer)}, with a stand-in for the failure
   * @param <S> the interface
   * @return this
   */
  <S> StartedTask<R> onFailure(Class<S> service, BiConsumer<S, TaskFailure> call);

  /**
   * Has the final failure call a method that does not take it.
   *
   * @param service the interface of this partition's service
   * @param call calls one method of its argument, at once
   * @param <S> the interface
   * @return this
   */
  <S> StartedTask<R> onFailure(Class<S> service, Consumer<S> call);
}
