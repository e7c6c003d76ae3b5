package io.borough.impl.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command.Mutation;
import io.borough.testing.UnitTest;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

@UnitTest
class TimerPausesTest {
  @Test
  void thePausesOfAFailingTimerDoubleUpToTenMinutesAndDiffer() {
    StoredTimer timer = StoredTimer.of(null, 0);
    Set<Long> pauses = new HashSet<>();
    long pauseMs = 1_000;
    for (int failures = 1; failures <= 100; failures++) {
      Mutation.SetTimer next = (Mutation.SetTimer) timer.failed(Buffer.buffer("t"), 5, "on purpose", new Random());
      timer = StoredTimer.of(next.timer());
      assertThat(-next.atMs()).isBetween(pauseMs * 3 / 4, pauseMs);
      assertThat(timer.failures()).isEqualTo(failures);
      pauses.add(next.atMs());
      pauseMs = Math.min(600_000, 2 * pauseMs);
    }
    assertThat(pauses).hasSizeGreaterThan(50);
  }
}
