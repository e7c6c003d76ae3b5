package io.borough.verticles.shard.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.statemachine.Untrimmed;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A leader finds its step from any ring, however old or new. */
@UnitTest
class SplitStepTest {
  private static final ShardId PARENT = ShardId.of(1);
  private static final ShardId CHILD = ShardId.of(2);
  private static final long TERM = 5;

  private final Ring before = new Ring("c", "id", 7, List.of(), List.of(row(ShardId.SYSTEM), row(PARENT)), List.of())
      .withFeatureLevel(FeatureLevel.NEWEST, List.of());
  private final RingSplit split = splitOf(before, Long.MIN_VALUE, CHILD);
  private final Ring open = before.withSplit(split);
  private final Ring committed = open.withSplit(split.ended(""));
  private final Ring abandoned = open.withSplit(split.ended("a node is down"));
  private final Arc whole = before.arcOf(PARENT);
  private final Arc lower = new Arc(0, Long.MAX_VALUE, split.number(), List.of(), List.of());
  private final Untrimmed half =
      new Untrimmed(0, -1, split.number(), split.groupId(), TERM, 40, false, Buffer.buffer());

  private static RingShard row(ShardId shard) {
    return new RingShard(shard, 0, new UUID(0, shard.number()), 1, null, List.of(new NodeId("n1")), null);
  }

  private static RingSplit splitOf(Ring ring, long point, ShardId child) {
    return new RingSplit(ring.epoch() + 1, PARENT, point, child, new UUID(1, ring.epoch()), RingSplit.State.OPEN, "");
  }

  @Test
  void noSeedIsAskedForInTheTermOfTheCut() {
    assertThat(SplitStep.of(open, PARENT, whole, null, TERM)).isEqualTo(SplitStep.NARROW);
    assertThat(SplitStep.of(open, PARENT, lower, half, TERM)).isEqualTo(SplitStep.END_TERM);
    assertThat(SplitStep.of(open, PARENT, lower, half, TERM + 1)).isEqualTo(SplitStep.DECIDE);
  }

  @Test
  void onlyTheRingsDecisionWidensOrTrims() {
    assertThat(SplitStep.of(before, PARENT, lower, half, TERM + 1)).isEqualTo(SplitStep.NONE);
    assertThat(SplitStep.of(abandoned, PARENT, lower, half, TERM)).isEqualTo(SplitStep.WIDEN);
    assertThat(SplitStep.of(committed, PARENT, lower, half, TERM + 1)).isEqualTo(SplitStep.TRIM);
    assertThat(SplitStep.of(committed, CHILD, lower, half, TERM + 1)).isEqualTo(SplitStep.TRIM);
  }

  @Test
  void aLeaderWithAnOldRingNeitherWidensNorCutsAgain() {
    for (Ring old : List.of(before, open)) {
      assertThat(SplitStep.of(old, PARENT, committed.arcOf(PARENT), null, TERM)).isEqualTo(SplitStep.NONE);
      assertThat(SplitStep.of(old, PARENT, abandoned.arcOf(PARENT), null, TERM)).isEqualTo(SplitStep.NONE);
    }
  }

  @Test
  void aStoreThatHasMissedItsSplitIsTrimmed() {
    assertThat(SplitStep.of(committed, PARENT, whole, null, TERM)).isEqualTo(SplitStep.TRIM);
  }

  /** The arc that ends the first split must be older than the second, or the store would refuse that one. */
  @Test
  void aSplitThatOpensBeforeTheLastOneIsTrimmedFollowsIt() {
    Ring next = committed.withSplit(splitOf(committed, 1L << 62, ShardId.of(3)));
    assertThat(SplitStep.of(next, PARENT, lower, half, TERM + 1)).isEqualTo(SplitStep.TRIM);
    assertThat(SplitStep.of(next, PARENT, next.arcOf(PARENT), null, TERM + 1)).isEqualTo(SplitStep.NARROW);
  }
}
