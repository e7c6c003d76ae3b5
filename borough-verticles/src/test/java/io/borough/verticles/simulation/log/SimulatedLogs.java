package io.borough.verticles.simulation.log;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardHost;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.loop.World;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** The logs of all nodes of one run, over all their lives, and the faults that only a log can have. */
public final class SimulatedLogs {
  private static final long PLENTY_BYTES = 1L << 40;

  private final World world;
  private final Network network;
  private final Map<UUID, RaftGroup> groups = new LinkedHashMap<>();
  private final Map<ShardId, RaftGroup> newest = new LinkedHashMap<>();
  private final Map<NodeId, Duration> applyDelays = new HashMap<>();
  private final Map<NodeId, Duration> submitDelays = new HashMap<>();
  private final Map<NodeId, Long> freeBytes = new HashMap<>();
  private final Map<NodeId, Long> directBytes = new HashMap<>();
  private final ErasureOrder erasures = new ErasureOrder();
  private final Disks disks;
  private final NavigableSet<Long> misdatedMs = new TreeSet<>();
  private double refusals;
  boolean hasLackedEntries;
  boolean keepsPurged = true;
  boolean lacksEntries;
  boolean failsPurges;

  /** Carries Raft's messages. */
  @FunctionalInterface
  public interface Network {
    /** Runs the arrival later as a task of the receiver's life, or loses it. It may overtake others. */
    void send(NodeId from, NodeId to, Runnable arrival);
  }

  public SimulatedLogs(World world, Network network) {
    this.world = world;
    this.network = network;
    this.disks = new Disks(world);
  }

  public Disks disks() {
    return disks;
  }

  public ErasureOrder erasures() {
    return erasures;
  }

  /** Returns the verticle for one life of a node. If the life is killed, the caller closes the stores. */
  public ShardHost verticle(Life life, RaftConfig config, Messenger messenger, ShardStores stores, PeerDirectory peers,
      RoutingTable routes, ShardFeatures.Setup features) {
    return new MemoryLogVerticle(this, life, config, messenger, stores, peers, routes, features);
  }

  /** Reads the entries that a log has handed to a backup, as {@link LogEntries#read} says. */
  public static void read(Path folder, long first, long last, LogEntries.Sink entries) throws IOException {
    ReplicaFiles.readEntries(folder, first, last, entries);
  }

  /** Returns the node that was elected last if it still leads and is ready, and otherwise null. */
  public NodeId leaderOf(ShardId shard) {
    RaftMember leader = newest.containsKey(shard) ? newest.get(shard).leader() : null;
    return leader == null ? null : leader.node;
  }

  /** Has a voter stand for election at once, and a few times more if it loses. Any other node does nothing. */
  public void elect(ShardId shard, NodeId node) {
    if (newest.containsKey(shard)) {
      newest.get(shard).elect(node);
    }
  }

  /** Returns whether every shard has a leader whose voters have all applied its whole log. */
  public boolean isSettled() {
    return newest.values().stream().allMatch(RaftGroup::isSettled);
  }

  /** Returns the time of the world at which an entry of a shard was committed, or the present time if it is not. */
  public long commitMs(ShardId shard, long index) {
    return newest.get(shard).commitMs(index);
  }

  void noteMisdatedEntry() {
    misdatedMs.add(world.nowMs());
  }

  /**
   * Returns whether, between two times of the world, a leader has logged an entry while it had no time of day from its
   * voters and went by a wrong clock. Nothing can date such an entry rightly.
   */
  public boolean hasMisdatedEntry(long fromMs, long toMs) {
    Long nextMs = misdatedMs.ceiling(fromMs);
    return nextMs != null && nextMs <= toMs;
  }

  /** Sets whether replicas keep the entries that they purge for the backup of the log, as within its limit of bytes. */
  public void setKeepsPurged(boolean keeps) {
    keepsPurged = keeps;
  }

  /** Sets whether all replicas lack the entries that the backup of the log wants, as beyond its limit of bytes. */
  public void setLacksEntries(boolean lacks) {
    lacksEntries = lacks;
  }

  /** Returns whether a replica has lacked entries that the backup of the log wanted, which may make a gap. */
  public boolean hasLackedEntries() {
    return hasLackedEntries;
  }

  /** Returns the content of the entries that a node's logs have not purged. */
  public Stream<byte[]> keptEntries(NodeId node) {
    return groups.values().stream().flatMap(group -> group.keptEntries(node));
  }

  /** Has a node apply each entry so long after its commit, until the delay is set to zero. */
  public void slowApply(NodeId node, Duration delay) {
    applyDelays.put(node, delay);
  }

  /** Delays a node's entries on their way to its logs, which may take them in a later term. Zero ends that. */
  public void slowSubmit(NodeId node, Duration delay) {
    submitDelays.put(node, delay);
  }

  /** Has leaders refuse a share of the entries as {@code OVERLOADED}, although they take the entries after those. */
  public void setRefusals(double share) {
    refusals = share;
  }

  /** Lets purges fail by chance. Each failure delays an erasure by a minute, so no bound on its duration holds. */
  public void setFailsPurges(boolean fails) {
    failsPurges = fails;
  }

  /** Ends the faults of the disks, and all delays and refusals for the entries to come. */
  public void calm() {
    applyDelays.clear();
    submitDelays.clear();
    refusals = 0;
    freeBytes.clear();
    disks.calm();
  }

  /** Sets what a node's disk reports as free. No write fails because of it. */
  public void setFreeBytes(NodeId node, long bytes) {
    world.expectError("DiskSpaceGuard: The disk has " + bytes + " bytes free");
    freeBytes.put(node, bytes);
  }

  /** Sets a node's limit of direct memory, from its next start on. */
  public void setDirectBytes(NodeId node, long bytes) {
    directBytes.put(node, bytes);
  }

  long freeBytes(NodeId node) {
    return freeBytes.getOrDefault(node, PLENTY_BYTES);
  }

  long directBytes(NodeId node) {
    return directBytes.getOrDefault(node, PLENTY_BYTES);
  }

  double refusals() {
    return refusals;
  }

  Duration applyDelay(NodeId node) {
    return applyDelays.getOrDefault(node, Duration.ZERO);
  }

  Duration submitDelay(NodeId node) {
    return submitDelays.getOrDefault(node, Duration.ZERO);
  }

  RaftGroup group(UUID groupId, ShardId shard) {
    return groups.computeIfAbsent(groupId, first -> {
      newest.put(shard, new RaftGroup(shard, world, network));
      return newest.get(shard);
    });
  }

  Optional<RaftGroup> find(UUID groupId) {
    return Optional.ofNullable(groups.get(groupId));
  }
}
