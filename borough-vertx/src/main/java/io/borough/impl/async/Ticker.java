package io.borough.impl.async;

/**
 * The monotonic time by which a node measures deadlines, stalls and pauses. A node is given one ticker when it is
 * created, and all its parts read that one, so that a deadline can pass from one part to another. The time of the log
 * follows the {@link NodeClock} instead. The timers of Vert.x follow neither.
 *
 * <p>Thread: any.
 */
@FunctionalInterface
public interface Ticker {
  /** The monotonic time of this machine. */
  Ticker SYSTEM = System::nanoTime;

  /** Returns the nanoseconds since any origin. The value may overflow, so compare two values by their difference. */
  long nanos();

  /** Returns the threads and the randomness that go with this time. */
  default Environment environment() {
    return Environment.SYSTEM;
  }
}
