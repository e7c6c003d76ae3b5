package io.borough.impl.topology;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The table of nodes and shards that the cluster has agreed on. The system shard holds it as one value; everything else
 * is a copy.
 *
 * <p>The shards' arcs are listed, never computed, so that an arc can be split.
 */
public final class Ring implements WireMessage {
  /** The redundancy of a ring that an older version wrote: it was not set yet. */
  public static final int NO_REDUNDANCY = -1;

  /** By how much a restore and a recovery raise the epoch. */
  public static final long EPOCH_LEAP = 1 << 20;

  private static final int VERSION = 3; // 1 had no tombstones, 2 no redundancy; feature levels follow, see writeTo
  private static final BigInteger CIRCLE = BigInteger.ONE.shiftLeft(64);

  private final String clusterName;
  private final String clusterId;
  private final long epoch;
  private final int redundancy;
  private final int featureLevel;
  private final List<RingNode> nodes;
  private final List<RingShard> shards;
  private final List<Tombstone> tombstones;
  private final RingBackups backups;
  private final RingMoments moments;
  private final RingSplit split;
  private final boolean hasTaskSettings;
  private final FormerKeys formerKeys;
  private final RingShard[] byArc;
  private final Map<ShardId, RingShard> byId = new HashMap<>();

  /**
   * Makes a table without a redundancy, at the lowest feature level.
   *
   * @param shards with the system shard and one shard whose arc begins at 0
   * @param tombstones of replicas that were removed and whose folders may still exist
   */
  public Ring(String clusterName, String clusterId, long epoch, List<RingNode> nodes, List<RingShard> shards,
      List<Tombstone> tombstones) {
    this(clusterName, clusterId, epoch, NO_REDUNDANCY, FeatureLevel.BASE, nodes, shards, tombstones,
        RingBackups.NONE, RingMoments.NONE, RingSplit.NONE, false, FormerKeys.NONE);
  }

  private Ring(String clusterName, String clusterId, long epoch, int redundancy, int featureLevel, List<RingNode> nodes,
      List<RingShard> shards, List<Tombstone> tombstones, RingBackups backups, RingMoments moments,
      RingSplit split, boolean hasTaskSettings, FormerKeys formerKeys) {
    this.clusterName = clusterName;
    this.clusterId = clusterId;
    this.epoch = epoch;
    this.redundancy = redundancy;
    this.featureLevel = featureLevel;
    this.nodes = nodes.stream().map(node -> row(featureLevel, node)).toList();
    this.shards = List.copyOf(shards);
    this.tombstones = List.copyOf(tombstones);
    this.backups = backups;
    this.moments = moments;
    this.split = split;
    this.hasTaskSettings = hasTaskSettings;
    this.formerKeys = formerKeys;
    this.shards.forEach(shard -> byId.put(shard.shard(), shard));
    byArc = shards.stream()
        .filter(shard -> !shard.shard().isSystem())
        .sorted(Comparator.comparing(RingShard::arcStart, Long::compareUnsigned))
        .toArray(RingShard[]::new);
    if (byArc.length == 0 || byArc[0].arcStart() != 0 || !byId.containsKey(ShardId.SYSTEM)) {
      throw new IllegalArgumentException("a ring needs a system shard and arcs that begin at 0");
    }
  }

  /**
   * Returns the first table of a cluster: one node, the system shard, and the given number of shards with equal arcs.
   * Its feature level is the highest that the founder reads.
   */
  public static Ring founded(String clusterName, String clusterId, RingNode founder, UUID systemGroup, int shardCount,
      Supplier<UUID> groupIds) {
    List<NodeId> replicas = List.of(founder.nodeId());
    List<RingShard> shards = new ArrayList<>();
    shards.add(new RingShard(ShardId.SYSTEM, 0, systemGroup, 1, founder.nodeId(), replicas, null));
    for (int i = 0; i < shardCount; i++) {
      long start = CIRCLE.multiply(BigInteger.valueOf(i)).divide(BigInteger.valueOf(shardCount)).longValue();
      shards.add(new RingShard(ShardId.of(i + 1), start, groupIds.get(), 1, founder.nodeId(), replicas, null));
    }
    return new Ring(clusterName, clusterId, 1, NO_REDUNDANCY, founder.featureLevel(), List.of(founder), shards,
        List.of(), RingBackups.NONE, RingMoments.NONE, RingSplit.NONE, false, FormerKeys.NONE);
  }

  /** Returns the shard that holds a partition: the shard whose arc contains the hash of the partition's name. */
  public RingShard shardOf(String partition) {
    return shardAt(PartitionHash.of(partition));
  }

  /** Returns the shard whose arc contains a point, the hash of a partition's name. */
  public RingShard shardAt(long point) {
    int low = 0;
    int high = byArc.length - 1;
    while (low < high) { // the last arc that starts at or before the point
      int middle = low + high + 1 >>> 1;
      if (Long.compareUnsigned(byArc[middle].arcStart(), point) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    assert Long.compareUnsigned(byArc[low].arcStart(), point) <= 0
        && (low + 1 == byArc.length || Long.compareUnsigned(point, byArc[low + 1].arcStart()) < 0)
        || broken("a point is outside the arc of shard " + byArc[low].shard());
    return byArc[low];
  }

  /**
   * Returns the partitions that a shard holds; null when the ring does not have the shard. The arc's epoch is below the
   * number of an open split, which changes only older arcs.
   */
  public Arc arcOf(ShardId shard) {
    if (shard.isSystem()) {
      return new Arc(1, 0, epoch, List.of(RingShard.SYSTEM_PARTITION), List.of());
    }
    for (int i = 0; i < byArc.length; i++) {
      if (byArc[i].shard().equals(shard)) {
        long last = i + 1 == byArc.length ? -1 : byArc[i + 1].arcStart() - 1;
        assert shardAt(last + 1).arcStart() == last + 1 || broken("no arc begins behind that of shard " + shard);
        return new Arc(byArc[i].arcStart(), last, split.isOpen() ? split.number() - 1 : epoch, List.of(), List.of());
      }
    }
    return null;
  }

  /** Returns the row of a shard, or null. */
  public RingShard shard(ShardId shard) {
    return byId.get(shard);
  }

  /** Returns the row of a node, or null. */
  public RingNode node(NodeId nodeId) {
    for (RingNode node : nodes) {
      if (node.nodeId().equals(nodeId)) {
        return node;
      }
    }
    return null;
  }

  /** Returns the next table, with this row in place of the node's former row or added. */
  public Ring withNode(RingNode node) {
    List<RingNode> next = new ArrayList<>(nodes);
    next.removeIf(each -> each.nodeId().equals(node.nodeId()));
    next.add(node);
    next.sort(Comparator.comparing(RingNode::nodeId));
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, next, shards, tombstones, backups,
        moments, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, without this node. */
  public Ring withoutNode(NodeId nodeId) {
    List<RingNode> next = nodes.stream().filter(node -> !node.nodeId().equals(nodeId)).toList();
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, next, shards, tombstones, backups,
        moments, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with this row in place of the shard's former row. */
  public Ring withShard(RingShard shard) {
    List<RingShard> next = new ArrayList<>(shards);
    next.replaceAll(each -> each.shard().equals(shard.shard()) ? shard : each);
    return withShards(next);
  }

  /** Returns the next table, with these shards. */
  public Ring withShards(List<RingShard> next) {
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, nodes, next, tombstones, backups,
        moments, split, hasTaskSettings, formerKeys);
  }

  /**
   * Returns the next table, with this row in place of the shard's former row, and a tombstone for a removed replica.
   */
  public Ring withShard(RingShard shard, Tombstone tombstone) {
    List<Tombstone> next = new ArrayList<>(tombstones);
    next.add(tombstone);
    Ring ring = withShard(shard);
    return new Ring(clusterName, clusterId, ring.epoch, redundancy, featureLevel, nodes, ring.shards, next, backups,
        moments, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with these tombstones. */
  public Ring withTombstones(List<Tombstone> next) {
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, nodes, shards, next, backups, moments,
        split, hasTaskSettings, formerKeys);
  }

  /** Returns the same table with a later epoch. */
  public Ring withEpoch(long later) {
    return new Ring(clusterName, clusterId, later, redundancy, featureLevel, nodes, shards, tombstones, backups,
        moments, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with this redundancy. */
  public Ring withRedundancy(int next) {
    return new Ring(clusterName, clusterId, epoch + 1, next, featureLevel, nodes, shards, tombstones, backups, moments,
        split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with this feature level and these rows of all nodes. */
  public Ring withFeatureLevel(int next, List<RingNode> rows) {
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, next, rows, shards, tombstones, backups, moments,
        split, hasTaskSettings, formerKeys);
  }

  /**
   * Returns this table with {@link FeatureLevel#OLDEST} in place of a lower level, also in the nodes' rows. The epoch
   * stays, because every node lifts alike, and the next change stores the result. Raising the level by a change would
   * wait for ever for a dead node.
   */
  public Ring lifted() {
    if (featureLevel >= FeatureLevel.OLDEST) {
      return this;
    }
    List<RingNode> rows =
        nodes.stream().map(node -> node.withFeatureLevel(Math.max(node.featureLevel(), FeatureLevel.OLDEST))).toList();
    return new Ring(clusterName, clusterId, epoch, redundancy, FeatureLevel.OLDEST, rows, shards, tombstones, backups,
        moments, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with this state of backups. */
  public Ring withBackups(RingBackups next) {
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, nodes, shards, tombstones, next,
        moments, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with this state of moments. */
  Ring withMoments(RingMoments next) {
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, nodes, shards, tombstones, backups,
        next, split, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, with this as its last split, and with the child's row if the split is committed. */
  public Ring withSplit(RingSplit next) {
    List<RingShard> rows = new ArrayList<>(shards);
    if (next.state() == RingSplit.State.COMMITTED) {
      rows.add(new RingShard(next.child(), next.point(), next.groupId(), 1, null, shard(next.parent()).replicas(),
          null));
    }
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, nodes, rows, tombstones, backups,
        moments, next, hasTaskSettings, formerKeys);
  }

  /** Returns the next table, which {@link #hasTaskSettings}. */
  public Ring withTaskSettings() {
    return new Ring(clusterName, clusterId, epoch + 1, redundancy, featureLevel, nodes, shards, tombstones, backups,
        moments, split, true, formerKeys);
  }

  /** Returns this table with another state of the former keys, as part of the change that has made it. */
  public Ring withFormerKeys(FormerKeys next) {
    assert next == FormerKeys.NONE || featureLevel >= FeatureLevel.LEVEL_15 || broken(this + " cannot store " + next);
    return new Ring(clusterName, clusterId, epoch, redundancy, featureLevel, nodes, shards, tombstones, backups,
        moments, split, hasTaskSettings, next);
  }

  /** Returns a node's row as a stored table of a level has it: without the fields of higher levels. */
  private static RingNode row(int featureLevel, RingNode node) {
    RingNode kept = featureLevel < FeatureLevel.LIVES ? node.withLife(Life.NONE) : node;
    return featureLevel == FeatureLevel.BASE ? kept.withFeatureLevel(FeatureLevel.BASE) : kept;
  }

  /** Returns whether the node that announces this row runs from a data folder that lacks the node's last start. */
  public boolean isOutdated(RingNode announced) {
    RingNode row = node(announced.nodeId());
    return row != null && row.life().outdates(announced.life());
  }

  public String clusterName() {
    return clusterName;
  }

  public String clusterId() {
    return clusterId;
  }

  /** Returns the version of the table, which grows with every change. */
  public long epoch() {
    return epoch;
  }

  /**
   * Returns how many replicas a shard has besides the first, when there are enough nodes; or {@link #NO_REDUNDANCY}.
   */
  public int redundancy() {
    return redundancy;
  }

  /** Returns the {@link FeatureLevel} that every node can read. */
  public int featureLevel() {
    return featureLevel;
  }

  /** Returns the nodes, ordered by node id. */
  public List<RingNode> nodes() {
    return nodes;
  }

  /** Returns the shards, including the system shard. */
  public List<RingShard> shards() {
    return shards;
  }

  public List<Tombstone> tombstones() {
    return tombstones;
  }

  public RingBackups backups() {
    return backups;
  }

  public RingMoments moments() {
    return moments;
  }

  /** Returns the last split that was begun, or {@link RingSplit#NONE}. */
  public RingSplit split() {
    return split;
  }

  /** Returns false if no operator has ever begun to store a setting for tasks. */
  public boolean hasTaskSettings() {
    return hasTaskSettings;
  }

  public FormerKeys formerKeys() {
    return formerKeys;
  }

  /** Returns the number of the last attempt at a backup or a moment; 0 before the first. */
  public long lastAttempt() {
    return Math.max(backups.begun(), moments.begun());
  }

  /** Returns false if the cluster was never restored or recovered, so that it has never had another id. */
  public boolean mayBeRestored() {
    return epoch - moments.changes() >= EPOCH_LEAP; // moments alone take that many epochs in a year
  }

  /**
   * Returns how many copies of each shard the cluster needs to be healthy. A node that has always been alone needs one,
   * whatever its redundancy is: it has lost nothing, and the default redundancy does not say that others will join.
   */
  public int wantedCopies() {
    return nodes.size() == 1 && !mayBeRestored() ? 1 : redundancy + 1;
  }

  /** Returns whether the ring has a node of this id that is UP. */
  public boolean isUp(NodeId nodeId) {
    RingNode node = node(nodeId);
    return node != null && node.state() == NodeState.UP;
  }

  /** Returns whether a node has yet to delete a replica of this shard that was removed from its group. */
  public boolean hasTombstone(ShardId shard, NodeId nodeId) {
    for (Tombstone tombstone : tombstones) {
      if (tombstone.shard().equals(shard) && tombstone.nodeId().equals(nodeId)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Writes the table in the form of its feature level, which is the form that {@link #readStored} expects of that
   * level.
   */
  @Override
  public void writeTo(WireWriter wire) {
    wire.int8(VERSION).text(clusterName).text(clusterId).int64(epoch);
    wire.list(nodes, (to, node) -> node.writeFirstFields(to)).list(shards, WireWriter::message);
    wire.int32(0); // the field of partitions outside their shard's arc, which no version has filled
    wire.list(tombstones, WireWriter::message);
    wire.int32(redundancy);
    if (featureLevel != FeatureLevel.BASE) {
      wire.int32(featureLevel);
      nodes.forEach(node -> wire.int32(node.featureLevel()));
    }
    if (featureLevel >= FeatureLevel.LIVES) {
      nodes.forEach(node -> wire.message(node.life()));
    }
    boolean hasKeys = formerKeys != FormerKeys.NONE;
    boolean hasSplit = hasKeys || hasTaskSettings || !split.equals(RingSplit.NONE);
    boolean hasMoments = hasSplit || !moments.equals(RingMoments.NONE);
    if (hasMoments || !backups.equals(RingBackups.NONE)) {
      wire.bytes(WireWriter.bytesOf(backups));
    }
    if (hasMoments) {
      wire.bytes(WireWriter.bytesOf(moments));
    }
    if (hasSplit) {
      wire.bytes(WireWriter.bytesOf(split));
    }
    if (hasKeys || hasTaskSettings) {
      wire.bool(hasTaskSettings);
    }
    if (hasKeys) { // a later field must be preceded by all five in any case
      wire.int8(formerKeys.ordinal());
    }
  }

  /**
   * Reads a stored table, to the end of its bytes, and returns it {@linkplain #lifted lifted}.
   *
   * @throws io.borough.error.RejectedException {@code FORMAT_TOO_NEW} when this version cannot read its feature level
   */
  public static Ring readStored(WireReader wire) {
    return readAsStored(wire).lifted();
  }

  /** Reads like {@link #readStored}, but keeps the feature level that the table was stored with. */
  public static Ring readAsStored(WireReader wire) {
    Ring ring = read(wire, FeatureLevel.NEWEST);
    wire.end();
    return ring;
  }

  /** Reads a table of any feature level from a message. Ignores the fields behind those that this version knows. */
  public static Ring readFrom(WireReader wire) {
    return read(wire, Integer.MAX_VALUE);
  }

  private static Ring read(WireReader wire, int maxLevel) {
    int version = wire.version(VERSION);
    String clusterName = wire.text();
    String clusterId = wire.text();
    long epoch = wire.int64();
    List<RingNode> nodes = wire.list(RingNode::readFirstFields);
    List<RingShard> shards = wire.list(RingShard::readFrom);
    if (wire.int32() != 0) {
      throw new WireFormatException("a ring with partitions outside their shard's arc, which no version writes");
    }
    List<Tombstone> tombstones = version == 1 ? List.of() : wire.list(Tombstone::readFrom);
    int redundancy = version < 3 ? NO_REDUNDANCY : wire.int32();
    int featureLevel = wire.remaining() == 0 ? FeatureLevel.BASE : wire.int32();
    if (featureLevel > maxLevel) {
      throw FeatureLevel.tooNew("this version", maxLevel, featureLevel);
    }
    if (featureLevel != FeatureLevel.BASE) {
      nodes.replaceAll(node -> node.withFeatureLevel(wire.int32()));
    }
    if (featureLevel >= FeatureLevel.LIVES) {
      nodes.replaceAll(node -> node.withLife(Life.readFrom(wire)));
    }
    boolean hasBackups = featureLevel >= FeatureLevel.MESSAGES && wire.remaining() > 0;
    RingBackups backups =
        hasBackups ? RecordCodec.of(RingBackups.class).read(wire.part(wire.int32())) : RingBackups.NONE;
    RingMoments moments = hasBackups && featureLevel >= FeatureLevel.LEVEL_11 && wire.remaining() > 0
        ? RecordCodec.of(RingMoments.class).read(wire.part(wire.int32())) : RingMoments.NONE;
    RingSplit split = hasBackups && featureLevel >= FeatureLevel.LEVEL_11 && wire.remaining() > 0
        ? RecordCodec.of(RingSplit.class).read(wire.part(wire.int32())) : RingSplit.NONE;
    boolean hasTaskSettings = featureLevel >= FeatureLevel.LEVEL_12 && wire.remaining() > 0 && wire.bool();
    int keys = featureLevel >= FeatureLevel.LEVEL_15 && wire.remaining() > 0 ? wire.int8() : 0;
    if (keys < 0 || keys >= FormerKeys.values().length) {
      throw new WireFormatException("a ring with the state " + keys + " of the former keys");
    }
    FormerKeys formerKeys = FormerKeys.values()[keys];
    try {
      return new Ring(clusterName, clusterId, epoch, redundancy, featureLevel, nodes, shards, tombstones, backups,
          moments, split, hasTaskSettings, formerKeys);
    } catch (IllegalArgumentException e) {
      throw new WireFormatException(e.getMessage());
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Ring ring && clusterName.equals(ring.clusterName) && clusterId.equals(ring.clusterId)
        && epoch == ring.epoch && redundancy == ring.redundancy && featureLevel == ring.featureLevel
        && nodes.equals(ring.nodes) && shards.equals(ring.shards)
        && tombstones.equals(ring.tombstones) && backups.equals(ring.backups) && moments.equals(ring.moments)
        && split.equals(ring.split) && hasTaskSettings == ring.hasTaskSettings && formerKeys == ring.formerKeys;
  }

  @Override
  public int hashCode() {
    return Objects.hash(clusterId, epoch);
  }

  @Override
  public String toString() {
    return "ring " + epoch + " of " + clusterName;
  }
}
