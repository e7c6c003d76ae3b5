package io.borough;

import org.jspecify.annotations.Nullable;

/**
 * Names a call of a method with a plain result, as in {@code billing -> billing.charge(cents)}. The method is only
 * noted here, and runs later, so the checked exceptions that it declares need no handling. A function that tests,
 * changes or stores the result, or that handles the method's failure, is refused with {@code INVALID_ARGUMENT}.
 *
 * @param <T> the interface of tasks or of a service
 * @param <R> the method's result
 * @see Turn#callBlockingTask
 */
@FunctionalInterface
public interface BlockingCall<T, R extends @Nullable Object> {
  /**
   * Calls exactly one method.
   *
   * @param tasks notes the call, and returns a stand-in for its result
   * @return that stand-in, as it is
   * @throws Exception never; declared so that the method may declare any
   */
  R call(T tasks) throws Exception;
}
