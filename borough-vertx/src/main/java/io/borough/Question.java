package io.borough;

import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A message whose answer a turn {@link Turn#ask asks} for. Until the turn ends, it can be given two callbacks, by the
 * rules of {@link StartedTask}. The answer calls one of them in a turn that <b>takes effect once</b>, and that has
 * {@link Turn#answer}.
 *
 * <p>A result without a callback is discarded, and a refusal without one goes to {@link PartitionActor#undelivered}.
 * When a callback refuses or fails too often, this partition keeps a {@link DeadLetter}. Its retry asks again after a
 * refusal. After success it only calls the callback again, so the letter's receiver is this partition.
 *
 * <p>Thread: the actor's context.
 *
 * @param <R> the result
 */
public interface Question<R extends @Nullable Object> {
  /**
   * Has the result, which may be null, call a method.
   *
   * @param service the interface of this partition's service
   * @param call as for {@link StartedTask#onSuccess(Class, BiConsumer)}
   * @param <S> the interface
   * @return this
   */
  <S> Question<R> onSuccess(Class<S> service, BiConsumer<S, R> call);

  /**
   * Has success call a method that does not take the result.
   *
   * @param service the interface of this partition's service
   * @param call calls one method of its argument, at once
   * @param <S> the interface
   * @return this
   */
  <S> Question<R> onSuccess(Class<S> service, Consumer<S> call);

  /**
   * Has a refusal call a method.
   *
   * @param service the interface of this partition's service
   * @param call as for {@link #onSuccess(Class, BiConsumer)}, with a stand-in for the failure
   * @param <S> the interface
   * @return this
   */
  <S> Question<R> onFailure(Class<S> service, BiConsumer<S, MessageFailure> call);

  /**
   * Has a refusal call a method that does not take it.
   *
   * @param service the interface of this partition's service
   * @param call calls one method of its argument, at once
   * @param <S> the interface
   * @return this
   */
  <S> Question<R> onFailure(Class<S> service, Consumer<S> call);
}
