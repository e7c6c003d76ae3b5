package io.borough.impl.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.BusId;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import java.util.Random;
import org.junit.jupiter.api.Test;

@UnitTest
class WindowGrowthTest {
  private static final int FRAME = 64 << 10;
  private static final int BASE = 256 << 10;
  private static final int MAX = 2 << 20;
  private static final long PEER_BUDGET = 16 << 20;
  private static final BusId PEER = new BusId("one");

  private final ByteBudget budget = new ByteBudget(128 << 20);
  private final GrowthPool pool = new GrowthPool(budget, PEER_BUDGET);
  private long nowNanos;

  private WindowGrowth grown(BusId peer) {
    return read(new WindowGrowth(pool, peer, MAX, nowNanos), true, 0);
  }

  private WindowGrowth read(WindowGrowth growth, boolean catchesUp, long nanosPerFrame) {
    for (int frame = 0; frame < 300; frame++) {
      nowNanos += nanosPerFrame;
      growth.consumed(FRAME, catchesUp, BASE, nowNanos);
    }
    return growth;
  }

  @Test
  void aWindowShrinksWhenItsReaderIsQuickButNeverCatchesUp() {
    WindowGrowth growth = grown(PEER);
    assertThat(budget.reserved()).isEqualTo(growth.bytes()).isEqualTo(MAX - BASE);

    assertThat(read(growth, false, 0).bytes()).isZero();
    assertThat(budget.reserved()).isZero();
  }

  @Test
  void aTrickleGetsNoGrowth() {
    assertThat(read(new WindowGrowth(pool, PEER, MAX, nowNanos), true, WindowGrowth.QUICK_NANOS / 3).bytes()).isZero();
  }

  @Test
  void growthEndsAtHalfOfAPeersBytesAndAtAnEighthOfTheBudget() {
    for (int stream = 0; stream < 10; stream++) {
      grown(PEER);
    }
    assertThat(budget.reserved()).isEqualTo(PEER_BUDGET / 2);
    for (int peer = 0; peer < 10; peer++) {
      grown(new BusId("other" + peer));
    }
    assertThat(budget.reserved()).isEqualTo(budget.maxBytes() / 8);
  }

  @Test
  void nothingGrowsWhileHalfOfTheBudgetIsTaken() {
    budget.account(1).reserve(budget.maxBytes() / 2);

    assertThat(grown(PEER).bytes()).isZero();
  }

  /** Another thread may end a stream while its reader still gets frames. */
  @Test
  void aClosedWindowKeepsNothingAndNeverGrowsAgain() {
    WindowGrowth growth = grown(PEER);
    growth.close();

    assertThat(read(growth, true, 0).bytes()).isZero();
    assertThat(budget.reserved() + pool.lentFor(PEER)).isZero();
  }

  @Test
  void atAnyPaceAllCreditIsReservedAndTheWriterIsNeverLeftWithoutAny() {
    Trials.run(200, values -> {
      Random random = values.random();
      WindowGrowth growth = new WindowGrowth(pool, PEER, MAX, nowNanos);
      CreditWindow window = new CreditWindow();
      long granted = window.open(BASE);
      long consumed = 0;
      long frameNanos = 0;
      for (int frame = 0; frame < 1_000; frame++) {
        frameNanos = random.nextInt(100) == 0 ? random.nextLong(1L << random.nextInt(25)) : frameNanos;
        nowNanos += frameNanos;
        assertThat(granted - consumed).as("the writer's credit").isBetween((long) SendCredit.MIN_COST,
            BASE + budget.reserved());
        int bytes = 1 + random.nextInt((int) Math.min(FRAME, granted - consumed));
        assertThat(window.receive(bytes)).isTrue();
        consumed += SendCredit.cost(bytes);
        growth.consumed(SendCredit.cost(bytes), random.nextInt(8) == 0, BASE, nowNanos);
        granted = Math.max(granted, window.consume(bytes, BASE + growth.bytes(), growth.leastGrant(BASE)));
      }
      growth.close();
    });
  }
}
