package io.borough.verticles.shard.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.shard.time.SimulatedLog.Machine;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * The promises about timers, delays and dates, against the true time in random histories of three machines of which one
 * has a wrong clock. {@link TermClockTest} does the same for times to live.
 */
@UnitTest
class ClockPromisesTest {
  private static final long SECOND_MS = 1_000;
  private static final long ROUNDING_MS = 8; // each of the terms may begin a millisecond after the last entry
  private static final long[] SKEWS_MS = {0, 5_000, -5_000, 59_000, -59_000, 600_000, -600_000};

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);

  @Test
  void oneWrongClockMakesNoTimerEarlyAndNoDelayShort() {
    for (int run = 0; run < 100; run++) {
      SimulatedLog log = new SimulatedLog();
      long skewMs = SKEWS_MS[run % SKEWS_MS.length];
      List<Machine> all = List.of(log.join(0), log.join(0), log.join(skewMs));
      log.elect(random);
      log.write();
      for (int term = 0; term < 8; term++) {
        if (random.nextBoolean()) {
          all.forEach(Machine::stop);
          log.pass(random.nextBoolean() ? 600_000 : random.nextLong(5_000));
          Machine absent = all.get(random.nextInt(3));
          all.stream().filter(machine -> machine != absent).forEach(Machine::start);
        }
        leadOneTerm(log, all, "seed " + seed + ", run " + run + ", term " + term);
      }
    }
  }

  private void leadOneTerm(SimulatedLog log, List<Machine> all, String name) {
    log.elect(random);
    long electedMs = log.trueMs();
    for (int steps = random.nextInt(12); steps >= 0; steps--) {
      check(log, log.trueMs() - electedMs, name);
      log.pass(random.nextLong(4_000));
      Machine machine = all.get(random.nextInt(3));
      if (!machine.isUp()) {
        machine.start();
      } else if (machine != log.leader() && all.stream().allMatch(Machine::isUp)) {
        machine.stop();
      }
      log.poll();
    }
  }

  private static void check(SimulatedLog log, long ledMs, String name) {
    TermClock clock = log.clock();
    long term = log.term();
    long trueMs = log.trueMs();
    clock.takeWrongGuess(term);
    long turnMs = clock.turnMs(term);
    if (clock.awaitsVoters(term)) {
      assertThat(ledMs).as("the wait of writes, %s", name).isLessThan(2 * SECOND_MS);
      return;
    }
    log.write();
    long dateMs = clock.dateMs(term);
    if (!clock.isSet(term) || clock.doubtsLag(term)) {
      assertThat(ledMs).as("the refusal of timers, %s", name).isLessThan(10 * SECOND_MS);
      return;
    }
    assertThat(log.timersMs()).as("the time of timers, %s", name).isLessThanOrEqualTo(trueMs + ROUNDING_MS);
    assertThat(clock.nowMs(term) + clock.leastLagMs(term)).as("the time of imports, %s", name)
        .isLessThanOrEqualTo(trueMs + ROUNDING_MS);
    if (!clock.mayMissOutage(term)) {
      assertThat(log.delaysFromMs()).as("the start of a delay, %s", name)
          .isBetween(trueMs - SECOND_MS, trueMs + 61 * SECOND_MS);
    }
    if (clock.hasHadMedian(term)) {
      assertThat(dateMs).as("the date, %s", name).isBetween(trueMs - ROUNDING_MS, trueMs + ROUNDING_MS);
      assertThat(turnMs).as("the time of a turn, %s", name).isBetween(trueMs - SECOND_MS, dateMs);
      assertThat(clock.takeWrongGuess(term)).as("a second report of a guess, %s", name).isFalse();
    }
  }
}
