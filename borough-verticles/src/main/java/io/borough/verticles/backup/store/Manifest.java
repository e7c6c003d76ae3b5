package io.borough.verticles.backup.store;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.message.BackupMessages.BackupFile;
import io.borough.impl.message.BackupMessages.Checkpointed;
import io.borough.impl.stream.Digests;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.info.BackupInfo;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a backup consists of. It is written last: without it there is no backup.
 *
 * <p>Format 1 is a JSON object, a line break, and a last line with the SHA-256 of all bytes before it. Every later
 * format keeps that last line and the field {@code format}, and every later release reads this one.
 *
 * @param timeMs when the backup began
 * @param ringEpoch of the ring when it began; no arc in its stores has a higher one
 * @param addedBytes the size of the files that the backup before it does not have
 * @param shards without the system shard
 */
public record Manifest(String clusterName, String clusterId, long number, long timeMs, int featureLevel, long ringEpoch,
    int redundancy, long addedBytes, List<Shard> shards) {
  /** The most bytes that a reader takes: a manifest of some 200,000 files. */
  static final int MAX_BYTES = 64 << 20;

  private static final int FORMAT = 1;
  private static final int LAST_LINE_BYTES = lastLine(new byte[0], 0).length;
  private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

  /**
   * The checkpoint of a shard.
   *
   * @param arcStart see {@link io.borough.impl.topology.RingShard}
   * @param node whose replica it is
   * @param applied what the store has applied at least
   */
  public record Shard(ShardId shard, long arcStart, NodeId node, Checkpointed applied, List<BackupFile> files) {}

  public BackupId id() {
    return BackupId.of(clusterId, number);
  }

  /** Returns the files of all shards. */
  public List<BackupFile> files() {
    return shards.stream().flatMap(shard -> shard.files().stream()).toList();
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
    byte[] text = (json.encodePrettily() + "\n").getBytes(StandardCharsets.UTF_8);
    return Buffer.buffer(text).appendBytes(lastLine(text, text.length)).getBytes();
  }

  private static JsonObject jsonOf(Shard shard) {
    return new JsonObject().put("shard", shard.shard().number())
        .put("arcStart", HexFormat.of().toHexDigits(shard.arcStart())).put("node", shard.node().text())
        .put("term", shard.applied().term()).put("index", shard.applied().index())
        .put("revision", shard.applied().revision())
        .put("files", new JsonArray(shard.files().stream().map(file -> JsonObject.of("name", file.name(),
            "object", file.object(), "bytes", file.bytes(), "sha256", file.sha256())).toList()));
  }

  private static byte[] lastLine(byte[] text, int length) {
    MessageDigest digest = Digests.sha256();
    digest.update(text, 0, length);
    return ("{\"sha256\":\"" + HexFormat.of().formatHex(digest.digest()) + "\"}\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads a manifest.
   *
   * @param where names the object, for messages
   * @throws BoroughException {@code CORRUPT_DATA}; {@code FORMAT_TOO_NEW}
   */
  static Manifest read(byte[] bytes, BackupId id, String where) {
    int length = bytes.length - LAST_LINE_BYTES;
    if (length < 0 || !Arrays.equals(bytes, length, bytes.length, lastLine(bytes, length), 0, LAST_LINE_BYTES)) {
      throw ErrorCode.CORRUPT_DATA.failure(where + " is damaged: it does not match the checksum in its last line");
    }
    try {
      JsonObject json = new JsonObject(new String(bytes, 0, length, StandardCharsets.UTF_8));
      if (json.getInteger("format") > FORMAT) {
        throw ErrorCode.FORMAT_TOO_NEW.failure(where + " has format " + json.getInteger("format")
            + ", and this version reads those up to " + FORMAT);
      }
      Manifest read = new Manifest(Objects.requireNonNull(json.getString("clusterName")), json.getString("clusterId"),
          json.getLong("number"), Instant.parse(json.getString("time")).toEpochMilli(), json.getInteger("featureLevel"),
          json.getLong("ringEpoch"), json.getInteger("redundancy"), json.getLong("addedBytes"),
          objects(json.getJsonArray("shards")).map(Manifest::shardOf).toList());
      if (!read.id().equals(id)) {
        throw new IllegalArgumentException("it is the manifest of backup " + read.id());
      }
      return read;
    } catch (BoroughException e) {
      throw e;
    } catch (RuntimeException e) { // a field is missing, or of another type
      throw ErrorCode.CORRUPT_DATA.failure(where + " cannot be read: " + Failures.messageOf(e), e);
    }
  }

  private static Stream<JsonObject> objects(JsonArray array) {
    return IntStream.range(0, array.size()).mapToObj(array::getJsonObject);
  }

  private static Shard shardOf(JsonObject json) {
    ShardId shard = ShardId.of(json.getInteger("shard"));
    return new Shard(shard, HexFormat.fromHexDigitsToLong(json.getString("arcStart")),
        new NodeId(json.getString("node")),
        new Checkpointed(json.getLong("term"), json.getLong("index"), json.getLong("revision")),
        objects(json.getJsonArray("files")).map(file -> fileOf(shard, file)).toList());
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
