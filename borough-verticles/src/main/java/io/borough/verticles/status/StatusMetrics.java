package io.borough.verticles.status;

import io.borough.info.NodeState;
import io.borough.info.ShardInfo;
import io.borough.verticles.metrics.GaugeFamily;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.status.Concern.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * A node's readiness and its judgement of the cluster at one moment, as metrics for alerts. Every kind, state and shard
 * has a series, also when its value is 0. Pure.
 *
 * @param status null while the node does not know the ring
 */
public record StatusMetrics(boolean ready, ClusterStatus status) implements MetricSource {
  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.ready", "1 when the node is ready", () -> ready ? 1 : 0);
    if (status != null) {
      show(metrics, new GaugeFamily("borough.attention", "Items that need an operator"), attention());
      show(metrics, new GaugeFamily("borough.nodes", "Nodes of the cluster's ring"), nodes());
      show(metrics, new GaugeFamily("borough.shard.moving", "1 while a replica of the shard moves"), moves());
    }
  }

  private static void show(MetricRegistrar metrics, GaugeFamily family, Map<List<String>, LongSupplier> gauges) {
    family.set(gauges);
    metrics.register(family);
  }

  private Map<List<String>, LongSupplier> attention() {
    List<Concern> concerns = Attention.of(status);
    Map<List<String>, LongSupplier> gauges = new HashMap<>();
    for (Kind kind : Kind.values()) {
      for (boolean critical : List.of(false, true)) {
        gauges.put(List.of("kind", kind.name(), "severity", critical ? "critical" : "warning"),
            () -> concerns.stream().filter(each -> each.kind() == kind && each.critical() == critical).count());
      }
    }
    return gauges;
  }

  private Map<List<String>, LongSupplier> nodes() {
    Map<List<String>, LongSupplier> gauges = new HashMap<>();
    for (NodeState state : NodeState.values()) {
      gauges.put(List.of("state", state.name()),
          () -> status.ring().nodes().stream().filter(node -> node.state() == state).count());
    }
    return gauges;
  }

  private Map<List<String>, LongSupplier> moves() {
    Map<List<String>, LongSupplier> gauges = new HashMap<>();
    for (ShardInfo shard : status.ring().shards()) {
      gauges.put(List.of("shard", Integer.toString(shard.shard())), () -> shard.move() == null ? 0 : 1);
    }
    return gauges;
  }
}
