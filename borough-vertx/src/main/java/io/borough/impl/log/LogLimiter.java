package io.borough.impl.log;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the rate of the log lines of one kind, so that nobody who causes them fills the disk, and counts the lines
 * that are omitted. The first period begins with the first line. A method without a time reads the real time, in
 * which the disk fills.
 *
 * <p>Thread: any.
 */
public final class LogLimiter {
  /** The result of {@link #tryAcquire} for a line that must be omitted. */
  public static final long NO_LINE = -1;

  private final int burst;
  private final int linesPerPeriod;
  private final long periodNanos;
  private final Set<String> distinct = new HashSet<>(); // of this period; guarded by this, as the fields below
  private long beginNanos; // of this period
  private long available;
  private long omitted; // since the last line that was written

  /** Creates a limit of so many lines in each period. */
  public LogLimiter(int linesPerPeriod, Duration period) {
    this(linesPerPeriod, period, linesPerPeriod);
  }

  /**
   * Creates a limit under which unused lines add up.
   *
   * @param burst the most lines that are written at once
   */
  public LogLimiter(int linesPerPeriod, Duration period, int burst) {
    this.burst = burst;
    this.linesPerPeriod = linesPerPeriod;
    this.periodNanos = period.toNanos();
    this.available = burst;
  }

  /** Returns a limit that never begins anew, so that {@link #allowsDistinct} allows each line once. */
  public static LogLimiter inTotal(int lines) {
    return new LogLimiter(lines, Duration.ofNanos(Long.MAX_VALUE));
  }

  /**
   * Writes a line unless it must be omitted, and returns whether it was written.
   *
   * @param line gets the end of its text, which counts the lines that were omitted before it, or is empty
   */
  public boolean write(long nowNanos, Consumer<String> line) {
    long before = tryAcquire(nowNanos);
    if (before != NO_LINE) {
      line.accept(before == 0 ? "" : " (" + before + " such lines were omitted)");
    }
    return before != NO_LINE;
  }

  /** Does as {@link #write(long, Consumer)}, now. */
  public boolean write(Consumer<String> line) {
    return write(System.nanoTime(), line);
  }

  /** Returns how many lines were omitted before this one, or {@link #NO_LINE} when this one must be omitted. */
  public synchronized long tryAcquire(long nowNanos) {
    refill(nowNanos);
    if (available == 0) {
      omitted++;
      return NO_LINE;
    }
    available--;
    long before = omitted;
    omitted = 0;
    return before;
  }

  /** Does as {@link #tryAcquire(long)}, now. */
  public long tryAcquire() {
    return tryAcquire(System.nanoTime());
  }

  /** Returns whether a line may be written now, for a caller that does not report omitted lines. */
  public boolean allows() {
    return tryAcquire() != NO_LINE;
  }

  /** Returns whether a line may be written. A repetition within a period is omitted, and does not use the limit. */
  public synchronized boolean allowsDistinct(String line, long nowNanos) {
    refill(nowNanos);
    return !distinct.contains(line) && tryAcquire(nowNanos) != NO_LINE && distinct.add(line);
  }

  /** Does as {@link #allowsDistinct(String, long)}, now. */
  public boolean allowsDistinct(String line) {
    return allowsDistinct(line, System.nanoTime());
  }

  private void refill(long nowNanos) {
    long periods = (nowNanos - beginNanos) / periodNanos;
    if (periods > 0) {
      available = Math.min(burst, available + Math.min(periods, burst) * linesPerPeriod);
      beginNanos += periods * periodNanos;
      distinct.clear();
    }
    if (available == burst) {
      beginNanos = nowNanos;
    }
  }
}
