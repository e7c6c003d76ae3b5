package io.borough.info;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a partition's erasure, from {@link io.borough.Admin#erase} or {@link io.borough.Admin#erasures}.
 *
 * @param partition the name; null for a complete erasure that was not asked for by its name, which its record lacks
 * @param nameHash the SHA-256 of the name in UTF-8, as 64 hexadecimal digits
 * @param revision of the erasing write; what the partition had before it is erased
 * @param timeMs of that write, in milliseconds since 1970
 * @param completedMs when the erasure became complete; 0 while it is not
 * @param remaining what is still left where, as sentences for people; empty once the erasure is complete
 * @param backups the ids of the backups that may hold erased bytes, themselves or in the log after them. Null when that
 *     is not known: until the erasure is complete, and while the target cannot be read
 */
public record ErasureInfo(@Nullable String partition, String nameHash, long revision, long timeMs, long completedMs,
    List<String> remaining, @Nullable List<String> backups) {
  /**
   * Returns whether the erased data has left all replicas, stored replies, feeds and views.
   *
   * @return whether the erasure is complete
   */
  public boolean isComplete() {
    return completedMs != 0;
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"partition","nameHash","revision","time","completed","remaining","backups"}}
   */
  public JsonObject toJson() {
    return JsonObject.of("partition", partition, "nameHash", nameHash, "revision", revision,
        "time", Instant.ofEpochMilli(timeMs).toString(),
        "completed", isComplete() ? Instant.ofEpochMilli(completedMs).toString() : null,
        "remaining", new JsonArray(remaining), "backups", backups == null ? null : new JsonArray(backups));
  }
}
