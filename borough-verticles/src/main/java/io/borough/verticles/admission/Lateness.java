package io.borough.verticles.admission;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import java.util.concurrent.TimeUnit;

/**
 * Decides which requests are refused because their answers would be late. All times are in nanoseconds, and an
 * estimate that is not known is 0.
 *
 * <p>The time of a call is a mean over all methods, and a cheap request may come among long polls. So that mean never
 * counts for more than half of a request's time, and a request that need not wait is never refused.
 */
public final class Lateness {
  private static final String CURE = ": send fewer requests at a time, or give them a longer timeout";

  private Lateness() {}

  /** Returns whether a request shows an overload, because its deadline would pass before its call begins. */
  static boolean wouldExpire(long wait, long remaining) {
    return wait > remaining;
  }

  /** Returns whether a request shows an overload, because it has waited for nineteen twentieths of its time. */
  static boolean isExpiring(long waited, long remaining) {
    return remaining < waited / 19;
  }

  /** Returns whether a timeout exceeds another by over a twentieth. Equal ones differ by their requests' ways here. */
  static boolean isLonger(long timeout, long other) {
    return timeout - other > other / 20;
  }

  /**
   * Returns whether a request is refused when it arrives. A fifth of its time is left for the error of the estimates.
   *
   * @param wait until its call would begin
   * @param call from the beginning of a call to its answer
   */
  public static boolean refusesArrival(long wait, long call, long remaining) {
    return wait > 0 && wait + Math.min(call, remaining / 2) > remaining - remaining / 5;
  }

  /**
   * Returns whether a request that has waited is refused instead of begun.
   *
   * @param needed the time that its call is expected to take
   */
  public static boolean refusesBegin(long needed, long waited, long remaining) {
    return remaining < Math.min(needed, waited);
  }

  /** Returns the failure of a request for which {@link #refusesArrival} holds. */
  public static BoroughException wouldWait(long wait, long remaining) {
    return ErrorCode.OVERLOADED.failure("the request would wait about " + TimeUnit.NANOSECONDS.toMillis(wait)
        + " ms behind others, which leaves too little of its " + TimeUnit.NANOSECONDS.toMillis(remaining)
        + " ms for the call" + CURE);
  }

  /** Returns the failure of a request for which {@link #refusesBegin} holds. */
  public static BoroughException hasWaited(long waited, long remaining) {
    return ErrorCode.OVERLOADED.failure("the request has waited " + TimeUnit.NANOSECONDS.toMillis(waited)
        + " ms behind others, and would not be answered in the " + TimeUnit.NANOSECONDS.toMillis(remaining)
        + " ms that it has left" + CURE);
  }
}
