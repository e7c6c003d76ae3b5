package io.borough.examples.peers.runner;

import java.util.ArrayList;
import java.util.List;

/**
 * Decides when a system has worked for long enough. It is warm when its compilers have been quiet for a window of half
 * a minute, and its rate in that window is that of the window before. Neither is enough alone: the rate is flat for
 * minutes while the compilers work through their queues, and it may rise while they rest. It reads no clock.
 */
final class WarmUp {
  static final int WINDOW_SECONDS = 30;
  static final double QUIET_SHARE = 0.03;
  static final double FLAT_CHANGE = 0.05;

  private static final double ROUNDING_SECONDS = 0.001; // slices need not add up exactly

  private final Limit limit;
  private final List<Lap> laps = new ArrayList<>();

  /**
   * How long a warm-up takes.
   *
   * @param fixed whether it takes exactly so long, and not at most
   */
  record Limit(double seconds, boolean fixed) {}

  /**
   * One pass through all works of a system.
   *
   * @param seconds how long it was under load
   * @param rates the operations a second of each work
   * @param cpuSeconds of its servers and its driver
   * @param compilerSeconds the compilers' part of these
   */
  record Lap(double seconds, List<Double> rates, double cpuSeconds, double compilerSeconds) {
    /** The geometric mean, in which a slow work counts as much as a fast one. */
    double rate() {
      return Math.exp(rates.stream().mapToDouble(Math::log).average().orElseThrow());
    }
  }

  WarmUp(Limit limit) {
    this.limit = limit;
  }

  void add(Lap lap) {
    laps.add(lap);
  }

  double seconds() {
    return seconds(laps);
  }

  double secondsLeft() {
    return limit.seconds() - seconds();
  }

  boolean isOver() {
    return secondsLeft() < ROUNDING_SECONDS || !limit.fixed() && isWarm();
  }

  boolean isWarm() {
    return compilersShare() <= QUIET_SHARE && Math.abs(rateChange()) <= FLAT_CHANGE;
  }

  /** Says why it is over. */
  String outcome() {
    if (isWarm()) {
      return "warm";
    }
    return limit.fixed() ? "NOT KNOWN TO BE WARM: the time was fixed" : "NOT WARM: the bound was hit";
  }

  /** Returns the compilers' part of the processor time in the last window; not a number before the first lap. */
  double compilersShare() {
    List<Lap> last = windowBefore(laps.size());
    return last.stream().mapToDouble(Lap::compilerSeconds).sum() / last.stream().mapToDouble(Lap::cpuSeconds).sum();
  }

  /** Returns by which part the rate has risen from the window before; not a number without two windows of successes. */
  double rateChange() {
    List<Lap> last = windowBefore(laps.size());
    List<Lap> before = windowBefore(laps.size() - last.size());
    return isWindow(before) ? rate(last) / rate(before) - 1 : Double.NaN;
  }

  /** Returns the fewest laps before an index that make a window, or all of them. */
  private List<Lap> windowBefore(int end) {
    int first = end;
    while (first > 0 && !isWindow(laps.subList(first, end))) {
      first--;
    }
    return laps.subList(first, end);
  }

  private static boolean isWindow(List<Lap> some) {
    return seconds(some) > WINDOW_SECONDS - ROUNDING_SECONDS;
  }

  private static double seconds(List<Lap> some) {
    return some.stream().mapToDouble(Lap::seconds).sum();
  }

  private static double rate(List<Lap> some) {
    return some.stream().mapToDouble(lap -> lap.rate() * lap.seconds()).sum() / seconds(some);
  }
}
