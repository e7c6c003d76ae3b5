package io.borough.impl.recording;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Reports functions that record a call, and may use its placeholder for a result. A warning names methods, and never
 * has the application's data.
 *
 * <p>Thread: any.
 */
public final class RecordingWarnings {
  private static final EscapingLog LOG = new EscapingLog(RecordingWarnings.class);
  private static final LogLimiter LINES = LogLimiter.inTotal(1_000);
  private static final List<Consumer<String>> WATCHERS = new CopyOnWriteArrayList<>();

  private RecordingWarnings() {}

  /**
   * Passes the warnings on, as to a test in the strict mode.
   *
   * @param watcher gets each warning whenever it occurs, on the thread that runs the function
   * @return what removes the watcher
   */
  public static Runnable watch(Consumer<String> watcher) {
    WATCHERS.add(watcher);
    return () -> WATCHERS.remove(watcher);
  }

  /** Passes a warning to the watchers, and to the log unless the log has had it. */
  static void warn(String warning) {
    WATCHERS.forEach(watcher -> watcher.accept(warning));
    if (LINES.allowsDistinct(warning)) {
      LOG.warn(warning);
    }
  }
}
