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
 * @param cleanupFailure why old backups, or the files of failed ones, were not deleted; null when they were
 */
public record BackupStatus(long wanted, long running, long doneBytes, long totalBytes, long complete,
    Instant completeTime, Failure failure, String cleanupFailure) {
  /**
   * Makes a status whose cleanup has not failed.
   *
   * @param wanted see {@link #wanted()}
   * @param running see {@link #running()}
   * @param doneBytes see {@link #doneBytes()}
   * @param totalBytes see {@link #totalBytes()}
   * @param complete see {@link #complete()}
   * @param completeTime see {@link #completeTime()}
   * @param failure see {@link #failure()}
   */
  public BackupStatus(long wanted, long running, long doneBytes, long totalBytes, long complete, Instant completeTime,
      Failure failure) {
    this(wanted, running, doneBytes, totalBytes, complete, completeTime, failure, null);
  }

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
   *     "failure":{"number","time","code","message"}}}; each of the three objects may be null. The text
   *     {@code "cleanupFailure"} follows if there is one
   */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("wanted", wanted)
        .put("running", running == 0 ? null
            : JsonObject.of("number", running, "doneBytes", doneBytes, "totalBytes", totalBytes))
        .put("complete", complete == 0 ? null : JsonObject.of("number", complete, "time", completeTime.toString()))
        .put("failure", failure == null ? null : JsonObject.of("number", failure.number(),
            "time", failure.time().toString(), "code", failure.code().name(), "message", failure.message()));
    return cleanupFailure == null ? json : json.put("cleanupFailure", cleanupFailure);
  }
}
