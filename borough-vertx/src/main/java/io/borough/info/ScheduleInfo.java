package io.borough.info;

import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A schedule of the cluster or of an actor, from {@link io.borough.Admin#schedules}.
 *
 * @param partition the actor's partition, or {@code .schedule/NAME} for a schedule of the cluster
 * @param name the id of the actor's timer, or the name of the cluster's schedule
 * @param expression its five fields
 * @param zone the id of its time zone
 * @param next the time for which it runs next. It lies in the past while that run is late or fails to begin
 * @param failure why the next run has failed to begin. Otherwise, for a schedule of the cluster, why the last run or
 *     its latest attempt has failed. Null without a failure
 * @param runs null for the schedule of an actor
 */
public record ScheduleInfo(String partition, String name, String expression, String zone, Instant next,
    @Nullable String failure, @Nullable Runs runs) {

  /**
   * What a schedule of the cluster has done.
   *
   * @param last the time for which the last run was started, or null before the first
   * @param open whether that run has not ended
   * @param skipped how many times it has not run because the former run was open
   */
  public record Runs(@Nullable Instant last, boolean open, long skipped) {}

  /** {@return the {@code after} with which a list continues behind this schedule} */
  public String cursor() {
    return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8)) + ":" + partition;
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"partition","name","expression","zone","next","failing","failure","cursor"}}, and for a schedule of
   *     the cluster also {@code "runs":{"last","open","skipped"}}
   */
  public JsonObject toJson() {
    JsonObject json = JsonObject.of("partition", partition, "name", name, "expression", expression, "zone", zone,
        "next", next.toString(), "failing", failure != null, "failure", failure, "cursor", cursor());
    return runs == null ? json : json.put("runs",
        JsonObject.of("last", Objects.toString(runs.last(), null), "open", runs.open(), "skipped", runs.skipped()));
  }
}
