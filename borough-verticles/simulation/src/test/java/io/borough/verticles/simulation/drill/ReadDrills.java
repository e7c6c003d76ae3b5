package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A read waits for a majority's confirmation and for all that is committed, and for nothing else. */
final class ReadDrills {
  static final int MAX_READS = 16;

  private ReadDrills() {}

  /** A voter that does not answer delays the first read a little, and is then asked last. The leader stays. */
  static void silentVoter(Stage at) {
    final long term = at.replica(at.leader).role().term();
    at.cluster.network().cutBus(at.follower);
    at.succeeds(at.readAt(at.leader, false, 1_000), 150);
    at.succeeds(at.readAt(at.leader, false, 1_000), 10);
    at.pass(2 * at.electionMs + 2 * Stage.POLL_MS);
    assertThat(at.replica(at.leader).role().term()).isEqualTo(term);

    at.followers.forEach(at.cluster.network()::cutBus);
    Future<?> unconfirmed = at.readAt(at.leader, false, 3_000);
    at.pass(100);
    assertThat(unconfirmed.isComplete()).as("a read without a majority has ended").isFalse();
    at.cluster.network().calm();
    at.succeeds(unconfirmed, 200);
  }

  /** A leader that does not know of its successor serves no read, although it reaches the voters over the bus. */
  static void deposedLeader(Stage at) {
    at.cluster.network().cutLogs(at.leader);
    at.cluster.elect(Stage.SHARD, at.follower);
    at.happens("a follower is elected", 0, 100, at::hasNewLeader);
    at.fails(at.readAt(at.leader, false, 200), 200, ErrorCode.NO_QUORUM);
    List<Future<WireMessage>> waiting =
        Stream.generate(() -> at.readAt(at.leader, false, 10_000)).limit(MAX_READS).toList();
    at.fails(at.readAt(at.leader, false, 10_000), Stage.PROMPT_MS, ErrorCode.OVERLOADED);
    assertThat(at.leader.shards().readsWait(at.group)).isTrue();
    at.happens("the leader steps down", 0, 4 * at.electionMs, () -> !at.replica(at.leader).role().leads());
    waiting.forEach(read -> at.fails(read, Stage.POLL_MS, ErrorCode.NO_QUORUM, ErrorCode.NOT_LEADER));
    assertThat(at.leader.shards().readsWait(at.group)).isFalse();
  }

  /** Reads wait for the entries that were committed before them, until their deadline or their replica's end. */
  static void slowStore(Stage at) {
    at.cluster.logs().slowApply(at.leader.nodeId(), Duration.ofMillis(400));
    commit(at, "second");
    final Future<String> first = at.get();
    at.fails(at.readAt(at.leader, false, 150), 150, ErrorCode.READ_TIMEOUT);
    assertThat(at.succeeds(first, 350)).isEqualTo("second");

    final Future<Long> write = commit(at, "third");
    Future<?> read = at.readAt(at.leader, false, 5_000);
    at.pass(Stage.PROMPT_MS);
    at.cluster.logs().disks().failReplica(at.replica(at.leader), false);
    at.fails(read, Stage.PROMPT_MS, ErrorCode.NO_QUORUM, ErrorCode.NOT_LEADER);
    at.succeeds(write, 5_000);
  }

  /** Runs until a write is committed, and returns its future. */
  private static Future<Long> commit(Stage at, String value) {
    Replica leading = at.replica(at.leader);
    at.happens("no entry is in flight", 0, 1_000, leading.batcher()::isIdle);
    long before = leading.commitIndex();
    Future<Long> write = at.put(value);
    at.happens("the write is committed", 0, 1_000, () -> leading.commitIndex() > before);
    return write;
  }
}
