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
  void poll(Collection<Replica> replicas) {
    Map<Replica, Quorum> now = new LinkedHashMap<>();
    replicas.stream().filter(replica -> replica.role().ready())
        .forEach(replica -> now.put(replica, replica.quorum()));
    if (now.equals(led)) {
      return;
    }
    led = now;
    Map<List<String>, LongSupplier> ofShards = new HashMap<>();
    Map<List<String>, LongSupplier> ofReplicas = new HashMap<>();
    now.forEach((replica, members) -> {
      String shard = Integer.toString(replica.shard().number());
      ofShards.put(List.of("shard", shard), () -> bytesOf(replica));
      members.current().forEach(peer -> ofReplicas.put(
          List.of("shard", shard, "replica", PeerDirectory.nodeIdOf(peer).text()), () -> lagOf(replica, peer)));
    });
    bytes.set(ofShards);
    lags.set(ofReplicas);
  }

  /** Returns the figures of the shards that this node leads. */
  List<ShardFigures> figures() {
    return led.keySet().stream().filter(replica -> replica.role().ready())
        .map(replica -> new ShardFigures(replica.shard(), bytesOf(replica), replica.peers().stream()
            .map(peer -> new ReplicaLag(PeerDirectory.nodeIdOf(peer), lagOf(replica, peer))).toList()))
        .toList();
  }

  private static long bytesOf(Replica replica) {
    try {
      return replica.store().approximateBytes();
    } catch (BoroughException e) { // the replica has stopped since the last poll
      return 0;
    }
  }

  private long lagOf(Replica replica, String peer) {
    return replica.isClosed() ? -1 : replica.lagOf(peer, electionTimeoutMs);
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(bytes);
    metrics.register(lags);
  }
}
