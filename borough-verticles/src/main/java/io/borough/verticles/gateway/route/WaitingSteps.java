package io.borough.verticles.gateway.route;

import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.verticles.gateway.syntax.RunJson;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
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
record WaitingSteps(Map<String, Progress> before, Map<String, Progress> after) {
  static final WaitingSteps NONE = new WaitingSteps(Map.of(), Map.of());

  /**
   * How far a step is.
   *
   * @param revision of its beginning
   * @param ended null while it is open
   */
  record Progress(long revision, boolean needsOperator, String ended) {
    /** Returns null for a value that is no step. */
    static Progress of(Buffer stored) {
      JsonObject step = RunJson.step(stored);
      return step == null ? null : new Progress(step.getLong("revision"),
          RunJson.isOpen(step) && !"OPEN".equals(step.getString("state")), step.getString("ended"));
    }
  }

  static Future<WaitingSteps> read(Partition partition) {
    return scan(partition, (key, step) -> step.needsOperator()).map(waiting -> new WaitingSteps(waiting, Map.of()));
  }

  Future<WaitingSteps> readAgain(Partition partition) {
    return before.isEmpty() ? Future.succeededFuture(this)
        : scan(partition, (key, step) -> before.containsKey(key)).map(now -> new WaitingSteps(before, now));
  }

  /** Returns whether a step has a new beginning, which only a retry gives it. */
  boolean haveBegunAgain() {
    return after.keySet().stream().anyMatch(key -> after.get(key).revision() != before.get(key).revision());
  }

  /** Returns whether a step still waits, or has waited until the run's end, which is null for an open run. */
  boolean haveWaitedUntil(String end) {
    return after.values().stream().anyMatch(step -> step.needsOperator() || end != null && end.equals(step.ended()));
  }

  private static Future<Map<String, Progress>> scan(Partition partition, BiPredicate<String, Progress> wanted) {
    Map<String, Progress> found = new HashMap<>();
    return Future.future(done -> partition.scan(new ScanOptions().setPrefix(Buffer.buffer(RunJson.STEP_KEYS)))
        .exceptionHandler(done::tryFail).endHandler(end -> done.tryComplete(found)).handler(entry -> {
          Progress step = Progress.of(entry.value());
          if (step != null && wanted.test(entry.key().toString(), step)) {
            found.put(entry.key().toString(), step);
          }
        }));
  }
}
