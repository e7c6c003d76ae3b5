package io.borough.verticles.shard;

import io.borough.error.BoroughException;
import io.borough.impl.message.StatusMessages.ReplicaLag;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.verticles.metrics.GaugeFamily;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.peer.RaftPeers;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The size of each shard that this node leads, and the lag of its replicas. Both are measured only when they are read.
 *
 * <p>Thread: the event loop calls {@link #poll}; a worker reads, because a store's size needs a lock of the store.
 */
public final class ShardMetrics implements MetricSource {
  private final long electionTimeoutMs;
  private final GaugeFamily bytes = new GaugeFamily("borough.shard.bytes", "Approximate bytes of a shard's data");
  private final GaugeFamily lags = new GaugeFamily("borough.shard.lag.entries",
      "Committed log entries that a replica lacks; -1 when it does not answer");
  private volatile Map<HostedGroup, RaftConfiguration> led = Map.of();

  public ShardMetrics(long electionTimeoutMs) {
    this.electionTimeoutMs = electionTimeoutMs;
  }

  /** Notes which shards this node leads, and their replicas. */
  public void poll(Collection<HostedGroup> groups) {
    Map<HostedGroup, RaftConfiguration> now = new HashMap<>();
    groups.stream().filter(group -> group.role().ready())
        .forEach(group -> now.put(group, group.division().getRaftConf()));
    if (now.equals(led)) {
      return;
    }
    led = now;
    Map<List<String>, LongSupplier> ofShards = new HashMap<>();
    Map<List<String>, LongSupplier> ofReplicas = new HashMap<>();
    now.forEach((group, members) -> {
      String shard = Integer.toString(group.shard().number());
      ofShards.put(List.of("shard", shard), () -> bytesOf(group));
      members.getCurrentPeers().forEach(peer -> ofReplicas.put(
          List.of("shard", shard, "replica", RaftPeers.nodeIdOf(peer).text()), () -> lagOf(group, peer)));
    });
    bytes.set(ofShards);
    lags.set(ofReplicas);
  }

  /** Returns the figures of the shards that this node leads. */
  public List<ShardFigures> figures() {
    return led.keySet().stream().filter(group -> group.role().ready())
        .map(group -> new ShardFigures(group.shard(), bytesOf(group),
            group.peers().stream().map(peer -> new ReplicaLag(RaftPeers.nodeIdOf(peer), lagOf(group, peer))).toList()))
        .toList();
  }

  private static long bytesOf(HostedGroup group) {
    try {
      return group.stateMachine().store().approximateBytes();
    } catch (BoroughException e) { // the replica has stopped since the last poll
      return 0;
    }
  }

  private long lagOf(HostedGroup group, RaftPeer peer) {
    return group.isClosed() ? -1 : group.lagOf(peer.getId(), electionTimeoutMs);
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(bytes);
    metrics.register(lags);
  }
}
