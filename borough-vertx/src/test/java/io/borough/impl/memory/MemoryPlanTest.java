package io.borough.impl.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import org.junit.jupiter.api.Test;

/** Operators size their nodes by these numbers. */
@UnitTest
class MemoryPlanTest {
  private static final long MIB = 1 << 20;

  private final MemoryPlan plan = new MemoryPlan(256 * MIB);

  @Test
  void aHeapOf256MibHasTheseLimits() {
    assertThat(plan.budgetBytes()).isEqualTo(64 * MIB);
    assertThat(plan.unfinishedFrameBytes()).isEqualTo(32 * MIB);
    assertThat(plan.clientConnections(128 * 1_024)).isEqualTo(512);
    assertThat(plan.waitingMessages()).isEqualTo(32_768);
    assertThat(plan.idleActorBytes()).isEqualTo(32 << 20);
    assertThat(plan.activeActorBytes()).isEqualTo(32 << 20);
    assertThat(plan.streamingActorBytes()).isEqualTo(64 << 20);
    assertThat(plan.actorCacheBytes()).isEqualTo(8 * MIB);
    assertThat(plan.queuedWriteBytes()).isEqualTo(8 * MIB);
    assertThat(plan.appendBytes()).isEqualTo(16 * MIB);
    assertThat(plan.entriesBetweenSnapshots()).isEqualTo(32_768);
  }

  @Test
  void theCachedLogsOfAnyNumberOfReplicasTakeAnEighthOfTheHeapAtMost() {
    assertThat(plan.cachedLogBytes(0)).isEqualTo(4 * MIB);
    for (int replicas = 1; replicas <= 1_024; replicas++) {
      assertThat(2 * replicas * plan.cachedLogBytes(replicas)).isLessThanOrEqualTo(32 * MIB);
    }
  }

  @Test
  void aBudgetOf320MibHasTheseLimits() {
    long budget = 320 * MIB;
    assertThat(MemoryPlan.overdraftBytes(budget)).isEqualTo(40 * MIB);
    assertThat(MemoryPlan.scarceBytes(budget)).isEqualTo(160 * MIB);
    assertThat(MemoryPlan.clientBacklogBytes(budget)).isEqualTo(240 * MIB);
    assertThat(MemoryPlan.unreadAnswerBytes((long) (MemoryPlan.PEER_SHARE * budget))).isEqualTo(240 * MIB);
    assertThat(MemoryPlan.laneBytes(budget)).isEqualTo(480 * MIB);
    assertThat(MemoryPlan.actorQueueBytes(budget)).isEqualTo(32 * MIB);
    assertThat(MemoryPlan.expectedReplyBytes(budget)).isEqualTo(160 * MIB);
    assertThat(MemoryPlan.uncountedReadBytes(budget)).isEqualTo(10 * MIB);
    assertThat(MemoryPlan.unexpectedReadBytes(budget)).isEqualTo(40 * MIB);
  }
}
