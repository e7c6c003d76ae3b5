package io.borough.verticles.actor.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.async.HeapUse;
import io.borough.testing.UnitTest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A heap of 100 MB, whose idle actors weigh 8 MB and may weigh 12 MB. */
@UnitTest
class IdleLimitTest {
  private static final long MB = 1_000_000;
  private static final long MAX = 12 * MB;

  private final IdleLimit limit = new IdleLimit(MAX, 100 * MB);
  private long oldMb = 100;

  private long at(long ms, long liveMb, long heldMb) {
    return limit.next(new HeapUse(liveMb * MB, heldMb * MB, oldMb * MB), 8 * MB, TimeUnit.MILLISECONDS.toNanos(ms));
  }

  @Test
  void garbageBelowTheLastSixthOfTheHeapEvictsNothing() {
    assertThat(at(0, 74, 84)).isEqualTo(MAX);
  }

  @Test
  void aFullHeapEvictsAllForASecondAndThenAllowsHalf() {
    assertThat(at(0, 76, 76)).isZero();
    assertThat(at(999, 30, 30)).isZero();
    assertThat(at(1_000, 30, 30)).isEqualTo(4 * MB);
  }

  @Test
  void aSmallOldGenerationIsFullEarlier() {
    oldMb = 66;
    assertThat(at(0, 59, 66)).isEqualTo(MAX);
    assertThat(at(1, 60, 60)).isZero();
  }

  /** The evicted actors stay in the heap until it is collected. */
  @Test
  void anUncollectedHeapEvictsOnce() {
    assertThat(at(0, 20, 86)).isZero();
    assertThat(at(1_000, 20, 90)).isEqualTo(4 * MB);
    assertThat(at(1_001, 20, 95)).isGreaterThanOrEqualTo(4 * MB);
    assertThat(at(1_002, 21, 86)).isZero();
  }

  @Test
  void aHeapThatSomethingElseFillsEvictsAgainOnlyWhenItGrows() {
    assertThat(at(0, 80, 80)).isZero();
    at(1_000, 80, 80);
    assertThat(at(2_000, 79, 79)).isEqualTo(MAX);
    assertThat(at(3_000, 83, 88)).isEqualTo(MAX);
    assertThat(at(4_000, 85, 85)).isZero();
  }

  @Test
  void theLimitGrowsBackQuicklyOnlyInAnEmptyHeap() {
    at(0, 80, 80);
    at(1_000, 60, 60);
    assertThat(at(10_000, 60, 60)).isBetween(4 * MB + 1, 5 * MB);
    assertThat(at(20_000, 30, 30)).isEqualTo(MAX);
  }
}
