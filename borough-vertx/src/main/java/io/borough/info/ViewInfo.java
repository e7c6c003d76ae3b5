package io.borough.info;

import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The state of a view.
 *
 * @param name the view's name
 * @param version the highest version that a node has declared
 * @param servedVersion the version whose rows are listed; 0 during the first build
 * @param partitions the pattern of the partitions that {@code version} follows
 * @param state what the view does
 * @param lag the age of the oldest change that the view lacks; zero when it lacks none. While the view is built, and
 *     when the change has left the history, it is the time since the rows were last brought up to date
 * @param node the node that keeps the view, or was the last to keep it
 * @param failure why the view is stuck; null in any other state
 * @param skipped how many entries have no rows now because the function {@link
 *     io.borough.ViewFunction#skippingUnreadable could not read them}. Each build counts from 0
 * @param lastSkipped the entry that was skipped last, which may have been corrected since; null when {@code skipped}
 *     is 0
 */
public record ViewInfo(String name, int version, int servedVersion, String partitions, State state, Duration lag,
    String node, @Nullable Failure failure, long skipped, @Nullable Failure lastSkipped) {
  /**
   * Creates the state of a view that skips no entry.
   *
   * @param name the view's name
   * @param version the highest declared version
   * @param servedVersion the version whose rows are listed
   * @param partitions the pattern that the view follows
   * @param state what the view does
   * @param lag the age of the oldest change that the view lacks
   * @param node the node that keeps the view
   * @param failure why the view is stuck, or null
   */
  public ViewInfo(String name, int version, int servedVersion, String partitions, State state, Duration lag,
      String node, @Nullable Failure failure) {
    this(name, version, servedVersion, partitions, state, lag, node, failure, 0, null);
  }

  /** What a view does. */
  public enum State {
    /** The rows are built from a snapshot. Former rows, if there are any, are served unchanged meanwhile. */
    BUILDING,
    /** The view lags by less than two seconds. */
    CURRENT,
    /** The view lags by two seconds or more: its function is slow, or no running node has declared its version. */
    BEHIND,
    /** The rows of an entry cannot be made or stored. The view tries again, and serves its rows unchanged. */
    STUCK
  }

  /**
   * The entry at which a view is stuck, or which it has skipped.
   *
   * @param partition the entry's partition
   * @param key the entry's key; empty when the change is a clear or a drop
   * @param message what has failed, cut to 1,000 characters
   * @param attempts how often it has failed in a row on one node
   */
  public record Failure(String partition, Buffer key, String message, int attempts) {}
}
