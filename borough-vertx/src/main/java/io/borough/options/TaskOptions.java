package io.borough.options;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The limits of the durable tasks of one name, for {@link io.borough.Borough#task}.
 *
 * <p>Not thread-safe; the node keeps a copy. A setter refuses a value out of its range with {@code INVALID_OPTION}.
 */
public final class TaskOptions {
  /** 64 attempts at once, which few services outside mind. */
  public static final int DEFAULT_MAX_RUNNING = 64;
  /** 1,000 attempts, which take about a week: time enough to deploy a fix. */
  public static final int DEFAULT_MAX_ATTEMPTS = 1_000;
  /** Half a minute, as for a turn. */
  public static final long DEFAULT_TIMEOUT_MS = 30_000;
  /** A second, as for a timer. */
  public static final long DEFAULT_FIRST_PAUSE_MS = 1_000;
  /** Ten minutes: the longest pause between two attempts. */
  public static final long MAX_PAUSE_MS = 600_000;

  private static final int MOST_RUNNING = 10_000;
  private static final long DAY_MS = 86_400_000;

  private int maxRunning = DEFAULT_MAX_RUNNING;
  private int clusterRunning;
  private int clusterRate;
  private Duration clusterRatePeriod = Duration.ZERO;
  private int maxAttempts = DEFAULT_MAX_ATTEMPTS;
  private long timeoutMs = DEFAULT_TIMEOUT_MS;
  private long firstPauseMs = DEFAULT_FIRST_PAUSE_MS;
  private String storedName;

  /** Makes the default options. */
  public TaskOptions() {}

  /**
   * Makes a copy.
   *
   * @param other the options to copy
   */
  public TaskOptions(TaskOptions other) {
    maxRunning = other.maxRunning;
    clusterRunning = other.clusterRunning;
    clusterRate = other.clusterRate;
    clusterRatePeriod = other.clusterRatePeriod;
    maxAttempts = other.maxAttempts;
    timeoutMs = other.timeoutMs;
    firstPauseMs = other.firstPauseMs;
    storedName = other.storedName;
  }

  /** {@return how many attempts run on the node at once} */
  public int getMaxRunning() {
    return maxRunning;
  }

  /**
   * Sets how many attempts run on the node at once. Each holds its input or its result in memory; the other tasks wait
   * on the disk.
   *
   * @param count 1 to 10,000
   * @return this
   */
  public TaskOptions setMaxRunning(int count) {
    maxRunning = (int) ActorOptions.within("maxRunning", count, MOST_RUNNING);
    return this;
  }

  /** {@return how many attempts run in the whole cluster at once, or 0 without such a limit} */
  public int getClusterRunning() {
    return clusterRunning;
  }

  /**
   * Sets how many attempts run in the whole cluster at once; by default only {@link #setMaxRunning maxRunning} limits
   * them, which holds too. The nodes take turns, and an attempt counts until it ends, also after an election. The
   * attempts of a node that has been silent for ten seconds no longer count, so this limit is no lock.
   *
   * @param count 1 or more
   * @return this
   */
  public TaskOptions setClusterRunning(int count) {
    clusterRunning = (int) ActorOptions.within("clusterRunning", count, Integer.MAX_VALUE);
    return this;
  }

  /** {@return how many attempts the whole cluster begins in each period, or 0 without such a limit} */
  public int getClusterRate() {
    return clusterRate;
  }

  /** {@return the period of the cluster's rate, or zero without a rate} */
  public Duration getClusterRatePeriod() {
    return clusterRatePeriod;
  }

  /**
   * Sets how many attempts the whole cluster begins in a period, evenly spread; by default there is no such limit.
   * Retries count too. The first attempt begins at once. The cluster saves up at most a second of the rate, or one
   * attempt if that is more, and may exceed the rate by as much.
   *
   * @param attempts 1 or more
   * @param per a millisecond to a day, rounded up to milliseconds
   * @return this
   */
  public TaskOptions setClusterRate(int attempts, Duration per) {
    ActorOptions.within("clusterRate", attempts, Integer.MAX_VALUE);
    if (per == null || per.compareTo(Duration.ofMillis(1)) < 0 || per.compareTo(Duration.ofMillis(DAY_MS)) > 0) {
      throw Failures.received(ErrorCode.INVALID_OPTION.failure(
          "clusterRate: the period " + per + " is not within a millisecond to a day"));
    }
    clusterRate = attempts;
    clusterRatePeriod = Duration.ofMillis(per.plusNanos(999_999).toMillis());
    return this;
  }

  /** {@return after how many failed attempts a task ends} */
  public int getMaxAttempts() {
    return maxAttempts;
  }

  /**
   * Sets after how many failed attempts a task ends, with the reason {@value io.borough.TaskResult#TOO_MANY_FAILURES}.
   * An attempt that ends with its node's leadership is not counted, so even 1 does not mean "at most once".
   *
   * @param count 1 or more
   * @return this
   */
  public TaskOptions setMaxAttempts(int count) {
    maxAttempts = (int) ActorOptions.within("maxAttempts", count, Integer.MAX_VALUE);
    return this;
  }

  /** {@return the most milliseconds of an attempt} */
  public long getTimeoutMs() {
    return timeoutMs;
  }

  /**
   * Sets after how long an attempt counts as failed, and its result is ignored. A function that blocks is interrupted,
   * and keeps its slot until it returns. Any other loses its slot, and is not stopped. Give the calls of either a
   * shorter time limit of their own.
   *
   * @param ms 1 to a day
   * @return this
   */
  public TaskOptions setTimeoutMs(long ms) {
    timeoutMs = ActorOptions.within("timeoutMs", ms, DAY_MS);
    return this;
  }

  /** {@return the milliseconds between the first failure and the next attempt} */
  public long getFirstPauseMs() {
    return firstPauseMs;
  }

  /**
   * Sets the pause after the first failure. Further pauses double up to ten minutes, and each is up to a quarter
   * shorter by chance.
   *
   * @param ms 1 to ten minutes
   * @return this
   */
  public TaskOptions setFirstPauseMs(long ms) {
    firstPauseMs = ActorOptions.within("firstPauseMs", ms, MAX_PAUSE_MS);
    return this;
  }

  /** {@return the name under which the tasks are stored, or null when that is the name of their function} */
  public @Nullable String getStoredName() {
    return storedName;
  }

  /**
   * Sets the name under which the tasks are stored, so that a function can be renamed while its tasks are pending.
   * Turns start them by the function's name, which {@link io.borough.Task} and {@link io.borough.TaskResult} have too.
   * Lists, interceptors and spans have the stored name. For an interface of tasks it replaces the interface's name.
   *
   * @param name 1 to 64 ASCII letters, digits, '_', '.' or '-'; null for the name of the function
   * @return this
   */
  public TaskOptions setStoredName(@Nullable String name) {
    if (name != null && !name.matches("[A-Za-z0-9_.-]{1,64}")) {
      throw Failures.received(ErrorCode.INVALID_OPTION.failure(
          "storedName: \"" + name + "\" is not 1 to 64 ASCII letters, digits, '_', '.' or '-'"));
    }
    storedName = name;
    return this;
  }
}
