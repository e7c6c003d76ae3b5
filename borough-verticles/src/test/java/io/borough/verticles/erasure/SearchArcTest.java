package io.borough.verticles.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@UnitTest
class SearchArcTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final Ring UNSPLIT = new Ring("c", "id", 1, List.of(), List.of(row(0, 0), row(1, 0), row(2, 100)),
      List.of()).withFeatureLevel(FeatureLevel.LEVEL_12, List.of());
  private static final Ring SPLIT =
      UNSPLIT.withSplit(new RingSplit(3, SHARD, 50, ShardId.of(3), new UUID(1, 3), RingSplit.State.COMMITTED, ""));

  private static RingShard row(int shard, long arcStart) {
    return new RingShard(ShardId.of(shard), arcStart, new UUID(1, shard), 1, null, List.of(new NodeId("a")), null);
  }

  private static void assertSearch(Ring ring, Arc stored, long shards, boolean mayShrink) {
    SearchArc search = new SearchArc(ring, SHARD, stored);
    assertThat(search.shardCount()).isEqualTo(shards);
    assertThat(search.mayShrink()).isEqualTo(mayShrink);
  }

  @Test
  void aSplitShardAsksTheOtherHalfUntilItHasLoggedItsOwnArc() {
    assertSearch(UNSPLIT, UNSPLIT.arcOf(SHARD), 1, false);
    assertSearch(SPLIT, UNSPLIT.arcOf(SHARD), 2, true);
    assertSearch(SPLIT, SPLIT.arcOf(SHARD), 1, false);
  }

  @Test
  void aStoreOfLevel11AsksAllShardsAfterAnySplit() {
    assertSearch(UNSPLIT, null, 1, true);
    assertSearch(SPLIT, null, 3, true);
  }

  @Test
  void aRestoreOrARecoveryVoidsTheStoredArc() {
    Ring leapt = SPLIT.withEpoch(UNSPLIT.epoch() + Ring.EPOCH_LEAP);
    assertSearch(leapt, SPLIT.arcOf(SHARD), 3, true);
    assertSearch(leapt, leapt.arcOf(SHARD), 1, false);
  }
}
