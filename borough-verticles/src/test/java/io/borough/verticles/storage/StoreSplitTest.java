package io.borough.verticles.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireWriter;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.Untrimmed;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The entries of a split may come late or twice, and a store never takes an arc whose records it may lack. */
@UnitTest
class StoreSplitTest extends OpenStore {
  private static final int LEVEL = FeatureLevel.NEWEST;

  @BeforeEach
  void holdAnArc() {
    apply(LogEntry.setArc(LEVEL, 1, arc(100, 299, 3)));
  }

  private static Arc arc(long first, long last, long epoch) {
    return new Arc(first, last, epoch, List.of(), List.of());
  }

  private void split(long number, long point) {
    apply(LogEntry.split(LEVEL, 1,
        new RingSplit(number, SHARD, point, ShardId.of(9), new UUID(0, number), RingSplit.State.OPEN, "")));
  }

  private void trim(Arc arc) {
    apply(LogEntry.trim(LEVEL, 1, arc, 10));
  }

  private void assertHolds(Arc arc, boolean untrimmed) {
    assertThat(store.arc()).isEqualTo(arc);
    assertThat(store.untrimmed() != null).isEqualTo(untrimmed);
  }

  @Test
  void anAbandonedSplitDoesNotCountAgain() {
    split(5, 200);
    assertHolds(arc(100, 199, 5), true);
    apply(LogEntry.setArc(LEVEL, 1, arc(100, 299, 4)));
    apply(LogEntry.setArc(LEVEL, 1, arc(100, 399, 6)));
    assertHolds(arc(100, 199, 5), true);

    apply(LogEntry.setArc(LEVEL, 1, arc(100, 299, 6)));
    split(5, 200);
    assertHolds(arc(100, 299, 6), false);
  }

  @Test
  void aSplitNeedsAPointWithinTheArcOfATrimmedStore() {
    List.of(99, 100, 300).forEach(point -> split(5, point));
    assertHolds(arc(100, 299, 3), false);
    split(5, 200);
    split(7, 150);
    assertHolds(arc(100, 199, 5), true);
  }

  @Test
  void theChildTakesTheUpperHalfAndNeverTheOther() {
    split(5, 200);
    trim(arc(200, 300, 6));
    assertHolds(arc(100, 199, 5), true);
    trim(arc(200, 299, 6));
    trim(arc(100, 199, 7));
    assertHolds(arc(200, 299, 6), false);
  }

  @Test
  void aLateTrimDoesNotDecideTheNextSplit() {
    split(5, 200);
    trim(arc(100, 199, 6));
    split(7, 150);
    trim(arc(100, 199, 6));
    assertHolds(arc(100, 149, 7), true);
    assertThat(store.untrimmed().decided()).isFalse();
  }

  @Test
  void theStateOfASplitIsTheseBytes() {
    Untrimmed state = new Untrimmed(1, 2, 3, new UUID(4, 5), 6, 7, true, Buffer.buffer(new byte[] {8}));
    byte[] bytes = HexFormat.of().parseHex("0000000000000001" + "0000000000000002" + "0000000000000003"
        + "00000000000000040000000000000005" + "0000000000000006" + "0000000000000007" + "01" + "0000000108");
    assertThat(WireWriter.bytesOf(state)).isEqualTo(bytes);
    assertThat(Untrimmed.read(bytes)).isEqualTo(state);
  }
}
