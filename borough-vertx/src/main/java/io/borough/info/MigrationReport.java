package io.borough.info;

import io.borough.error.ErrorCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What {@link io.borough.Admin#migrate} has found so far.
 *
 * @param versions how many partitions had each version after their visit, the lowest version first
 * @param failed how many visits have failed. These partitions are not among the {@code versions}
 * @param failures the first {@value #MAX_FAILURES} of them
 * @param progress the part of the ring that was visited: 0 to 1, and 1 only at the end
 */
public record MigrationReport(Map<Integer, Long> versions, long failed, List<Failure> failures, double progress) {

  /** The most failures that a report names. */
  public static final int MAX_FAILURES = 100;

  /** The report of a sweep that has not begun. */
  public static final MigrationReport NONE = new MigrationReport(Map.of(), 0, List.of(), 0);

  /**
   * Why the visit of a partition has failed.
   *
   * @param partition its name
   * @param code the kind of the cause
   * @param message names the cause
   */
  public record Failure(String partition, ErrorCode code, String message) {}

  /**
   * Copies the versions and the first failures.
   *
   * @param versions see {@link #versions()}
   * @param failed see {@link #failed()}
   * @param failures see {@link #failures()}
   * @param progress see {@link #progress()}
   */
  public MigrationReport {
    versions = Collections.unmodifiableMap(new TreeMap<>(versions));
    failures = failures.stream().limit(MAX_FAILURES).toList();
  }

  /** {@return how many partitions have a version or have failed} */
  public long visited() {
    return failed + versions.values().stream().mapToLong(Long::longValue).sum();
  }

  /**
   * Tells whether the migrations that lead to a version are done.
   *
   * @param version usually the deployed one
   * @return whether the sweep has ended without a failure, and has left no partition below the version
   */
  public boolean hasReached(int version) {
    return progress == 1 && failed == 0 && versions.keySet().stream().allMatch(found -> found >= version);
  }

  /**
   * Adds the report of the sweep's next step.
   *
   * @param next of the partitions behind those of this report
   * @return the sums, with the progress of the next step
   */
  public MigrationReport plus(MigrationReport next) {
    Map<Integer, Long> sums = new TreeMap<>(versions);
    next.versions.forEach((version, count) -> sums.merge(version, count, Long::sum));
    return new MigrationReport(sums, failed + next.failed,
        Stream.concat(failures.stream(), next.failures.stream()).toList(), next.progress);
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"versions":[{"version","partitions"}],"failed","failures":[{"partition","code","message"}],
   *     "progress"}}
   */
  public JsonObject toJson() {
    JsonArray counts = new JsonArray();
    versions.forEach((version, count) -> counts.add(JsonObject.of("version", version, "partitions", count)));
    JsonArray named = new JsonArray();
    failures.forEach(each -> named.add(
        JsonObject.of("partition", each.partition(), "code", each.code().name(), "message", each.message())));
    return JsonObject.of("versions", counts, "failed", failed, "failures", named, "progress", progress);
  }
}
