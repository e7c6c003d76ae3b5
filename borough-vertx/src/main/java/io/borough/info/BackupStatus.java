package io.borough.info;

import io.borough.error.ErrorCode;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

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
 * @param log null when the log is not backed up
 */
public record BackupStatus(long wanted, long running, long doneBytes, long totalBytes, long complete,
    @Nullable Instant completeTime, @Nullable Failure failure, @Nullable String cleanupFailure, @Nullable Log log) {
  /**
   * Makes a status whose cleanup has not failed, and whose log is not backed up.
   *
   * @param wanted see {@link #wanted()}
   * @param running see {@link #running()}
   * @param doneBytes see {@link #doneBytes()}
   * @param totalBytes see {@link #totalBytes()}
   * @param complete see {@link #complete()}
   * @param completeTime see {@link #completeTime()}
   * @param failure see {@link #failure()}
   */
  public BackupStatus(long wanted, long running, long doneBytes, long totalBytes, long complete,
      @Nullable Instant completeTime, @Nullable Failure failure) {
    this(wanted, running, doneBytes, totalBytes, complete, completeTime, failure, null, null);
  }

  /**
   * Why a backup was not completed.
   *
   * @param number the backup's
   * @param time when it failed
   * @param code the kind of the cause
   * @param message names the cause
   */
  public record Failure(long number, Instant time, ErrorCode code, String message) {
    private JsonObject toJson() {
      return JsonObject.of("number", number, "time", time.toString(), "code", code.name(), "message", message);
    }
  }

  /**
   * How far the backup of the log is.
   *
   * @param time up to which the target has the log; null while the log waits for a full backup
   * @param failure of the last upload of the log; null when that one is complete
   */
  public record Log(@Nullable Instant time, @Nullable Failure failure) {}

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"wanted","running":{"number","doneBytes","totalBytes"},"complete":{"number","time"},
   *     "failure":{"number","time","code","message"}}}; each of the three objects may be null. The text
   *     {@code "cleanupFailure"} and {@code "log":{"time","failure"}} follow if they are not null
   */
  public JsonObject toJson() {
    JsonObject json = new JsonObject().put("wanted", wanted)
        .put("running", running == 0 ? null
            : JsonObject.of("number", running, "doneBytes", doneBytes, "totalBytes", totalBytes))
        .put("complete", complete == 0 ? null : JsonObject.of("number", complete, "time", completeTime.toString()))
        .put("failure", failure == null ? null : failure.toJson());
    if (log != null) {
      json.put("log", JsonObject.of("time", log.time() == null ? null : log.time().toString(),
          "failure", log.failure() == null ? null : log.failure().toJson()));
    }
    return cleanupFailure == null ? json : json.put("cleanupFailure", cleanupFailure);
  }
}
