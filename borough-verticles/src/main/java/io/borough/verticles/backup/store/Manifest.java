package io.borough.verticles.backup.store;

import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.info.BackupInfo;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * What a backup consists of. It is written last: without it there is no backup.
 *
 * <p>Format 1 is {@link SealedJson}, and every later release reads it.
 *
 * @param timeMs when the backup began
 * @param ringEpoch of the ring when it began; a shard may have logged its arc by a slightly later ring
 * @param addedBytes the size of the files that the backup before it does not have
 * @param shards without the system shard
 * @param formerKeys whether the cluster {@link io.borough.impl.topology.FormerKeys#areKept kept the former keys}
 */
public record Manifest(String clusterName, String clusterId, long number, long timeMs, int featureLevel, long ringEpoch,
    int redundancy, long addedBytes, List<Shard> shards, boolean formerKeys) {
  /** The most bytes that a reader takes: a manifest of some 200,000 files. */
  static final int MAX_BYTES = 64 << 20;

  private static final int FORMAT = 1;
  private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

  /**
   * The checkpoint of a shard.
   *
   * @param arcStart see {@link io.borough.impl.topology.RingShard}
   * @param node whose replica it is
   * @param applied what the store has applied at least
   */
  public record Shard(ShardId shard, long arcStart, NodeId node, Checkpointed applied, List<BackupFile> files) {}

  /** Makes the manifest of a cluster that keeps no former keys. */
  public Manifest(String clusterName, String clusterId, long number, long timeMs, int featureLevel, long ringEpoch,
      int redundancy, long addedBytes, List<Shard> shards) {
    this(clusterName, clusterId, number, timeMs, featureLevel, ringEpoch, redundancy, addedBytes, shards, false);
  }

  public BackupId id() {
    return BackupId.of(clusterId, number);
  }

  /** Returns the files of all shards. */
  public List<BackupFile> files() {
    return shards.stream().flatMap(shard -> shard.files().stream()).toList();
  }

  /** Returns the arc that the ring gave to one of the shards. */
  public Arc arcOf(Shard shard) {
    long next = shards.stream().map(Shard::arcStart).filter(start -> Long.compareUnsigned(start, shard.arcStart()) > 0)
        .min(Long::compareUnsigned).orElse(0L);
    return new Arc(shard.arcStart(), next - 1, ringEpoch, List.of(), List.of());
  }

  public BackupInfo info() {
    return new BackupInfo(id().toString(), clusterName, clusterId, number, timeMs, shards.size(),
        files().stream().mapToLong(BackupFile::bytes).sum(), addedBytes);
  }

  byte[] toBytes() {
    JsonObject json = new JsonObject().put("format", FORMAT).put("clusterName", clusterName).put("clusterId", clusterId)
        .put("number", number).put("time", Instant.ofEpochMilli(timeMs).toString()).put("featureLevel", featureLevel)
        .put("ringEpoch", ringEpoch).put("redundancy", redundancy).put("addedBytes", addedBytes)
        .put("shards", new JsonArray(shards.stream().map(Manifest::jsonOf).toList()));
    return SealedJson.write(formerKeys ? json.put("formerKeys", true) : json);
  }

  private static JsonObject jsonOf(Shard shard) {
    return new JsonObject().put("shard", shard.shard().number())
        .put("arcStart", HexFormat.of().toHexDigits(shard.arcStart())).put("node", shard.node().text())
        .put("term", shard.applied().term()).put("index", shard.applied().index())
        .put("revision", shard.applied().revision())
        .put("files", new JsonArray(shard.files().stream().map(file -> JsonObject.of("name", file.name(),
            "object", file.object(), "bytes", file.bytes(), "sha256", file.sha256())).toList()));
  }

  /** Reads a manifest, and fails as {@link SealedJson#read} does. */
  static Manifest read(byte[] bytes, BackupId id, String where) {
    return SealedJson.read(bytes, FORMAT, where, json -> {
      Manifest read = new Manifest(Objects.requireNonNull(json.getString("clusterName")), json.getString("clusterId"),
          json.getLong("number"), Instant.parse(json.getString("time")).toEpochMilli(), json.getInteger("featureLevel"),
          json.getLong("ringEpoch"), json.getInteger("redundancy"), json.getLong("addedBytes"),
          SealedJson.objects(json.getJsonArray("shards")).map(Manifest::shardOf).toList(),
          json.getBoolean("formerKeys", false));
      if (!read.id().equals(id)) {
        throw new IllegalArgumentException("it is the manifest of backup " + read.id());
      }
      return read;
    });
  }

  private static Shard shardOf(JsonObject json) {
    ShardId shard = ShardId.of(json.getInteger("shard"));
    return new Shard(shard, HexFormat.fromHexDigitsToLong(json.getString("arcStart")),
        new NodeId(json.getString("node")),
        new Checkpointed(json.getLong("term"), json.getLong("index"), json.getLong("revision")),
        SealedJson.objects(json.getJsonArray("files")).map(file -> fileOf(shard, file)).toList());
  }

  /** A restore makes paths of the names, so they must not lead out of their folders. */
  private static BackupFile fileOf(ShardId shard, JsonObject json) {
    BackupFile file = new BackupFile(shard, json.getString("name"), json.getString("object"), json.getLong("bytes"),
        json.getString("sha256"));
    if (!FILE_NAME.matcher(file.name()).matches() || BackupId.ofFile(file.object()) == null
        || !file.object().endsWith("/" + file.sha256())) {
      throw new IllegalArgumentException("no backup has a file " + file.name() + " in " + file.object());
    }
    return file;
  }
}
