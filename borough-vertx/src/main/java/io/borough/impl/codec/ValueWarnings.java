package io.borough.impl.codec;

import io.borough.impl.log.LogLimiter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Reports values that are not read as they were written, and functions that may use a placeholder for a value. A
 * warning names classes and fields, and never has their content.
 *
 * <p>Thread: any.
 */
public final class ValueWarnings {
  private static final LogLimiter LINES = LogLimiter.inTotal(1_000);
  private static final List<Consumer<String>> WATCHERS = new CopyOnWriteArrayList<>();
  private static volatile Consumer<String> log;

  /** Chooses the values of a type to check: the first ones, a share of the rest, and all for a watcher. */
  public static final class Sample {
    private static final int FIRST_BYTES = 4 << 20;
    private static final int MIN_BYTES = 256;
    private static final int ONE_IN = 31; // a prime, so that values which alternate are all seen

    private long count; // threads may lose a count, which only shifts the sample
    private long seenBytes;

    /** Returns whether to check the next value, which has that size. */
    public boolean takesNext(int bytes) {
      long earlier = seenBytes;
      seenBytes = earlier + Math.max(bytes, MIN_BYTES);
      return earlier < FIRST_BYTES || ++count % ONE_IN == 0 || !WATCHERS.isEmpty();
    }
  }

  private ValueWarnings() {}

  /**
   * Sets the log of this process.
   *
   * @param warn gets each warning once
   */
  public static void logTo(Consumer<String> warn) {
    log = warn;
  }

  /**
   * Has every value checked.
   *
   * @param watcher gets each warning whenever it occurs, on the thread that writes the value
   * @return what removes the watcher
   */
  public static Runnable watch(Consumer<String> watcher) {
    WATCHERS.add(watcher);
    return () -> WATCHERS.remove(watcher);
  }

  /** Returns whether a test in the strict mode is running. */
  public static boolean isWatched() {
    return !WATCHERS.isEmpty();
  }

  /** Warns of a value that is not read as it was written. */
  public static void report(String difference) {
    warn("A value is not read as it was written: " + difference);
  }

  /** Passes a warning to the watchers, and to the log unless the log has had it. */
  public static void warn(String warning) {
    WATCHERS.forEach(watcher -> watcher.accept(warning));
    if (log != null && LINES.allowsDistinct(warning)) {
      log.accept(warning);
    }
  }
}
