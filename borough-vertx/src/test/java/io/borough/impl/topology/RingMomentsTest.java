package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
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
  private static final Ring UPLOADING = complete(beginBackup(PLAIN, 1), 1);

  private static Ring beginBackup(Ring ring, long number) {
    return RingMoments.beginBackup(ring.withBackups(ring.backups().want()), number);
  }

  private static Ring complete(Ring ring, long number) {
    return RingMoments.end(ring, Outcome.complete(number, 5), 1, List.of(new RingMoments.Mark(new UUID(7, 8), 9)));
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
  void noAttemptBeginsWhileASplitIsOpenAndOnlyACommittedOneEndsTheChain() {
    RingSplit split =
        new RingSplit(9, ShardId.of(1), 1L << 63, ShardId.of(2), new UUID(7, 9), RingSplit.State.OPEN, "");
    Ring open = UPLOADING.withSplit(split);
    assertThatThrownBy(() -> RingMoments.begin(open)).hasMessageContaining("shard 1 is being split");
    assertThatThrownBy(() -> beginBackup(open, 2)).hasMessageContaining("shard 1 is being split");
    assertThat(RingMoments.begin(open.withSplit(split.ended("a replica is away"))).moments().hasChain()).isTrue();

    Ring grown = open.withSplit(split.ended(""));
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
        00000070 0000000000000002 0000000000000001
        00000018 0000000000000001 0000000000000005 00000000 00000000
        00000018 0000000000000001 0000000000000005 00000000 00000000
        00000001 00000018 0000000000000007 0000000000000008 0000000000000009 0000000000000002""".replaceAll("\\s", ""));
    assertThatThrownBy(() -> RingMoments.begin(PLAIN.withFeatureLevel(10, List.of(NODE))))
        .hasMessageContaining("a backup of the log needs feature level 11");
  }
}
