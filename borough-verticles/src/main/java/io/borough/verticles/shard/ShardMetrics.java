package io.borough.verticles.shard;

import io.borough.error.BoroughException;
import io.borough.impl.message.StatusMessages.ReplicaLag;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.verticles.metrics.GaugeFamily;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The size of each shard that this node leads, and the lag of its replicas. Both are measured only when they are read.
 *
 * <p>Thread: the event loop calls {@link #poll}; a worker reads, because a store's size needs a lock of the store.
 */
final class ShardMetrics implements MetricSource {
  private final long electionTimeoutMs;
  private final GaugeFamily bytes = new GaugeFamily("borough.shard.bytes", "Approximate bytes of a shard's data");
  private final GaugeFamily lags = new GaugeFamily("borough.shard.lag.entries",
      "Committed log entries that a replica lacks; -1 when it does not answer");
  private volatile Map<Replica, Quorum> led = Map.of();

  ShardMetrics(long electionTimeoutMs) {
    this.electionTimeoutMs = electionTimeoutMs;
  }

  /** Notes which shards this node leads, and their replicas. */
  void poll(Collection<Replica> groups) {
    Map<Replica, Quorum> now = new LinkedHashMap<>();
    groups.stream().filter(group -> group.role().ready())
        .forEach(group -> now.put(group, group.quorum()));
    if (now.equals(led)) {
      return;
    }
    led = now;
    Map<List<String>, LongSupplier> ofShards = new HashMap<>();
    Map<List<String>, LongSupplier> ofReplicas = new HashMap<>();
    now.forEach((group, members) -> {
      String shard = Integer.toString(group.shard().number());
      ofShards.put(List.of("shard", shard), () -> bytesOf(group));
      members.current().forEach(peer -> ofReplicas.put(
          List.of("shard", shard, "replica", PeerDirectory.nodeIdOf(peer).text()), () -> lagOf(group, peer)));
    });
    bytes.set(ofShards);
    lags.set(ofReplicas);
  }

  /** Returns the figures of the shards that this node leads. */
  List<ShardFigures> figures() {
    return led.keySet().stream().filter(group -> group.role().ready())
        .map(group -> new ShardFigures(group.shard(), bytesOf(group), group.peers().stream()
            .map(peer -> new ReplicaLag(PeerDirectory.nodeIdOf(peer), lagOf(group, peer))).toList()))
        .toList();
  }

  private static long bytesOf(Replica group) {
    try {
      return group.store().approximateBytes();
    } catch (BoroughException e) { // the replica has stopped since the last poll
      return 0;
    }
  }

  private long lagOf(Replica group, String peer) {
    return group.isClosed() ? -1 : group.lagOf(peer, electionTimeoutMs);
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(bytes);
    metrics.register(lags);
  }
}
