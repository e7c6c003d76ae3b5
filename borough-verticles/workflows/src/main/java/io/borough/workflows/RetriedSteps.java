package io.borough.workflows;

import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * The steps of a blocked run that wait for an operator, before and after a retry. They show the retry's effect, even if
 * another order has replaced its stored refusal.
 *
 * @param before by their keys
 * @param after the same steps, as far as they are still stored
 */
record RetriedSteps(Map<String, Progress> before, Map<String, Progress> after) {
  static final RetriedSteps NONE = new RetriedSteps(Map.of(), Map.of());

  /**
   * How far a step is.
   *
   * @param revision of its beginning
   * @param ended null while it is open
   */
  record Progress(long revision, boolean needsOperator, Instant ended) {
    /** Returns null for a value that is no step, for which the run's actor is to refuse the order. */
    static Progress of(Buffer stored) {
      try {
        StepRow step = StepRow.read(0, stored);
        return new Progress(step.revision, step.needsOperator(), step.ended);
      } catch (RuntimeException e) {
        return null;
      }
    }
  }

  static Future<RetriedSteps> read(Partition partition) {
    return scan(partition, (key, step) -> step.needsOperator()).map(waiting -> new RetriedSteps(waiting, Map.of()));
  }

  Future<RetriedSteps> readAgain(Partition partition) {
    return before.isEmpty() ? Future.succeededFuture(this)
        : scan(partition, (key, step) -> before.containsKey(key)).map(now -> new RetriedSteps(before, now));
  }

  /** Returns whether a step has a new beginning, which only a retry gives it. */
  boolean haveBegunAgain() {
    return after.keySet().stream().anyMatch(key -> after.get(key).revision() != before.get(key).revision());
  }

  /** Returns whether a step still waits, or has waited until the run's end, which is null for an open run. */
  boolean haveWaitedUntil(Instant end) {
    return after.values().stream().anyMatch(step -> step.needsOperator() || end != null && end.equals(step.ended()));
  }

  private static Future<Map<String, Progress>> scan(Partition partition, BiPredicate<String, Progress> wanted) {
    Map<String, Progress> found = new HashMap<>();
    return Future.future(done -> partition.scan(new ScanOptions().setPrefix(Buffer.buffer(StepRow.KEYS)))
        .exceptionHandler(done::tryFail).endHandler(end -> done.tryComplete(found)).handler(entry -> {
          Progress step = Progress.of(entry.value());
          if (step != null && wanted.test(entry.key().toString(), step)) {
            found.put(entry.key().toString(), step);
          }
        }));
  }
}
