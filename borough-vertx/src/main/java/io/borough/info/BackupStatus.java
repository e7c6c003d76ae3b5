package io.borough.info;

import io.borough.error.ErrorCode;
import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * How far a cluster's backups are.
 *
 * @param wanted the latest request is answered by a backup of at least this number; 0 before the first request
 * @param running the number of the backup that is being made, or is about to begin; 0 when there is none
 * @param doneBytes how much of the running backup the target has
 * @param totalBytes the size of the running backup; 0 until it is known
 * @param complete the number of the last complete backup; 0 when there is none
 * @param completeTime when that backup began; null when there is none
 * @param failure of the last backup that has ended; null when that one is complete
 */
public record BackupStatus(long wanted, long running, long doneBytes, long totalBytes, long complete,
    Instant completeTime, Failure failure) {
  /**
   * Why a backup was not completed.
   *
   * @param number the backup's
   * @param time when it failed
   * @param code the kind of the cause
   * @param message names the cause
   */
  public record Failure(long number, Instant time, ErrorCode code, String message) {}

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"wanted","running":{"number","doneBytes","totalBytes"},"complete":{"number","time"},
   *     "failure":{"number","time","code","message"}}}; each of the three objects may be null
   */
  public JsonObject toJson() {
    return new JsonObject().put("wanted", wanted)
        .put("running", running == 0 ? null
            : JsonObject.of("number", running, "doneBytes", doneBytes, "totalBytes", totalBytes))
        .put("complete", complete == 0 ? null : JsonObject.of("number", complete, "time", completeTime.toString()))
        .put("failure", failure == null ? null : JsonObject.of("number", failure.number(),
            "time", failure.time().toString(), "code", failure.code().name(), "message", failure.message()));
  }
}
