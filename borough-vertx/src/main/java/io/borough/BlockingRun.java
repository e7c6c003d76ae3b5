package io.borough;

/**
 * A {@link BlockingCall} of a {@code void} method, as in {@code mail -> mail.send(address)}.
 *
 * @param <T> the interface of tasks
 * @see Turn#runBlockingTask
 */
@FunctionalInterface
public interface BlockingRun<T> {
  /**
   * Calls exactly one method.
   *
   * @param tasks notes the call
   * @throws Exception never; declared so that the method may declare any
   */
  void run(T tasks) throws Exception;
}
