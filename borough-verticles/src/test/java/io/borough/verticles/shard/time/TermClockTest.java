package io.borough.verticles.shard.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.shard.time.SimulatedLog.Machine;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What time a log has when clocks are wrong: machines, their clocks and their leaders, without any of them. */
@UnitTest
class TermClockTest {
  private static final long MINUTE_MS = 60_000;
  private static final long HOUR_MS = 3_600_000;

  private final SimulatedLog log = new SimulatedLog();

  /** Three machines, the first of which leads. */
  private List<Machine> three(long firstErrorMs) {
    List<Machine> all = List.of(log.join(firstErrorMs), log.join(20), log.join(-20));
    log.lead(all.get(0));
    return all;
  }

  private void restartAll(List<Machine> machines, long downMs) {
    machines.forEach(Machine::stop);
    log.pass(downMs);
    machines.forEach(Machine::start);
  }

  @Test
  void aLogBeginsWithTheVotersTime() {
    three(HOUR_MS);
    assertThat(log.write()).isCloseTo(log.trueMs(), within(50L));
  }

  /** The time 0 stands for a clock that is not set. */
  @Test
  void aLogBeginsAlsoOnAMachineWhoseClockSays1970() {
    log.lead(log.join(-log.trueMs()));
    assertThat(log.leader().isSet()).isTrue();
    assertThat(log.write()).isEqualTo(1);
  }

  /** A correction that was chosen for a second must not go on through a night. */
  @Test
  void theClockIsRightAfterLongQuietGaps() {
    three(0);
    log.write();
    for (long gapMs : new long[] {HOUR_MS, HOUR_MS, HOUR_MS, 10 * HOUR_MS, 10 * HOUR_MS, 10 * HOUR_MS}) {
      log.pass(gapMs);
      assertThat(log.write()).isCloseTo(log.trueMs(), within(50L));
    }
  }

  @Test
  void aClusterThatWasDownForANightKnowsIt() {
    List<Machine> all = three(0);
    log.write();
    restartAll(all, 8 * HOUR_MS);
    log.lead(all.get(1));
    assertThat(log.write()).isCloseTo(log.trueMs(), within(50L));
  }

  @Test
  void aShortOutageCountsInFullUnlessSomethingExpiresSoon() {
    List<Machine> all = three(0);
    log.expireAt(log.write() + 3 * MINUTE_MS);
    restartAll(all, 5_000);
    log.lead(all.get(1));
    assertThat(log.write()).isEqualTo(log.trueMs());
  }

  @Test
  void theClockGoesOnUnderRepeatedRestarts() {
    List<Machine> all = three(0);
    for (long downMs : new long[] {0, 100, 100, 1_000, 5_000, 5_000}) {
      long beforeMs = log.write();
      restartAll(all, downMs);
      log.pass(300);
      log.lead(all.get(1));
      assertThat(log.write() - beforeMs).isBetween(Math.max(297, downMs - ClockRules.START_ERROR_MS), downMs + 300);
    }
  }

  /** Otherwise the other replicas would count the time since the former entry against what this one has set. */
  @Test
  void aTermsFirstEntryIsLaterThanAnEntryThatCameLate() {
    List<Machine> all = three(0);
    all.get(1).stop();
    log.write();
    log.pass(200);
    all.get(1).start();
    log.lead(all.get(1));
    long putMs = log.write();
    log.lead(all.get(2));
    assertThat(log.write() - putMs).isLessThan(2);
  }

  /** It founded the group alone, so that its time is the log's. The others may not take the difference for an hour. */
  @Test
  void aFounderWhoseClockIsWrongEndsNothingEarly() {
    Machine founder = log.join(-HOUR_MS);
    log.lead(founder);
    log.write();
    Machine second = log.join(0);
    Machine third = log.join(0);
    log.pass(1_000);
    long putMs = log.write();
    log.lead(second);
    log.pass(1_000);
    assertThat(log.write() - putMs).as("a new leader").isBetween(990L, 1_010L);
    restartAll(List.of(founder, second, third), HOUR_MS);
    log.lead(third);
    assertThat(log.write() - putMs).as("an hour without a cluster").isCloseTo(HOUR_MS + 1_000, within(1_050L));
  }

  /** Two clocks that differ by years tell nothing, and the third voter may be dead. */
  @Test
  void whileNobodyKnowsTheTimeOfDayNothingEndsEarly() {
    List<Machine> all = three(0);
    long putMs = log.write();
    all.forEach(Machine::stop);
    log.pass(8 * HOUR_MS);
    all.get(0).start();
    all.get(1).off(-log.trueMs()).start();
    log.lead(all.get(0));
    assertThat(all.get(0).isSet()).as("the third may know").isFalse();
    assertThat(log.write()).as("the clock stands still").isEqualTo(putMs);
    log.pass(10_000);
    assertThat(all.get(0).isSet()).as("the third is dead").isTrue();
    assertThat(log.write() - putMs).isBetween(0L, 10_100L);

    putMs = log.write();
    restartAll(all, MINUTE_MS);
    log.lead(all.get(2));
    assertThat(log.write() - putMs).as("the former night is not added later").isBetween(0L, MINUTE_MS + 1_050);
  }

  /** Its process went on, and so did its monotonic clock: the time must not count twice, nor be lost. */
  @Test
  void aReplicaThatInstalledASnapshotGoesOnWithTheLogsClock() {
    List<Machine> all = three(0);
    log.write();
    all.get(2).cutOff();
    log.pass(3 * HOUR_MS);
    log.write();
    all.get(2).install(all.get(0));
    log.lead(all.get(2));
    assertThat(log.write()).isCloseTo(log.trueMs(), within(50L));
  }

  /** An earlier version took the time of one wrong clock. Until that time came, nothing would have expired. */
  @Test
  void aLogWhoseClockIsAnHourAheadDoesNotStandStill() {
    Machine founder = log.join(HOUR_MS);
    log.lead(founder);
    long firstMs = log.write();
    founder.off(0);
    log.pass(10 * MINUTE_MS);
    assertThat(log.write() - firstMs).as("ten minutes take ten minutes, and come back to the true time slowly")
        .isBetween(594_000L - 1, 594_000L + 1);
  }

  /**
   * Any sequence of elections, restarts, nights, snapshots and clocks, of which one at a time is wrong: between any two
   * entries the clock has gone on by no more than the time that has passed, to one percent and rounding.
   */
  @Test
  void theClockNeverRunsAheadOfTheTimeThatHasPassed() {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    for (int run = 0; run < 200; run++) {
      new Run(random, seed + ", run " + run).go();
    }
  }

  /** One life of a group, which a founder with any clock began. */
  private static final class Run {
    private final SimulatedLog log = new SimulatedLog();
    private final Random random;
    private final String name;
    private final long beginMs = log.trueMs();
    private final List<Machine> all;
    private double least = Double.POSITIVE_INFINITY; // of what the log's clock was ahead of the fastest allowed one

    Run(Random random, String name) {
      this.random = random;
      this.name = name;
      Machine founder = log.join(random.nextLong(-HOUR_MS, HOUR_MS));
      log.lead(founder);
      write();
      log.pass(random.nextLong(HOUR_MS));
      write();
      all = List.of(founder, log.join(healthy()), log.join(healthy()));
      log.poll();
    }

    private long healthy() {
      return random.nextLong(-50, 50);
    }

    void go() {
      for (int step = 0; step < 300; step++) {
        switch (random.nextInt(24)) {
          case 0 -> log.elect(random);
          case 1 -> oneClockIsWrong();
          case 2 -> restart();
          case 3 -> night();
          case 4 -> install();
          case 5 -> log.pass(random.nextLong(12 * HOUR_MS));
          case 6, 7 -> log.pass(random.nextLong(10 * MINUTE_MS));
          default -> log.pass(random.nextLong(500));
        }
        if (log.leader() == null) {
          log.elect(random);
        }
        write();
      }
    }

    private void write() {
      if (log.leader() != null) {
        double ahead = log.write() - 1.01 * (log.trueMs() - beginMs);
        if (log.leader().isSet()) { // until then nothing is given a time to live
          least = Math.min(least, ahead);
        }
        assertThat(ahead - least).as("seed %s", name).isLessThan(2);
      }
    }

    private void oneClockIsWrong() {
      all.forEach(machine -> machine.off(healthy()));
      all.get(random.nextInt(3)).off(switch (random.nextInt(3)) {
        case 0 -> HOUR_MS;
        case 1 -> -24 * HOUR_MS;
        default -> random.nextLong(-log.trueMs(), log.trueMs());
      });
      log.poll();
    }

    private void restart() {
      Machine restarted = all.get(random.nextInt(3));
      restarted.stop();
      log.pass(random.nextLong(HOUR_MS));
      log.elect(random);
      write();
      log.pass(random.nextLong(HOUR_MS));
      restarted.start();
      log.poll();
    }

    /** All are down, and one of them comes back late. */
    private void night() {
      all.forEach(Machine::stop);
      log.pass(random.nextLong(12 * HOUR_MS));
      if (random.nextBoolean()) {
        oneClockIsWrong();
      }
      int late = random.nextInt(3);
      for (int i = 1; i < 3; i++) {
        all.get((late + i) % 3).start();
      }
      log.elect(random);
      write();
      log.pass(random.nextLong(30_000));
      write();
      all.get(late).start();
      log.poll();
    }

    private void install() {
      Machine cut = all.get(random.nextInt(3));
      cut.cutOff();
      log.elect(random);
      log.pass(random.nextLong(12 * HOUR_MS));
      write();
      cut.install(log.leader());
      log.poll();
    }
  }
}
