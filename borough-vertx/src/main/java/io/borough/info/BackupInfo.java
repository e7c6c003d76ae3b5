package io.borough.info;

import io.vertx.core.json.JsonObject;
import java.time.Instant;

/**
 * A complete backup.
 *
 * @param id its name in the target: the beginning of its cluster's id, and its number
 * @param clusterName the name of the cluster that has made it
 * @param clusterId that cluster's id
 * @param number higher for each later backup of the cluster; attempts that failed leave gaps
 * @param timeMs when it began, in milliseconds since 1970. It has every write that was acknowledged by then
 * @param shards how many shards it has
 * @param bytes the size of its files, with those that it shares with other backups
 * @param addedBytes the size of its files that the backup before it does not have
 */
public record BackupInfo(String id, String clusterName, String clusterId, long number, long timeMs, int shards,
    long bytes, long addedBytes) {
  /** {@return when the backup began} */
  public Instant time() {
    return Instant.ofEpochMilli(timeMs);
  }

  /**
   * Returns the JSON form that the gateway sends.
   *
   * @return {@code {"id","clusterName","clusterId","number","time","shards","bytes","addedBytes"}}
   */
  public JsonObject toJson() {
    return new JsonObject().put("id", id).put("clusterName", clusterName).put("clusterId", clusterId)
        .put("number", number).put("time", time().toString()).put("shards", shards).put("bytes", bytes)
        .put("addedBytes", addedBytes);
  }
}
