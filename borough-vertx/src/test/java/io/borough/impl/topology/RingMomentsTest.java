package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What the ring notes of moments. */
@UnitTest
class RingMomentsTest {
  private static final RingNode NODE =
      new RingNode(new NodeId("n"), "i", "h", 1, 2, 3, 4, "", 1, NodeState.UP, FeatureLevel.NEWEST);
  private static final Ring PLAIN = Ring.founded("c", "id", NODE, UUID.randomUUID(), 1, UUID::randomUUID);
  private static final RingSplit SPLIT =
      new RingSplit(9, ShardId.of(1), 1L << 63, ShardId.of(2), new UUID(7, 9), RingSplit.State.OPEN, "");
  private static final Ring UPLOADING = complete(beginBackup(PLAIN, 1), 1);

  private static Ring beginBackup(Ring ring, long number) {
    return RingMoments.beginBackup(ring.withBackups(ring.backups().want()), number);
  }

  private static Ring complete(Ring ring, long number) {
    return RingMoments.end(ring, Outcome.complete(number, 5), 1,
        List.of(new RingMoments.LogPosition(new UUID(7, 8), 9, List.of(NODE.nodeId()))));
  }

  private static Ring cutFirstShard(Ring ring, long index) {
    return RingMoments.end(ring, Outcome.complete(ring.lastAttempt(), 5), 1,
        List.of(RingMoments.LogPosition.of(ring, ShardId.of(1), index)));
  }

  /** Returns a ring that has committed a split after the cut of a log backup which still runs. */
  private static Ring splitAfterCut() {
    Ring ring = cutFirstShard(beginBackup(PLAIN.withFeatureLevel(FeatureLevel.NEWEST, List.of(NODE)), 1), 9);
    ring = RingMoments.begin(ring.withBackups(ring.backups().end(Outcome.complete(1, 5))));
    return cutFirstShard(RingMoments.addChild(ring.withSplit(SPLIT.ended("")), 20), 15);
  }

  @Test
  void aChildHasAPositionAndTheChainContinues() {
    Ring ring = splitAfterCut();

    assertThat(ring.moments().positions()).map(RingMoments.LogPosition::index).containsExactly(15L, 20L);
    assertThat(RingMoments.begin(ring).moments().hasChain()).isTrue();
    assertThat(beginBackup(ring, 3).moments().hasChain()).isTrue();
  }

  @Test
  void aShardIsAtRiskWhenOnlyOneOfItsReplicasHasTheEntriesAfterItsPosition() {
    Ring ring = splitAfterCut();
    List<RingShard> rows = new ArrayList<>(ring.shards());
    rows.set(2, rows.get(2).withReplicas(List.of(NODE.nodeId(), new NodeId("added"))));

    assertThat(RingMoments.atRisk(ring)).isEmpty();
    assertThat(RingMoments.atRisk(ring.withShards(rows))).containsExactly(ShardId.of(2));
  }

  @Test
  void aNumberIsTakenOnceAndAReplacedMomentCannotEnd() {
    Ring ring = RingMoments.begin(UPLOADING);
    assertThatThrownBy(() -> beginBackup(ring, 2)).hasMessageContaining("taken by a moment");
    assertThatThrownBy(() -> complete(beginBackup(ring, 3), 2)).hasMessageContaining("replaced by 3");
  }

  @Test
  void aRingThatHasForgottenAttemptsDoesNotContinueTheirChain() {
    assertThat(beginBackup(UPLOADING, 2).moments().hasChain()).isTrue();
    assertThat(beginBackup(UPLOADING, 3).moments().hasChain()).isFalse();
  }

  @Test
  void noAttemptBeginsWhileASplitIsOpenAndOnlyAChildWithoutAPositionEndsTheChain() {
    Ring open = UPLOADING.withSplit(SPLIT);
    assertThatThrownBy(() -> RingMoments.begin(open)).hasMessageContaining("shard 1 is being split");
    assertThatThrownBy(() -> beginBackup(open, 2)).hasMessageContaining("shard 1 is being split");
    assertThat(RingMoments.begin(open.withSplit(SPLIT.ended("a replica is away"))).moments().hasChain()).isTrue();

    Ring grown = open.withSplit(SPLIT.ended(""));
    assertThat(RingMoments.begin(grown).moments()).returns(false, RingMoments::hasChain)
        .returns(false, moments -> moments.ended().hasFailed());
    assertThat(beginBackup(grown, 2).moments().first()).isEqualTo(2);
  }

  @Test
  void momentsDoNotMakeAClusterLookRestored() {
    Ring ring = complete(RingMoments.begin(UPLOADING.withEpoch(Ring.EPOCH_LEAP - 1)), 2);
    assertThat(ring.epoch()).isGreaterThan(Ring.EPOCH_LEAP);
    assertThat(ring.mayBeRestored()).isFalse();
    assertThat(ring.withEpoch(ring.epoch() + Ring.EPOCH_LEAP).mayBeRestored()).isTrue();
  }

  @Test
  void theStateEndsAStoredRingWithTheseBytes() {
    Ring ring = RingMoments.begin(UPLOADING).withNode(NODE).withRedundancy(2).withTombstones(List.of());
    byte[] bytes = WireWriter.bytesOf(ring);
    assertThat(Ring.readStored(new WireReader(bytes))).isEqualTo(ring);
    assertThat(HexFormat.of().formatHex(bytes)).endsWith("""
        00000079 0000000000000002 0000000000000001
        00000018 0000000000000001 0000000000000005 00000000 00000000
        00000018 0000000000000001 0000000000000005 00000000 00000000
        00000001 00000021 0000000000000007 0000000000000008 0000000000000009 00000001 00000001 6e
        0000000000000002""".replaceAll("\\s", ""));
    assertThat(RecordCodec.of(RingMoments.LogPosition.class).read(new WireReader(
        HexFormat.of().parseHex("0000000000000007" + "0000000000000008" + "0000000000000009"))))
        .as("a log position of level 11").isEqualTo(new RingMoments.LogPosition(new UUID(7, 8), 9, List.of()));
  }
}
