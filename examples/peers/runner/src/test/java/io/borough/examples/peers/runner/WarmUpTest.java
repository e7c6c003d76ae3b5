package io.borough.examples.peers.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.examples.peers.runner.WarmUp.Lap;
import io.borough.examples.peers.runner.WarmUp.Limit;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  private static final Limit BOUND = new Limit(300, false);

  private static Lap lap(double compilersShare, Double... rates) {
    return new Lap(10, List.of(rates), 20, 20 * compilersShare);
  }

  /** Adds laps, numbered from 0, until it is over. */
  private static WarmUp run(Limit limit, IntFunction<Lap> laps) {
    WarmUp warmUp = new WarmUp(limit);
    for (int lap = 0; !warmUp.isOver(); lap++) {
      warmUp.add(laps.apply(lap));
    }
    return warmUp;
  }

  @Test
  void aSystemThatIsWarmAtOnceShowsItForTwoWindows() {
    WarmUp warmUp = run(BOUND, lap -> lap(0, 1_000.0));

    assertEquals(60, warmUp.seconds());
    assertEquals("warm", warmUp.outcome());
  }

  @Test
  void aFlatRateIsNotWarmUntilTheCompilersHaveBeenQuietForAWindow() {
    assertEquals(190, run(BOUND, lap -> lap(lap < 16 ? 0.3 : 0.01, 5_000.0)).seconds());
  }

  @Test
  void aPauseOfTheCompilersIsNotTheirEnd() {
    assertFalse(run(BOUND, lap -> lap(lap % 3 == 0 ? 0.2 : 0, 5_000.0)).isWarm());
  }

  @Test
  void quietCompilersAreNotEnoughWhileTheRateRisesOrFalls() {
    assertEquals(150, run(BOUND, lap -> lap(0, 1_000.0 * Math.min(lap, 10))).seconds());
    assertFalse(run(BOUND, lap -> lap(0, 1_000 * Math.pow(0.9, lap))).isWarm());
  }

  @Test
  void aFastWorkDoesNotHideThatASlowOneStillGains() {
    assertFalse(run(BOUND, lap -> lap(0, 70_000.0, 10 * Math.pow(1.1, lap))).isWarm());
  }

  @Test
  void noiseWithinAWindowDoesNotDelayIt() {
    assertEquals(60, run(BOUND, lap -> lap(0, 800.0 + 200 * (lap % 3))).seconds());
  }

  @Test
  void aSystemThatDoesNothingHitsTheBound() {
    WarmUp warmUp = run(BOUND, lap -> lap(0, 0.0));

    assertEquals(300, warmUp.seconds());
    assertEquals("NOT WARM: the bound was hit", warmUp.outcome());
  }

  @Test
  void aFixedTimeIsKeptWhetherOrNotTheSystemIsWarm() {
    WarmUp warm = run(new Limit(120, true), lap -> lap(0, 1_000.0));
    WarmUp busy = run(new Limit(120, true), lap -> lap(0.3, 1_000.0));

    assertEquals(List.of(120.0, 120.0), List.of(warm.seconds(), busy.seconds()));
    assertEquals("warm", warm.outcome());
    assertEquals("NOT KNOWN TO BE WARM: the time was fixed", busy.outcome());
    assertTrue(new WarmUp(new Limit(0, true)).isOver());
  }
}
