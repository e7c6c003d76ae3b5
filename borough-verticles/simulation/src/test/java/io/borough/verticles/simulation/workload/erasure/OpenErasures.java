package io.borough.verticles.simulation.workload.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.verticles.erasure.ErasureHost;
import io.borough.verticles.erasure.ErasureVerticle;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.storage.erasure.ErasureTable;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The open erasures in the stores of the running nodes. No shard exceeds its bound, and a metric shows their age. */
public record OpenErasures(SimulatedCluster cluster) {
  /** Returns those of all replicas, with the purges of views and after splits. */
  public List<OpenErasure> all() {
    return replicas().flatMap(replica -> replica.store().erasures().stream()).toList();
  }

  private Stream<Replica> replicas() {
    return cluster.running().stream().flatMap(node -> node.shards().replicas().all().stream());
  }

  /** Returns how many that drop each replica has. */
  LongStream counts() {
    return replicas().mapToLong(replica -> replica.store().erasures().stream().filter(OpenErasure::drops).count());
  }

  void check() {
    assertThat(counts()).as("the open erasures of shards").allMatch(open -> open <= ErasureTable.maxOpen(true));
    cluster.running().forEach(OpenErasures::checkAge);
  }

  private static void checkAge(SimulatedNode node) {
    long nowMs = node.life().clock().wallMs();
    long oldestMs = node.routes().ledBy(node.nodeId()).stream()
        .flatMap(led -> node.stores().erasures(led.shard()).stream()).filter(each -> !each.isOfSplit())
        .mapToLong(OpenErasure::timeMs).reduce(nowMs, Math::min);
    // The host has only what the metric reads.
    ErasureHost host = new ErasureHost(node.nodeId(), null, node.routes(), null, null, null, node.life().clock(),
        node.stores()::erasures, null, null);
    new ErasureVerticle(host, null).registerMetrics((name, text, value) ->
        assertThat(value.getAsLong()).as("%s of %s", name, node).isEqualTo((nowMs - oldestMs) / 1_000));
  }
}
