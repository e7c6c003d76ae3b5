package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.KeyRange;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.verticles.shard.replica.DiskSpaceGuard;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/** Writes fail with {@code DISK_FULL} exactly when the leader or a needed follower lacks space. Removals go on. */
final class DiskDrills {
  static final long MIN_BYTES = 8 << 20;
  private static final long LOW_BYTES = DiskSpaceGuard.MIN_REMOVAL_BYTES; // just enough for removals
  private static final long NOTICE_MS = 1_000 + Stage.POLL_MS;

  private DiskDrills() {}

  static void fullFollowers(Stage at) {
    setFree(at, List.of(at.follower), MIN_BYTES - 1);
    assertThat(at.succeeds(at.cluster.split(Stage.SHARD), 11_000).failure()).contains(at.follower.nodeId().text());
    at.succeeds(at.put("held back"), Stage.PROMPT_MS);
    at.pass(at.electionMs);
    assertThat(at.replica(at.follower).commitIndex()).isLessThan(at.replica(at.leader).commitIndex());

    List<SimulatedNode> needed = at.followers.subList(0, (at.followers.size() + 2) / 2);
    List<SimulatedNode> full = at.random.nextBoolean() ? needed : List.of(at.follower);
    needed.stream().filter(node -> !full.contains(node)).forEach(at.cluster.network()::cutLogs);
    at.pass(2 * at.electionMs);
    takesOnlyRemovals(at, full);
    at.cluster.network().calm();
    setFree(at, full, Long.MAX_VALUE);
    at.pass(3_000); // the reports expire
    at.succeeds(at.put("free"), Stage.PROMPT_MS);
  }

  /** Writes resume when the minimum has been free for ten seconds, or at once with a quarter more. */
  static void fullLeader(Stage at) {
    takesOnlyRemovals(at, List.of(at.leader));
    boolean hasPlenty = at.random.nextBoolean();
    at.cluster.logs().setFreeBytes(at.leader.nodeId(), hasPlenty ? MIN_BYTES + MIN_BYTES / 4 : MIN_BYTES);
    at.happens("the disk has space", hasPlenty ? 0 : 9_000, (hasPlenty ? 1_000 : 10_000) + Stage.PROMPT_MS,
        () -> !at.leader.shards().space().isFull());
    at.succeeds(at.put("free"), Stage.PROMPT_MS);
    assertThat(at.leader.shards().space().isNearlyFull()).isTrue();
    assertThat(at.bystander.shards().space().isNearlyFull()).isFalse();
  }

  private static void takesOnlyRemovals(Stage at, List<SimulatedNode> full) {
    setFree(at, full, LOW_BYTES);
    at.fails(at.put("refused"), Stage.PROMPT_MS, ErrorCode.DISK_FULL);
    at.succeeds(at.delete(), at.electionMs);
    tellsRemovals(at);
    setFree(at, full, LOW_BYTES - 1);
    at.fails(at.delete(), Stage.PROMPT_MS, ErrorCode.DISK_FULL);
    assertThat(at.succeeds(at.get(), Stage.PROMPT_MS)).isEqualTo("null");
  }

  /** A write passes only if each of its parts removes. */
  private static void tellsRemovals(Stage at) {
    Buffer key = Buffer.buffer("absent");
    List<Function<Partition, Future<Long>>> storing = List.of(
        partition -> partition.batch().put(key, key, Duration.ofSeconds(1)).delete(key).write(),
        partition -> partition.setTimer("absent", Instant.EPOCH, Payload.of(null)),
        partition -> partition.retryDeadLetter(1));
    List<Function<Partition, Future<Long>>> removing = List.of(Partition::drop,
        partition -> partition.clear(KeyRange.all()),
        partition -> partition.cancelTimer("absent"),
        partition -> partition.cancelTask("absent"));
    storing.forEach(write -> at.fails(make(at, write), Stage.PROMPT_MS, ErrorCode.DISK_FULL));
    removing.forEach(write -> at.succeeds(make(at, write), at.electionMs));
    at.fails(make(at, partition -> partition.dropDeadLetter(1)), at.electionMs, ErrorCode.NOT_FOUND);
  }

  private static Future<Long> make(Stage at, Function<Partition, Future<Long>> write) {
    return at.bystander.call(node -> write.apply(node.partition("removals")));
  }

  private static void setFree(Stage at, List<SimulatedNode> nodes, long bytes) {
    nodes.forEach(node -> at.cluster.logs().setFreeBytes(node.nodeId(), bytes));
    at.pass(NOTICE_MS);
  }
}
