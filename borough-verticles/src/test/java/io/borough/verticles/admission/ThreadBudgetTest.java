package io.borough.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

@UnitTest
class ThreadBudgetTest {
  private static final long MS = 1_000_000;

  private final ThreadBudget budget = new ThreadBudget(1_024);
  private final Deque<ThreadBudget.Place> open = new ArrayDeque<>();

  /** Begins calls while there is room, and returns their number. */
  private int fill() {
    int begun = 0;
    for (; budget.hasRoom(); begun++) {
      open.add(budget.begin());
    }
    return begun;
  }

  private void finish(int calls, long eachMs) {
    for (int i = 0; i < calls; i++) {
      ThreadBudget.Place call = open.remove();
      budget.prepared(call);
      budget.spent(eachMs * MS);
      budget.timed(eachMs * MS);
      budget.end(call);
    }
  }

  /** A look that is a second late, after 220 answers that came evenly within a time. */
  private void lag(long answeringMs) {
    budget.watch(0);
    for (int i = 1; i <= 220; i++) {
      budget.answered(i * answeringMs * MS / 220);
    }
    budget.look(100 * MS, 1_100 * MS);
  }

  @Test
  void aRoundHasTheCallsThatTakeAHundredMilliseconds() {
    finish(fill(), 5);
    assertThat(fill()).isZero();
    assertThat(budget.needsRound()).isTrue();
    budget.nextRound();
    assertThat(fill()).isEqualTo(20);
  }

  @Test
  void fewCallsBeginUntilTheyAreKnownToBeCheap() {
    assertThat(fill()).isEqualTo(64);
    finish(64, 0);
    assertThat(fill()).isEqualTo(1_024);
  }

  @Test
  void aVerySlowFirstCallIsSoonForgotten() {
    open.add(budget.begin());
    finish(1, 2_000);
    budget.nextRound();
    assertThat(fill()).isOne();
    finish(1, 0);
    for (int calls = 0, begun; calls < 250; calls += begun) {
      begun = fill();
      finish(begun, 0);
    }
    assertThat(fill()).isEqualTo(1_024);
  }

  @Test
  void callsThatMakeNoProgressStopCounting() {
    finish(fill(), 0);
    fill();
    budget.watch(0);
    finish(1, 0);
    budget.look(100 * MS, 100 * MS);
    assertThat(fill()).isOne();
    ThreadBudget.Place former = open.element();
    budget.watch(100 * MS);
    budget.look(200 * MS, 200 * MS);
    assertThat(fill()).isEqualTo(1_024);
    budget.prepared(former);
    budget.end(former);
    assertThat(fill()).isZero();
  }

  @Test
  void aLongQueueKeepsCountingAlsoAfterItHasStoodBesideOtherProgress() {
    finish(fill(), 0);
    fill();
    int begun = 0;
    for (int looks = 0; looks < 30; looks++) {
      budget.watch(0);
      finish(2, 0);
      begun += fill();
      budget.look(100 * MS, 100 * MS);
    }
    assertThat(begun).isEqualTo(2 * 30);
    for (int looks = 0; looks < 20; looks++) {
      budget.watch(0);
      budget.prepared(open.remove());
      budget.look(100 * MS, 100 * MS);
    }
    assertThat(fill()).isZero();
  }

  @Test
  void theLimitFallsWhileCallbacksHoldTheThreadAndRisesAfterwards() {
    finish(fill(), 0);
    lag(1_100);
    assertThat(fill()).isEqualTo(20);
    finish(20, 0);
    while (budget.needsLook()) {
      budget.watch(0);
      budget.look(100 * MS, 101 * MS);
    }
    assertThat(fill()).isEqualTo(1_024);
  }

  @Test
  void aStallLeavesTheLimit() {
    finish(fill(), 0);
    lag(50);
    assertThat(fill()).isEqualTo(1_024);
  }
}
