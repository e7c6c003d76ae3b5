package io.borough.impl.http.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import org.junit.jupiter.api.Test;

/** Three sockets, and places for two items of the largest size. */
@UnitTest
class LargeItemsTest {
  private static final int MAX = 100_000;

  private final LargeItems items = new LargeItems(2 * MAX, MAX);
  private final LargeItems.Sender first = items.new Sender();
  private final LargeItems.Sender second = items.new Sender();
  private final LargeItems.Sender third = items.new Sender();

  @Test
  void anItemWaitsUntilAnEarlierOneIsAnsweredAndAShortOneNever() {
    assertThat(first.received(10, true).isComplete()).isTrue();
    assertThat(first.received(MAX, true).isComplete()).isTrue();
    assertThat(second.received(20_000, false).isComplete()).isTrue();
    assertThat(third.received(8_000, true).isComplete()).isTrue();
    Future<Void> waiting = third.received(90_000, true);
    assertThat(second.received(20_000, true).isComplete()).isTrue();
    first.answered();
    assertThat(waiting.isComplete()).as("only the short item has its answer").isFalse();
    first.answered();
    assertThat(waiting.isComplete()).isTrue();
    assertThat(items.grantedBytes()).isEqualTo(130_000);
  }

  @Test
  void socketsThatPauseWithinAnItemTakeOnlyItsBytesWhileThereIsPlenty() {
    for (int i = 0; i < 10; i++) {
      assertThat(items.new Sender().received(9_000, false).isComplete()).isTrue();
    }
    assertThat(first.received(MAX, true).isComplete()).isTrue();
  }

  @Test
  void itemsThatHaveBegunCanAllEnd() {
    first.received(45_000, false);
    second.received(45_000, false);
    assertThat(third.received(45_000, false).isComplete()).isTrue();
    Future<Void> waiting = first.received(45_000, false);
    assertThat(first.keepsOthersWaiting() || first.keepsOthersWaiting()).isFalse();
    assertThat(third.received(55_000, true).isComplete()).isTrue();
    assertThat(waiting.isComplete()).isFalse();
    third.answered();
    assertThat(waiting.isComplete()).isTrue();
    assertThat(first.received(10_000, true).isComplete()).isTrue();
    assertThat(second.received(55_000, true).isComplete()).isTrue();
    first.answered();
    second.answered();
    assertThat(items.grantedBytes()).isZero();
  }

  @Test
  void aSocketThatStallsIsNamedOnlyWhileOthersWaitAndReturnsEverything() {
    first.received(90_000, false);
    second.received(20_000, false);
    assertThat(first.keepsOthersWaiting() || first.keepsOthersWaiting()).isFalse();
    Future<Void> waiting = third.received(20_000, false);
    assertThat(third.keepsOthersWaiting() || third.keepsOthersWaiting()).isFalse();
    assertThat(first.keepsOthersWaiting()).isTrue();
    first.close();
    assertThat(waiting.isComplete()).isTrue();
    LargeItems.Sender impatient = items.new Sender();
    impatient.received(20_000, false);
    impatient.close();
    second.close();
    third.close();
    assertThat(items.grantedBytes()).isZero();
  }
}
