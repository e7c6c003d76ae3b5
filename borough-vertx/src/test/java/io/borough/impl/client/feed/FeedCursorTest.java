package io.borough.impl.client.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.ChangeCursor;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.message.MessageSamples;
import io.borough.impl.message.RingMessages;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.MessageType;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

@UnitTest
class FeedCursorTest {
  private static final FeedCursor.Origin ORDERS = FeedCursor.Origin.of("cluster", "order/", true);
  private static final long[] HALVES = {0, Long.MIN_VALUE};

  /** Applications store cursors, so a later release must read this text. */
  @Test
  void theTextIsFixed() {
    assertThat(Cursors.of("cluster", "order/1", 300)).hasToString("AQCoa6RDy_QhYXMQhNiKIwg0BwEArAIaooAL");
    assertThat(ChangeCursor.parse("AQCoa6RDy_QhYXMQhNiKIwg0BwEArAIaooAL").includes("order/1", 300)).isTrue();
  }

  @Test
  void aCursorOfManyEqualOrUnequalArcsComesBack() {
    long[] starts = LongStream.range(0, 1_024).map(arc -> arc << 54).toArray();
    FeedCursor equal = new FeedCursor(ORDERS, starts, LongStream.range(0, 1_024).toArray());
    assertThat(equal.toString()).matches("[A-Za-z0-9_-]{1,4200}");
    for (FeedCursor cursor : List.of(equal, FeedCursor.withinSnapshot(ORDERS),
        new FeedCursor(ORDERS, new long[] {0, 5, -3}, new long[] {0, Long.MAX_VALUE, 7}))) {
      assertThat(ChangeCursor.parse(cursor.toString())).isEqualTo(cursor).hasSameHashCodeAs(cursor);
    }
  }

  @Test
  void aTextThatWasCutOrChangedIsRefused() {
    String text = new FeedCursor(ORDERS, HALVES, new long[] {1, 2}).toString();
    List<String> bad = new ArrayList<>(Arrays.asList(null, text + "A", text + "=", " " + text, "A".repeat(100_000)));
    for (int i = 0; i < text.length(); i++) {
      bad.add(text.substring(0, i));
      bad.add(text.substring(0, i) + (text.charAt(i) == '_' ? 'A' : '_') + text.substring(i + 1));
    }
    assertThat(bad).allSatisfy(each -> assertRefused(() -> ChangeCursor.parse(each), ErrorCode.INVALID_CURSOR));
  }

  @Test
  void aWriteIsIncludedByTheRevisionOfItsOwnArc() {
    FeedCursor cursor = new FeedCursor(ORDERS, HALVES, new long[] {10, 20});
    for (int i = 0; i < 20; i++) {
      String name = "order/" + i;
      long revision = PartitionHash.of(name) >= 0 ? 10 : 20;
      assertThat(cursor.includes(name, revision)).isTrue();
      assertThat(cursor.includes(name, revision + 1)).isFalse();
    }
    assertThat(List.of("cart/12", "order")).noneMatch(name -> cursor.includes(name, 1));
    assertThat(Cursors.of("cluster", "order/1", 9).includes("order/12", 1)).isFalse();
    assertThat(FeedCursor.withinSnapshot(ORDERS).includes("order/1", 0)).isFalse();
  }

  @Test
  void aCursorIncludesAnotherOnlyIfNoArcIsBehind() {
    FeedCursor cursor = new FeedCursor(ORDERS, HALVES, new long[] {10, 20});
    assertThat(cursor.includes(new FeedCursor(ORDERS, HALVES, new long[] {10, 19}))).isTrue();
    assertThat(cursor.includes(new FeedCursor(ORDERS, HALVES, new long[] {11, 1}))).isFalse();
    assertThat(cursor.includes(FeedCursor.withinSnapshot(ORDERS))).isFalse();
    assertThat(Cursors.of("cluster", "p", 9).includes(Cursors.of("another", "p", 1))).isFalse();
  }

  @Test
  void aCursorFromBeforeARestoreIsCompactedAndOneWithFarTooManyArcsInvalid() {
    Ring ring = ((RingMessages.RingChanged) MessageSamples.of(MessageType.RING_CHANGED)).ring();
    FeedCursor cursor = new FeedCursor(ORDERS, HALVES, new long[] {10, 20});
    FeedCursor.Origin restored = FeedCursor.Origin.of("new id", "order/", true);
    cursor.ensureResumes(ORDERS, ring);
    assertRefused(() -> cursor.ensureResumes(restored, ring), ErrorCode.INVALID_CURSOR);
    assertRefused(() -> cursor.ensureResumes(restored, ring.withEpoch(Ring.EPOCH_LEAP)), ErrorCode.COMPACTED);
    FeedCursor forged = new FeedCursor(ORDERS, LongStream.range(0, 100).toArray(), new long[100]);
    assertRefused(() -> forged.ensureResumes(ORDERS, ring), ErrorCode.INVALID_CURSOR);
  }

  @Test
  void cursorsFromBeforeAndAfterSplitsAreComparedOverTheFinerArcs() {
    FeedCursor before = new FeedCursor(ORDERS, HALVES, new long[] {10, 20});
    FeedCursor lowerSplit = new FeedCursor(ORDERS, new long[] {0, 1L << 62, Long.MIN_VALUE}, new long[] {12, 10, 21});
    FeedCursor upperSplit = new FeedCursor(ORDERS, new long[] {0, Long.MIN_VALUE, 3L << 62}, new long[] {10, 20, 25});
    assertThat(List.of(lowerSplit, upperSplit)).allMatch(later -> later.includes(before) && !before.includes(later));
    assertThat(lowerSplit.includes(upperSplit) || upperSplit.includes(lowerSplit)).isFalse();
    assertThat(lowerSplit.revisionsSince(before)).isEqualTo(3);
    assertThat(upperSplit.revisionsSince(lowerSplit)).isEqualTo(4);
    assertThat(before.revisionsSince(lowerSplit)).isZero();
  }

  /** The poller of a page finds the split before the reader's handler gets that page's last change. */
  @Test
  void aChangeWhoseHandlerFailsIsRepeatedInBothHalvesOfAnArcThatHasSplitMeanwhile() {
    FeedPosition position = new FeedPosition(ORDERS, HALVES, false, false);
    position.set(0, 10);
    position.set(1, 20);
    position.remember(0);
    position.set(0, 11);
    position.divide(0, 1L << 62);
    long[] starts = {0, 1L << 62, Long.MIN_VALUE};
    assertThat(position.cursor()).isEqualTo(new FeedCursor(ORDERS, starts, new long[] {11, 11, 20}));
    position.rewind();
    assertThat(position.cursor()).isEqualTo(new FeedCursor(ORDERS, starts, new long[] {10, 10, 20}));
  }

  private static void assertRefused(Runnable call, ErrorCode code) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(RejectedException.class, refusal -> assertThat(refusal.code()).isEqualTo(code));
  }
}
