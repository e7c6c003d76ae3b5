package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.options.RaftOptions;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** A split without faults is committed promptly. One that a replica cannot follow is abandoned, and changes nothing. */
final class SplitDrills {
  private static final int PARTITIONS = 8;

  private SplitDrills() {}

  static void abandoned(Stage at) {
    write(at);
    SimulatedNode slow = at.cluster.leaderOf(ShardId.SYSTEM) == at.follower ? at.bystander : at.follower;
    at.cluster.logs().slowApply(slow.nodeId(), Duration.ofMillis(3_500));
    assertThat(at.succeeds(at.cluster.split(Stage.SHARD), 6_500).failure()).contains("behind its leader");
    read(at);
    at.settle();

    long twoReplicas = 3L * new RaftOptions().getMaxEntryBytes();
    for (long directBytes : List.of(twoReplicas, 4L * new RaftOptions().getMaxEntryBytes())) {
      at.cluster.logs().setDirectBytes(at.follower.nodeId(), directBytes);
      at.cluster.await(at.follower.stop());
      at.settle();
      if (directBytes == twoReplicas) {
        assertThat(at.succeeds(at.cluster.split(Stage.SHARD), 1_000).failure()).contains("direct memory");
      }
    }
  }

  /** The parent's leader is elected in the child before any election timeout, and both halves trim at once. */
  static void committed(Stage at) {
    final long term = at.replica(at.leader).role().term();
    final Future<?> open = at.request(4_000); // which the split does not wait for
    at.pass(200);
    RingSplit split = at.succeeds(at.cluster.split(Stage.SHARD), 1_000);
    assertThat(split.failure()).isEmpty();
    at.happens("the child has a leader", 0, 80, () -> at.cluster.leaderOf(split.child()) != null);
    assertThat(at.cluster.leaderOf(split.child())).isSameAs(at.leader);
    assertThat(at.replica(at.leader).role().term()).isGreaterThan(term);
    at.happens("both halves are trimmed", 0, 1_500, () -> at.cluster.nodes().stream()
        .flatMap(node -> node.shards().replicas().all().stream()).noneMatch(Replica::isUntrimmed));
    at.succeeds(open, 4_000);
    read(at);
  }

  private static void write(Stage at) {
    IntStream.range(0, PARTITIONS).mapToObj(each -> "half/" + each).forEach(name -> at.succeeds(
        at.bystander.call(node -> node.partition(name).put(Buffer.buffer(), Buffer.buffer(name))), Stage.PROMPT_MS));
    at.pass(at.electionMs);
  }

  private static void read(Stage at) {
    IntStream.range(0, PARTITIONS).mapToObj(each -> "half/" + each).forEach(name -> assertThat(at.succeeds(
        at.bystander.call(node -> node.partition(name).get(Buffer.buffer())), 500).toString()).isEqualTo(name));
  }
}
