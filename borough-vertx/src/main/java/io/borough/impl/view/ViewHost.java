package io.borough.impl.view;

import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.options.BoroughOptions;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * What views need from their node.
 *
 * @param partitions as {@code Borough.partition}
 * @param changes as {@code Borough.changes}, with all shared data and schedules
 * @param options the node's, for its limits and its deadline
 */
public record ViewHost(Function<String, Partition> partitions, BiFunction<String, ChangeOptions, ChangeStream> changes,
    BoroughOptions options, Ticker ticker, NodeClock clock) {
  private static final int MAX_STEP_BYTES = 1 << 20;

  /** Returns the size of a write that leaves room for the former and the new rows of one more entry, and the head. */
  long stepBytes() {
    return Math.min(MAX_STEP_BYTES, options.getMaxBatchBytes() / 4);
  }

  /** Returns the room in a head for the progress of a build. */
  long progressBytes() {
    return Math.min(options.getMaxValueBytes() / 2, options.getMaxBatchBytes() / 8);
  }

  ChangeStream feed(ViewScope scope, ChangeOptions from) {
    return changes.apply(scope.prefix(), from);
  }

  Deadline requestDeadline() {
    return Deadline.after(ticker, options.getRequestTimeoutMs());
  }

  long msSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - nanos);
  }
}
