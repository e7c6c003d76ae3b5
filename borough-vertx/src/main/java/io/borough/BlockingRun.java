package io.borough;

/**
 * Blocking code without a result. For {@link Turn#runBlockingTask} it is a {@link BlockingCall} of a {@code void}
 * method, as in {@code mail -> mail.send(address)}. For {@link Borough#scheduleBlocking} it is the work itself.
 *
 * @param <T> the interface of tasks, or {@link Task}
 */
@FunctionalInterface
public interface BlockingRun<T> {
  /**
   * Runs the code.
   *
   * @param argument notes the call of a task's method, or describes the attempt of a schedule
   * @throws Exception any, so that the code need not handle checked ones
   */
  void run(T argument) throws Exception;
}
