package io.borough.options;

/**
 * How {@link io.borough.Admin#migrate} visits the partitions of a pattern.
 *
 * <p>Not thread-safe; a sweep keeps a copy. A setter refuses a value out of its range with {@code INVALID_OPTION}.
 */
public final class SweepOptions {

  /** 500 partitions a second: a small part of the turns that one node can run. */
  public static final int DEFAULT_RATE = 500;

  /** The highest rate. */
  public static final int MAX_RATE = 100_000;

  /** A minute, which outlasts an election and the restart of a node. */
  public static final long DEFAULT_TIMEOUT_MS = 60_000;

  private int rate = DEFAULT_RATE;
  private long timeoutMs = DEFAULT_TIMEOUT_MS;
  private boolean countOnly;

  /** Makes the default options. */
  public SweepOptions() {}

  /**
   * Makes a copy.
   *
   * @param other the options to copy
   */
  public SweepOptions(SweepOptions other) {
    rate = other.rate;
    timeoutMs = other.timeoutMs;
    countOnly = other.countOnly;
  }

  /** {@return the most partitions that are visited in a second} */
  public int getRate() {
    return rate;
  }

  /**
   * Sets the most partitions that are visited in a second.
   *
   * @param perSecond 1 to 100,000
   * @return this
   */
  public SweepOptions setRate(int perSecond) {
    rate = (int) ActorOptions.within("rate", perSecond, MAX_RATE);
    return this;
  }

  /** {@return the deadline of each step in milliseconds} */
  public long getTimeoutMs() {
    return timeoutMs;
  }

  /**
   * Sets the deadline of each step, which begins the visits of about one second. A partition that has not answered by
   * then counts as failed.
   *
   * @param ms 1 to an hour
   * @return this
   */
  public SweepOptions setTimeoutMs(long ms) {
    timeoutMs = ActorOptions.within("timeoutMs", ms, RequestOptions.MAX_TIMEOUT_MS);
    return this;
  }

  /** {@return whether the sweep only reads the versions} */
  public boolean isCountOnly() {
    return countOnly;
  }

  /**
   * Sets whether the sweep only reads the versions. Then it runs no actor and changes nothing.
   *
   * @param only false by default
   * @return this
   */
  public SweepOptions setCountOnly(boolean only) {
    countOnly = only;
    return this;
  }
}
