package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ScanOptions;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.LeadershipClaim;
import io.borough.impl.message.RaftMessages.TermsConfirmed;
import io.borough.impl.message.RaftRole;
import io.borough.impl.message.StatusMessages.PartitionLoad;
import io.borough.impl.message.StatusMessages.ReplicaLag;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.impl.topology.ShardId;
import io.borough.info.PartitionInfo;
import io.borough.info.ReplicaInfo;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.Life;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a node tells of its shards, their replicas and their time is true. */
final class StatusDrills {
  private StatusDrills() {}

  static void figures(Stage at) {
    final long writes = at.metric(at.leader, "raft.writes.total");
    final long reads = at.metric(at.leader, "raft.reads.total");
    at.settle();
    at.pass(at.electionMs + Stage.POLL_MS);
    for (SimulatedNode node : at.cluster.nodes()) {
      List<ShardId> led =
          Stream.of(ShardId.SYSTEM, Stage.SHARD).filter(shard -> at.cluster.leaderOf(shard) == node).toList();
      assertThat(at.metric(node, "shards.held")).isEqualTo(2);
      assertThat(at.metric(node, "shards.led")).isEqualTo(led.size());
      assertThat(at.metric(node, "raft.writes.waiting")).isZero();
      assertThat(node.shards().ledShards()).extracting(ShardFigures::shard).containsExactlyInAnyOrderElementsOf(led);
      assertThat(node.routes().leaderOf(Stage.SHARD).nodeId()).isEqualTo(at.leader.nodeId());
    }
    requireLag(at, 0, 0);

    at.cluster.logs().slowApply(at.follower.nodeId(), Duration.ofMillis(3 * at.electionMs));
    at.succeeds(at.put("second"), Stage.PROMPT_MS);
    at.succeeds(at.get(), Stage.PROMPT_MS);
    assertThat(at.metric(at.leader, "raft.writes.total")).isGreaterThan(writes);
    assertThat(at.metric(at.leader, "raft.reads.total")).isGreaterThan(reads);
    at.pass(at.electionMs / 2 + Stage.PROMPT_MS);
    requireLag(at, 0, 1);
    at.cluster.network().isolate(at.follower);
    at.succeeds(at.put("third"), Stage.PROMPT_MS);
    at.pass(at.electionMs + Stage.PROMPT_MS);
    requireLag(at, 1, -1);
    at.pass(at.electionMs);
    requireLag(at, -1, -1);
  }

  /** The leader counts each read, scan and write once for its partition, and no local read. */
  static void busyPartitions(Stage at) {
    at.pass(10_000); // the counts of earlier drills expire
    at.succeeds(at.put("counted"), Stage.PROMPT_MS);
    at.succeeds(at.get(), Stage.PROMPT_MS);
    at.succeeds(at.readAt(at.leader, true, 1_000), Stage.PROMPT_MS);
    at.succeeds(at.bystander.call(node -> node.partition(Stage.PARTITION).scan(new ScanOptions())
        .collect(Collectors.counting())), Stage.PROMPT_MS);
    List<PartitionLoad> loads = at.leader.shards().busy().loads();
    assertThat(loads).extracting(PartitionLoad::partition).containsOnly(Stage.PARTITION);
    long writes = loads.stream().mapToLong(PartitionLoad::writes).sum();
    assertThat(writes).as("one write in five to ten seconds, by the minute").isBetween(6L, 12L);
    assertThat(loads.stream().mapToLong(PartitionLoad::reads).sum()).isBetween(2 * writes - 2, 2 * writes + 2);
  }

  /** A replica confirms only its own term. A leader that steps down leaves its routes before it knows another one. */
  static void lostLeadership(Stage at) {
    long term = at.replica(at.leader).role().term();
    ConfirmTerms claims = new ConfirmTerms(List.of(new LeadershipClaim(at.group, term - 1),
        new LeadershipClaim(at.group, term), new LeadershipClaim(at.group, term + 1),
        new LeadershipClaim(new UUID(1, 1), term)));
    assertThat(at.succeeds(at.<TermsConfirmed>send(at.follower, claims, 1_000), Stage.PROMPT_MS).confirmed())
        .containsExactly(false, true, false, false);
    at.cluster.network().isolate(at.leader);
    at.happens("the leader steps down", 0, 4 * at.electionMs, () -> !at.replica(at.leader).role().leads());
    at.pass(Stage.POLL_MS);
    assertThat(at.leader.routes().leaderOf(Stage.SHARD)).isNull();
    assertThat(at.leader.shards().ledShards()).extracting(ShardFigures::shard).doesNotContain(Stage.SHARD);
    at.fails(at.readAt(at.leader, false, 1_000), Stage.PROMPT_MS, ErrorCode.NO_QUORUM);
  }

  /** Requires the first follower's lags: of its commits in the leader's figures, and of its store in an info. */
  private static void requireLag(Stage at, long ofCommits, long ofStore) {
    for (ReplicaLag lag : at.leader.shards().ledShards().stream().filter(led -> led.shard().equals(Stage.SHARD))
        .findFirst().orElseThrow().lags()) {
      assertThat(lag.entries()).isEqualTo(lag.nodeId().equals(at.follower.nodeId()) ? ofCommits : 0);
    }
    Replica leading = at.replica(at.leader);
    PartitionInfo info = at.succeeds(at.bystander.call(node -> node.partition(Stage.PARTITION).info()),
        (ofStore < 0 ? 1_000 : 0) + Stage.PROMPT_MS);
    assertThat(info.leader()).isEqualTo(at.leader.nodeId().text());
    assertThat(info.term()).isEqualTo(leading.role().term());
    assertThat(info.replicas()).isEqualTo(at.row().replicas().stream().sorted().map(at.cluster::node).map(node -> {
      long lag = node == at.follower ? ofStore : 0;
      RaftRole role = lag < 0 ? RaftRole.UNREACHABLE : node == at.leader ? RaftRole.LEADER : RaftRole.FOLLOWER;
      return new ReplicaInfo(node.nodeId().text(), role.shown(), lag < 0 ? -1 : leading.commitIndex() - lag, lag);
    }).toList());
  }

  /** One wrong clock moves neither the log's time nor the time of day that the leader knows. All clocks do. */
  static void wrongClock(Stage at) {
    long hourMs = at.random.nextBoolean() ? 3_600_000 : -3_600_000;
    (at.random.nextBoolean() ? at.leader : at.follower).skew(hourMs);
    requireTime(at, 0);
    at.cluster.nodes().forEach(node -> node.skew(300));
    requireTime(at, 300);
    at.cluster.nodes().forEach(node -> node.skew(0));
  }

  private static void requireTime(Stage at, long aheadMs) {
    at.pass(10_000 + Stage.POLL_MS); // the voters ask one another again
    Replica leading = at.replica(at.leader);
    long trueMs = Life.EPOCH.toEpochMilli() + at.cluster.world().nowMs();
    assertThat(leading.clockMs() + leading.clockLagMs() - trueMs).isBetween(aheadMs - 5, aheadMs + 5);
    assertThat(leading.clockMs() - trueMs).isLessThan(aheadMs + 5);
  }
}
