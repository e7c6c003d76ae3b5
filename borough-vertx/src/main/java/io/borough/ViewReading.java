package io.borough;

import io.borough.info.ViewInfo;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What was read from a {@link View}, and how old it is. {@link View#dated} returns it.
 *
 * @param value the total or the page
 * @param state the view's, just before the read
 * @param lag as {@link ViewInfo#lag()}, measured at most a second earlier. If it cannot be measured in time, as
 *     while a shard is unavailable, it is the time since the rows were last written, or an earlier lag if that is more
 * @param <T> the value's type
 */
public record ViewReading<T extends @Nullable Object>(T value, ViewInfo.State state, Duration lag) {
  /** {@return whether the value may lack writes that are older than two seconds, or the view is stuck or rebuilt} */
  public boolean isStale() {
    return state != ViewInfo.State.CURRENT;
  }
}
