package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.BoroughException;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardService;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Checks of exact times and counts, which hold only while a cluster has no faults and keeps its leaders. */
record WorkDrills(Users users) {

  /** What a few writes and the late futures of an application add to a time. */
  static final long SLACK_MS = 50;

  private static final int ATTEMPTS = 3;

  /** Runs a check, and repeats one that fails, because a move or an election may still follow the faults. */
  void run(Runnable check) {
    for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
      try {
        check.run();
        return;
      } catch (AssertionError | BoroughException failure) {
        users.cluster().world().trace().note("run", "a drill is repeated: " + failure);
        users.cluster().runFor(Duration.ofSeconds(15L * attempt));
        users.cluster().awaitSettled();
      }
    }
    check.run();
  }

  /** Runs the world until a condition holds, which must not take long. */
  void await(String what, BooleanSupplier condition) {
    for (int polls = 0; polls < 2_000 && !condition.getAsBoolean(); polls++) {
      users.cluster().runFor(Duration.ofMillis(10));
    }
    assertThat(condition.getAsBoolean()).as(what).isTrue();
  }

  /** Waits until the sum of a metric over the nodes has a least value. Other workloads may add to it. */
  void awaitMetric(String name, long least) {
    await(name + " reaches " + least, () -> metric(name) >= least);
  }

  /** Returns the sum of a metric of the shards over the nodes. */
  long metric(String name) {
    AtomicLong sum = new AtomicLong();
    for (SimulatedNode node : users.cluster().running()) {
      node.shards().registerMetrics((String each, String description, LongSupplier value) ->
          sum.addAndGet(each.equals(name) ? value.getAsLong() : 0));
    }
    return sum.get();
  }

  /** Waits until a partition's leader names it, or does not, among those that need an operator's attention. */
  void awaitNamed(String partition, boolean named, Function<ShardFeatures, Affected> affected) {
    await(partition + " is named: " + named,
        () -> affected.apply(shardsOf(partition).features()).partitions().contains(partition) == named);
  }

  private ShardService shardsOf(String partition) {
    SimulatedNode node = users.cluster().leaderOf(partition);
    assertThat(node).as("the leader of %s", partition).isNotNull();
    return node.shards();
  }

  /** Returns the replica that leads a partition's shard. */
  Replica leaderOf(String partition) {
    return shardsOf(partition).replicas().of(users.cluster().ring().shardOf(partition).groupId());
  }

  /**
   * Returns by how much a partition's delays are too long while its log's clock catches up with the nodes' clocks,
   * since the log records that lag only in steps. The result may become too small by a percent of the time that passes.
   */
  long driftMs(String partition) {
    Replica leader = leaderOf(partition);
    assertThat(leader.clockLagMs()).as("the lag of the clock of %s", partition).isNotNull();
    long driftMs = leader.appliedClockLagMs() - leader.clockLagMs();
    assertThat(driftMs).as("the error of the recorded lag").isBetween(-300L, TurnLog.CLOCK_ERROR_MS + SLACK_MS);
    return Math.max(0, driftMs);
  }

  /** Returns a pause after a failed turn that had some failures before it. Others differ by up to a third. */
  long pauseMs(int failures) {
    return StoredTimer.pauseMs(failures, users.random());
  }

  /** Returns whether the run has such short pauses that a turn soon fails often enough to be stuck. */
  boolean hasShortPauses() {
    return pauseMs(9) <= 300;
  }

  /** Checks the time between a failed turn and its next run. */
  void assertPause(long ms, int failuresBefore, long lateMs) {
    long pauseMs = pauseMs(failuresBefore);
    assertThat(ms).as("the pause after failure %d", failuresBefore + 1)
        .isBetween(pauseMs * 3 / 4 - SLACK_MS, Math.min(pauseMs * 4 / 3, 1_000L << failuresBefore) + lateMs);
  }
}
