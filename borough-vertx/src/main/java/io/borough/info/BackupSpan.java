package io.borough.info;

import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * A stretch of time for which the target of backups has a backup and the log without a gap. A cluster can be restored
 * to each of its moments, and a partition to any time in it.
 *
 * @param backup the {@link BackupInfo#id() id} of the backup with which it begins
 * @param fromMs the first time that can be reached, in milliseconds since 1970
 * @param toMs the time of its last moment
 * @param moments how many moments it has
 */
public record BackupSpan(String backup, long fromMs, long toMs, int moments) {
  /** {@return the first time that can be reached} */
  public Instant from() {
    return Instant.ofEpochMilli(fromMs);
  }

  /** {@return the time of the last moment} */
  public Instant to() {
    return Instant.ofEpochMilli(toMs);
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"backup","from","to","moments"}}
   */
  public JsonObject toJson() {
    return JsonObject.of("backup", backup, "from", from().toString(), "to", to().toString(), "moments", moments);
  }
}
