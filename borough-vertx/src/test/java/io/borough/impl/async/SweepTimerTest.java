package io.borough.impl.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

@UnitTest
class SweepTimerTest {
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private int waiting;

  private SweepTimer timerOf(Runnable sweep) {
    return new SweepTimer((ms, task) -> timers.add(task), 50, () -> waiting == 0, sweep);
  }

  @Test
  void oneTimerRunsWhileSomethingWaitsAndNoneOtherwise() {
    SweepTimer timer = timerOf(() -> waiting--);
    timer.watch();
    assertThat(timers).isEmpty();

    waiting = 2;
    timer.watch();
    timer.watch();
    assertThat(timers).hasSize(1);
    timers.remove().run();
    timers.remove().run();
    assertThat(timers).isEmpty();
  }

  @Test
  void aSweepThatThrowsIsRepeated() {
    waiting = 1;
    timerOf(() -> {
      throw new IllegalStateException();
    }).watch();

    assertThatThrownBy(timers.remove()::run).isInstanceOf(IllegalStateException.class);
    assertThat(timers).hasSize(1);
  }
}
