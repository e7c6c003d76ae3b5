package io.borough.impl.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@UnitTest
class RingBackupsTest {
  private static final Outcome FAILED = Outcome.failed(2, 9, ErrorCode.BACKUP_FAILED.failure("no"));

  @Test
  void aRequestDuringAnAttemptIsAnsweredByALaterOne() {
    RingBackups first = RingBackups.NONE.want().begin(1).want().end(Outcome.complete(1, 5));

    assertThat(first.isWanted()).isTrue();
    assertThat(first.begin(2).end(FAILED)).returns(false, RingBackups::isWanted)
        .returns(Outcome.complete(1, 5), RingBackups::complete);
  }

  @Test
  void aNumberIsTakenOnceAndAReplacedAttemptCannotEnd() {
    RingBackups replaced = RingBackups.NONE.want().begin(1).begin(7);

    assertThat(replaced.attempts()).isEqualTo(2);
    assertThatThrownBy(() -> replaced.begin(7)).hasMessageContaining("another node");
    assertThatThrownBy(() -> replaced.end(Outcome.complete(1, 5))).hasMessageContaining("replaced by backup 7");
    RingBackups ended = replaced.end(Outcome.complete(7, 5));
    assertThat(ended.end(Outcome.complete(7, 5))).isEqualTo(ended);
    assertThatThrownBy(() -> ended.begin(8)).hasMessageContaining("not wanted");
  }

  @Test
  void theStateEndsAStoredRingWithTheseBytesAndIsKeptByEveryChange() {
    RingNode node = new RingNode(new NodeId("n"), "i", "h", 1, 2, 3, 4, "", 1, NodeState.UP, FeatureLevel.NEWEST);
    Ring plain = Ring.founded("c", "id", node, UUID.randomUUID(), 1, UUID::randomUUID);
    RingBackups state = RingBackups.RESTORED.want().begin(1).end(Outcome.complete(1, 5)).want().begin(2).end(FAILED);
    Ring ring = plain.withBackups(state).withNode(node).withRedundancy(2).withTombstones(List.of());
    byte[] bytes = WireWriter.bytesOf(ring);

    assertThat(Ring.readStored(new WireReader(bytes)).backups()).isEqualTo(state);
    assertThat(HexFormat.of().formatHex(bytes, WireWriter.bytesOf(plain).length, bytes.length)).isEqualTo("""
        0000004f 0000000000000002 0000000000000002 00000000
        0000001a 0000000000000002 0000000000000009 00000192 00000002 6e6f
        00000018 0000000000000001 0000000000000005 00000000 00000000 01""".replaceAll("\\s", ""));
  }
}
