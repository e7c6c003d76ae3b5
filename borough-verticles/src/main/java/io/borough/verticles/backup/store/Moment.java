package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The manifest of a log backup: a cut through all shards, with the files of the log entries since the previous cut. It
 * is written after its files, as {@link SealedJson}.
 *
 * @param number from the same sequence as those of backups. A backup and the log backup of its cut have one number
 * @param previous the number of the log backup that this one continues; 0 when a chain begins here
 * @param timeMs the log backup has every write that was acknowledged by then
 * @param cuts without the system shard
 * @param splits those that were committed since the previous cut, in their order
 * @param formerKeys as in a {@link Manifest}
 */
public record Moment(String clusterId, long number, long previous, long timeMs, int featureLevel, long ringEpoch,
    List<Cut> cuts, List<Split> splits, boolean formerKeys) {
  private static final int FORMAT = 1;
  private static final int FORMAT_WITH_SPLITS = 2;

  /**
   * A shard's position in the cut: its state after an entry.
   *
   * @param node whose replica has uploaded the entries
   * @param index a backup of the same number has at least this entry
   * @param timeMs a date; neither that entry nor that backup's checkpoint is later
   * @param log a {@link LogFile} with the entries after the previous cut; null for none
   */
  public record Cut(ShardId shard, UUID groupId, NodeId node, long term, long index, long revision, long digest,
      long timeMs, BackupFile log) {}

  /**
   * The origin of a shard. The child's store is the parent's after an entry, and its log begins with the next index.
   *
   * @param point the first point of the child's arc, unsigned
   */
  public record Split(ShardId parent, long index, ShardId child, long point) {}

  /** Makes the log backup of a cluster that keeps no former keys. */
  public Moment(String clusterId, long number, long previous, long timeMs, int featureLevel, long ringEpoch,
      List<Cut> cuts, List<Split> splits) {
    this(clusterId, number, previous, timeMs, featureLevel, ringEpoch, cuts, splits, false);
  }

  public MomentId id() {
    return new MomentId(BackupId.of(clusterId, number), previous, timeMs,
        cuts.stream().mapToLong(Cut::timeMs).reduce(timeMs, Math::max));
  }

  /**
   * Returns a shard's position in the cut.
   *
   * @throws BoroughException {@code CORRUPT_DATA} when the log backup has none
   */
  public Cut cut(ShardId shard) {
    return cuts.stream().filter(cut -> cut.shard().equals(shard)).findFirst().orElseThrow(() ->
        ErrorCode.CORRUPT_DATA.failure(id().manifest() + " lacks shard " + shard));
  }

  /** Returns the files of all shards. */
  public List<BackupFile> files() {
    return cuts.stream().map(Cut::log).filter(Objects::nonNull).toList();
  }

  byte[] toBytes() {
    JsonObject json = new JsonObject().put("format", splits.isEmpty() ? FORMAT : FORMAT_WITH_SPLITS)
        .put("clusterId", clusterId).put("number", number).put("previous", previous)
        .put("time", Instant.ofEpochMilli(timeMs).toString()).put("featureLevel", featureLevel)
        .put("ringEpoch", ringEpoch).put("shards", new JsonArray(cuts.stream().map(Moment::jsonOf).toList()));
    if (formerKeys) {
      json.put("formerKeys", true);
    }
    return SealedJson.write(
        splits.isEmpty() ? json : json.put("splits", new JsonArray(splits.stream().map(Moment::jsonOf).toList())));
  }

  private static JsonObject jsonOf(Split split) {
    return JsonObject.of("parent", split.parent().number(), "index", split.index(), "child", split.child().number(),
        "point", HexFormat.of().toHexDigits(split.point()));
  }

  private static JsonObject jsonOf(Cut cut) {
    return new JsonObject().put("shard", cut.shard().number()).put("group", cut.groupId().toString())
        .put("node", cut.node().text()).put("term", cut.term()).put("index", cut.index())
        .put("revision", cut.revision()).put("digest", HexFormat.of().toHexDigits(cut.digest()))
        .put("time", Instant.ofEpochMilli(cut.timeMs()).toString())
        .put("log", cut.log() == null ? null : JsonObject.of("bytes", cut.log().bytes(), "sha256", cut.log().sha256()));
  }

  /** Reads a manifest, and fails as {@link SealedJson#read} does. */
  static Moment read(byte[] bytes, MomentId id, String where) {
    return SealedJson.read(bytes, FORMAT_WITH_SPLITS, where, json -> {
      Moment read = new Moment(json.getString("clusterId"), json.getLong("number"), json.getLong("previous"),
          timeOf(json), json.getInteger("featureLevel"), json.getLong("ringEpoch"),
          SealedJson.objects(json.getJsonArray("shards")).map(cut -> cutOf(id.attempt(), cut)).toList(),
          SealedJson.objects(json.getJsonArray("splits", new JsonArray())).map(Moment::splitOf).toList(),
          json.getBoolean("formerKeys", false));
      if (!read.id().equals(id)) {
        throw new IllegalArgumentException("its name must be " + read.id().manifest());
      }
      return read;
    });
  }

  private static Cut cutOf(BackupId attempt, JsonObject json) {
    ShardId shard = ShardId.of(json.getInteger("shard"));
    JsonObject log = json.getJsonObject("log");
    return new Cut(shard, UUID.fromString(json.getString("group")), new NodeId(json.getString("node")),
        json.getLong("term"), json.getLong("index"), json.getLong("revision"),
        HexFormat.fromHexDigitsToLong(json.getString("digest")), timeOf(json),
        log == null ? null : fileOf(attempt, shard, log));
  }

  private static Split splitOf(JsonObject json) {
    return new Split(ShardId.of(json.getInteger("parent")), json.getLong("index"), ShardId.of(json.getInteger("child")),
        HexFormat.fromHexDigitsToLong(json.getString("point")));
  }

  private static BackupFile fileOf(BackupId attempt, ShardId shard, JsonObject json) {
    String sha256 = json.getString("sha256");
    if (BackupId.ofLog(attempt.logFile(sha256)) == null) { // the name must not lead out of the target
      throw new IllegalArgumentException(sha256 + " is no SHA-256");
    }
    return new BackupFile(shard, LogFile.NAME, attempt.logFile(sha256), json.getLong("bytes"), sha256);
  }

  private static long timeOf(JsonObject json) {
    return Instant.parse(json.getString("time")).toEpochMilli();
  }
}
