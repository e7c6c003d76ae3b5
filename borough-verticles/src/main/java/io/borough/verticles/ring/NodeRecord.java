package io.borough.verticles.ring;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.ClusterIds;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/**
 * The content of {@code node.json}: which node a data folder belongs to.
 *
 * @param format 1, {@link #LEVELS} or {@link #LIFTED}
 * @param clusterName the name of the cluster that the folder was made for
 * @param clusterId the id of the node's cluster; empty until the node has founded or joined one
 * @param nodeId chosen at random when the folder is made; stays the same over restarts
 * @param incarnation chosen at random when the folder is made, so that a wiped disk has another one
 * @param systemGroup the Raft group of the system shard; null until it is known
 * @param founding whether this node founds its cluster and has not saved the first ring yet
 * @param ports the ports that the node used last, for a restart without configured ports
 * @param left whether the node has left its cluster for good
 * @param folder what identifies the folder on its disk, see {@link FolderIdentity}; empty when it is not known, as in
 *     folders of earlier versions, and {@link FolderIdentity#ANY} when it is not to be checked
 * @param life the last start from this folder; {@link Life#NONE} in folders of earlier versions
 */
public record NodeRecord(
    int format,
    String clusterName,
    String clusterId,
    NodeId nodeId,
    String incarnation,
    UUID systemGroup,
    boolean founding,
    Ports ports,
    boolean left,
    String folder,
    Life life) {
  /** The ports that a node used last; 0 for a port it never used, and -1 for a gateway that was off. */
  public record Ports(int port, int busPort, int raftPort, int httpPort) {}

  /**
   * The format of a folder whose cluster has left the lowest feature level. Its fields are those of format 1. Versions
   * that know no levels read format 1 only, and so refuse the folder: their replicas would stop at the log.
   */
  static final int LEVELS = 2;

  /**
   * The format of a folder whose ring was lifted to feature level 14. Its fields are those of format 1. The releases up
   * to 14.0 refuse it: they would take the stored ring's level for that of a log that has later entries.
   */
  static final int LIFTED = 3;

  private static final String CHECKSUM = "checksum";
  private static final int NODE_ID_BYTES = 5;
  private static final int INCARNATION_BYTES = 4;

  static NodeRecord minted(String clusterName, RandomGenerator random) {
    NodeId nodeId = new NodeId("n" + hex(random, NODE_ID_BYTES));
    String incarnation = hex(random, INCARNATION_BYTES);
    return new NodeRecord(1, clusterName, "", nodeId, incarnation, null, false, new Ports(0, 0, 0, -1), false, "",
        Life.NONE);
  }

  private static String hex(RandomGenerator random, int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Returns whether the node belongs to a cluster, so that it may neither found nor join one. */
  public boolean hasCluster() {
    return !clusterId.isEmpty();
  }

  /** Returns the record of a node that founds a cluster. */
  NodeRecord founderOf(String nextClusterId, UUID nextSystemGroup) {
    return new NodeRecord(format, clusterName, nextClusterId, nodeId, incarnation, nextSystemGroup, true, ports, left,
        folder, life);
  }

  /** Returns the record of a member of a cluster whose first ring is written. */
  NodeRecord memberOf(String nextClusterId, UUID nextSystemGroup) {
    return new NodeRecord(format, clusterName, nextClusterId, nodeId, incarnation, nextSystemGroup, false, ports, left,
        folder, life);
  }

  /** Returns the record of a node that has given up its cluster of one node. */
  NodeRecord withoutCluster() {
    return new NodeRecord(1, clusterName, "", nodeId, incarnation, null, false, ports, left, folder, life);
  }

  public NodeRecord withPorts(Ports next) {
    return new NodeRecord(format, clusterName, clusterId, nodeId, incarnation, systemGroup, founding, next, left,
        folder, life);
  }

  /** Returns the record of a node that has left its cluster for good. */
  NodeRecord withLeft() {
    return new NodeRecord(format, clusterName, clusterId, nodeId, incarnation, systemGroup, false, ports, true, folder,
        life);
  }

  /** Returns the record that versions without feature levels refuse. */
  NodeRecord withLevels() {
    return new NodeRecord(LEVELS, clusterName, clusterId, nodeId, incarnation, systemGroup, founding, ports, left,
        folder, life);
  }

  /** Returns the record that versions which do not lift rings refuse. */
  NodeRecord lifted() {
    return new NodeRecord(LIFTED, clusterName, clusterId, nodeId, incarnation, systemGroup, founding, ports, left,
        folder, life);
  }

  /**
   * Returns the lowest feature level that this folder's replicas may have stored as their cluster's.
   *
   * @param copy the folder's copy of the ring, as it was stored; null when it is lost
   */
  int storedLevel(Ring copy) {
    if (!hasCluster()) {
      return FeatureLevel.OLDEST;
    }
    return copy == null ? ClusterIds.foundingLevelOf(clusterId) : copy.featureLevel();
  }

  /** Returns the record of the same node in a folder that is identified like this. */
  NodeRecord in(String identity) {
    return new NodeRecord(format, clusterName, clusterId, nodeId, incarnation, systemGroup, founding, ports, left,
        identity, life);
  }

  NodeRecord withLife(Life next) {
    return new NodeRecord(format, clusterName, clusterId, nodeId, incarnation, systemGroup, founding, ports, left,
        folder, next);
  }

  byte[] toBytes() {
    JsonObject json = new JsonObject()
        .put("format", format)
        .put("clusterName", clusterName)
        .put("clusterId", clusterId)
        .put("nodeId", nodeId.text())
        .put("incarnation", incarnation)
        .put("systemGroup", systemGroup == null ? "" : systemGroup.toString())
        .put("founding", founding)
        .put("ports", new JsonObject()
            .put("port", ports.port)
            .put("busPort", ports.busPort)
            .put("raftPort", ports.raftPort)
            .put("httpPort", ports.httpPort))
        .put("left", left)
        .put("folder", folder);
    if (!life.equals(Life.NONE)) {
      json.put("life", life.number()).put("lifeToken", HexFormat.of().toHexDigits(life.token()));
    }
    json.put(CHECKSUM, checksum(json));
    return json.encodePrettily().getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the checksum of the fields before it. The layout of the text does not count. */
  private static String checksum(JsonObject json) {
    CRC32C crc = new CRC32C();
    crc.update(json.encode().getBytes(StandardCharsets.UTF_8));
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  /**
   * Reads the bytes that {@link #toBytes} returned.
   *
   * @param where the file's path, for messages
   * @throws io.borough.error.BoroughException with {@code FORMAT_TOO_NEW} or {@code CORRUPT_DATA}
   */
  static NodeRecord read(byte[] bytes, String where) {
    try {
      JsonObject json = new JsonObject(new String(bytes, StandardCharsets.UTF_8));
      int format = json.getInteger("format", 0);
      if (format > LIFTED) {
        throw ErrorCode.FORMAT_TOO_NEW.failure("dataDir: " + where + " has format " + format
            + ", written by a newer version; this one reads up to " + LIFTED);
      }
      Object expected = json.remove(CHECKSUM); // files of earlier versions have none
      if (expected != null && !expected.equals(checksum(json))) {
        throw ErrorCode.CORRUPT_DATA.failure("dataDir: " + where + " is damaged: its checksum differs. Give the node an"
            + " empty dataDir, so that it joins as a new one. Only if it was edited on purpose: delete the field "
            + CHECKSUM);
      }
      return read(json, format, where);
    } catch (DecodeException | ClassCastException | IllegalArgumentException e) {
      throw ErrorCode.CORRUPT_DATA.failure("dataDir: " + where + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static NodeRecord read(JsonObject json, int format, String where) {
    JsonObject ports = json.getJsonObject("ports", new JsonObject());
    String systemGroup = json.getString("systemGroup", "");
    String nodeId = json.getString("nodeId", "");
    NodeRecord record = new NodeRecord(
        format,
        json.getString("clusterName", ""),
        json.getString("clusterId", ""),
        nodeId.isEmpty() ? null : new NodeId(nodeId),
        json.getString("incarnation", ""),
        systemGroup.isEmpty() ? null : UUID.fromString(systemGroup),
        json.getBoolean("founding", false),
        new Ports(ports.getInteger("port", 0), ports.getInteger("busPort", 0), ports.getInteger("raftPort", 0),
            ports.getInteger("httpPort", -1)),
        json.getBoolean("left", false),
        json.getString("folder", ""),
        new Life(json.getLong("life", 0L), HexFormat.fromHexDigitsToLong(json.getString("lifeToken", "0"))));
    if (format < 1 || record.clusterName.isEmpty() || nodeId.isEmpty() || record.incarnation.isEmpty()
        || record.founding && (record.systemGroup == null || !record.hasCluster())) {
      throw ErrorCode.CORRUPT_DATA.failure("dataDir: " + where + " lacks a field that every version writes");
    }
    return record;
  }
}
