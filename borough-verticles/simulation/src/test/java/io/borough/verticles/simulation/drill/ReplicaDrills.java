package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.CloseGroup;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.message.RaftMessages.DigestsRequest;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.ReplicaDiverged;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.PlacementOptions;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.log.Disks;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A replica that fails is opened again, one that differs is rebuilt, and no late message harms an intact one. */
final class ReplicaDrills {
  static final long AUDIT_MS = 2_000;
  private static final long TICK_MS = PlacementOptions.DEFAULT_TICK_MS + Stage.PROMPT_MS;

  private ReplicaDrills() {}

  /** The pauses before the openings double. After the last one the replica is given up, unless its disk is full. */
  static void reopen(Stage at) {
    Disks disks = at.cluster.logs().disks();
    for (int failures = 1; failures <= 2; failures++) {
      Replica failed = at.replica(at.follower);
      disks.failReplica(failed, false);
      at.pass(1);
      at.fails(at.readAt(at.follower, true, 1_000), Stage.PROMPT_MS, ErrorCode.UNAVAILABLE);
      assertThat(at.metric(at.follower, "replicas.failed.total")).isEqualTo(failures);
      at.happens("the replica is opened again", 1_000L * failures - Stage.PROMPT_MS, 1_000L * failures + 2 * TICK_MS,
          () -> at.replica(at.follower) != failed);
    }
    if (at.random.nextInt(3) == 0) { // in some runs only, because it takes three minutes
      boolean isFull = at.random.nextBoolean();
      at.cluster.logs().setFreeBytes(at.follower.nodeId(), isFull ? 0 : Long.MAX_VALUE);
      disks.setRefusing(at.follower.nodeId(), true);
      disks.failReplica(at.replica(at.follower), false);
      long epoch = at.row().epoch();
      at.pass(178_000);
      assertThat(at.row().epoch()).isEqualTo(epoch);
      at.pass(10_000);
      assertThat(at.row().epoch() == epoch).as("the replica is kept").isEqualTo(isFull);
    }
  }

  /** Placement's messages may arrive twice, or when they are out of date. */
  static void lateMessages(Stage at) {
    List<NodeId> voters = at.row().replicas();
    List<RingNode> nodes = voters.stream().map(at.cluster.ring()::node).toList();
    List<RingNode> fewer = nodes.subList(0, nodes.size() - 1);
    at.succeeds(at.send(at.leader, new ChangeGroup(Stage.SHARD, List.of(), nodes), 1_000), Stage.PROMPT_MS);
    at.refuses(at.follower, new ChangeGroup(Stage.SHARD, voters, fewer), ErrorCode.NOT_LEADER);
    at.refuses(at.leader, new ChangeGroup(Stage.SHARD, voters.subList(0, 2), fewer), ErrorCode.STALE_EPOCH);
    at.refuses(at.leader, new ChangeGroup(Stage.SHARD, voters, nodes.subList(0, 1)), ErrorCode.INVALID_ARGUMENT);
    at.refuses(at.leader, new CloseGroup(at.group), ErrorCode.UNAVAILABLE);
    UUID unknown = new UUID(1, 1);
    at.refuses(at.follower, new OpenGroup(Stage.SHARD, unknown, List.of()), ErrorCode.STALE_EPOCH);
    at.refuses(at.follower, new ReplicaRequest(ShardId.of(9)), ErrorCode.STALE_EPOCH);

    Replica intact = at.replica(at.follower);
    List<WireMessage> harmless = new ArrayList<>(List.of(new OpenGroup(Stage.SHARD, at.group, List.of()),
        new CloseGroup(unknown), new DigestsRequest(unknown), new ReplicaDiverged(unknown, new Digest(0, 1)),
        new ReplicaDiverged(at.group, new Digest(Long.MAX_VALUE, 1))));
    intact.store().digests().forEach(own -> harmless.add(new ReplicaDiverged(at.group, own)));
    harmless.forEach(message -> at.succeeds(at.send(at.follower, message, 1_000), Stage.PROMPT_MS));
    assertThat(at.replica(at.follower)).isSameAs(intact);

    // The replica has become a voter after the entry by which the sender takes it for removed.
    at.refuses(at.follower, new CloseGroup(at.group, intact.role().term(), intact.quorum().index() - 1),
        ErrorCode.UNAVAILABLE);
    assertThat(at.replica(at.follower).isMember()).isTrue();

    at.followers.forEach(node -> at.cluster.network().slow(at.leader, node, Duration.ofMillis(100)));
    ChangeGroup removal = new ChangeGroup(Stage.SHARD, voters, fewer);
    final Future<?> removed = at.send(at.leader, removal, 1_000);
    at.pass(Stage.PROMPT_MS);
    at.refuses(at.leader, removal, ErrorCode.UNAVAILABLE);
    at.succeeds(removed, 300);
    at.happens("the ring has the removal", 0, 5_000, () -> at.row().replicas().size() < voters.size());
  }

  /** Callers are told when a replica does not open for 25 s. It is used when it opens after all. */
  static void hangingDisk(Stage at) {
    at.cluster.await(at.follower.stop()); // so that the pauses begin anew
    at.settle();
    Replica before = at.replica(at.follower);
    at.cluster.logs().disks().setHanging(at.follower.nodeId(), true);
    at.cluster.logs().disks().failReplica(before, false);
    at.pass(1_000 + 2 * TICK_MS);
    Future<?> opened = at.send(at.follower, new OpenGroup(Stage.SHARD, at.group, List.of()), 30_000);
    at.refuses(at.follower, new CloseGroup(at.group), ErrorCode.UNAVAILABLE);
    at.happens("the opening is late", 23_000, 25_500, opened::isComplete);
    at.fails(opened, 0, ErrorCode.STORAGE_FAILED);
    at.cluster.logs().disks().setHanging(at.follower.nodeId(), false);
    at.happens("the replica opens", 0, Stage.PROMPT_MS, () -> at.replica(at.follower) != before);
  }

  /** The next audit stops a replica that has applied other bytes, and no other. Placement then rebuilds it. */
  static void divergence(Stage at) {
    SimulatedNode victim = at.random.nextBoolean() ? at.leader : at.follower;
    Replica odd = at.replica(victim);
    at.cluster.logs().disks().misapply(odd, "right", "wrong");
    at.succeeds(at.put("right"), Stage.PROMPT_MS);
    long index = at.replica(at.leader).appliedIndex();
    while (!odd.isClosed() && odd.store().digests().stream().noneMatch(digest -> digest.index() >= index)) {
      at.succeeds(at.bystander.call(node -> node.partition("other").put(Buffer.buffer(), Buffer.buffer())), 5_000);
    }
    at.happens("the replica stops", 0, AUDIT_MS + at.electionMs, odd::isClosed);
    assertThat(at.cluster.nodes()).filteredOn(node -> at.replica(node).isClosed()).containsExactly(victim);
    assertThat(at.metric(at.leader, "replicas.differing")).isOne();
    at.happens("the replica is deleted", 0, 10_000, () -> at.replica(victim) != odd);
    at.settle();
    assertThat(at.succeeds(at.get(), 1_000)).isEqualTo("right");
  }
}
