package io.borough.impl.client.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.BusId;
import io.borough.testing.UnitTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@UnitTest
class ReplicaChoiceTest {
  private static final BusId FIRST = new BusId("first.1");
  private static final BusId SECOND = new BusId("second.1");
  private static final List<BusId> LIVE = List.of(FIRST, SECOND);

  private final ReplicaChoice choice = new ReplicaChoice();

  @Test
  void replicasThatFailAreAskedInTurnAndThePreferredOneAgainLater() {
    choice.failed(FIRST, 1);
    assertThat(choice.next(LIVE, 2)).isEqualTo(SECOND);
    assertThat(choice.next(LIVE, 1 + ReplicaChoice.AVOID_NANOS)).isEqualTo(FIRST);
    choice.failed(SECOND, 3);
    assertThat(choice.next(LIVE, 4)).isEqualTo(FIRST);
    assertThat(choice.isHopeless(LIVE, 2, Long.MAX_VALUE)).isFalse();
  }

  @Test
  void theHistoryIsLostOnlyWhenEveryLiveReplicaWasAskedAndTheOthersWereAwaited() {
    choice.lacks(FIRST, 0);
    assertThat(choice.next(LIVE, 0)).isEqualTo(SECOND);
    assertThat(choice.isHopeless(LIVE, 2, ReplicaChoice.GRACE_NANOS)).isFalse();
    choice.lacks(SECOND, 1);
    assertThat(choice.isHopeless(LIVE, 2, 1)).isTrue();
    assertThat(choice.isHopeless(LIVE, 3, 1)).isFalse();
    assertThat(choice.isHopeless(LIVE, 3, ReplicaChoice.GRACE_NANOS)).isTrue();
    choice.advanced();
    assertThat(choice.next(LIVE, 2)).isEqualTo(FIRST);
  }

  /** A replica that is cut off would keep the reader silent for ever. */
  @Test
  void aReplicaThatStaysBehindIsNotAwaitedForEver() {
    choice.lacks(FIRST, 0);
    choice.failed(SECOND, 1);
    assertThat(choice.isHopeless(LIVE, 2, 2)).isFalse();
    assertThat(choice.isHopeless(LIVE, 2, ReplicaChoice.GRACE_NANOS)).isTrue();
  }

  @Test
  void anOverloadedReplicaIsAwaitedUntilItLacksTheHistoryOrStopsAnswering() {
    long grace = ReplicaChoice.GRACE_NANOS;
    choice.overloaded(SECOND, 0);
    assertThat(choice.isSearching()).isFalse();
    choice.lacks(FIRST, 1);
    choice.overloaded(SECOND, 2 * grace);

    assertThat(choice.isHopeless(LIVE, 2, 10 * grace)).isFalse();
    choice.failed(SECOND, 2 * grace + 1);
    assertThat(choice.isHopeless(LIVE, 2, 2 * grace + 1)).isFalse();
    assertThat(choice.isHopeless(LIVE, 2, 3 * grace)).isTrue();
    choice.overloaded(SECOND, 3 * grace);
    choice.lacks(SECOND, 3 * grace + 1);
    assertThat(choice.isHopeless(LIVE, 2, 3 * grace + 1)).isTrue();
  }

  @Test
  void aReplicaWithoutAnyHistoryIsSkippedAndBeginsNoSearch() {
    choice.keepsNone(FIRST);
    choice.failed(SECOND, 1);
    assertThat(choice.next(LIVE, 2)).isEqualTo(SECOND);
    assertThat(choice.isHopeless(LIVE, 2, Long.MAX_VALUE)).isFalse();
  }
}
