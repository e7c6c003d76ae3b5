package io.borough.verticles.shard.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.RaftOptions;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which work gets a timer, and which waits for a poll. */
@UnitTest
class DueAlarmTest {
  private final List<Long> delays = new ArrayList<>();
  private Runnable timer;
  private final DueAlarm<String> alarm = new DueAlarm<>((ms, task) -> {
    delays.add(ms);
    timer = task;
  }, 250);

  @Test
  void onlyEarlierWorkBeforeTheNextPollGetsAnotherTimer() {
    assertThat(Stream.of(251, 250, 250, 70, 90, 0).filter(dueMs -> alarm.isDue("q", dueMs, 0, () -> { })))
        .containsExactly(0);
    alarm.isDue("other", 90, 0, () -> { });
    assertThat(delays).containsExactly(250L, 70L, 90L);
  }

  @Test
  void aTimerThatIsEarlyByTheShardsClockIsSetAgain() {
    alarm.isDue("q", 70, 0, () -> alarm.isDue("q", 70, 69, () -> { }));
    timer.run();
    assertThat(delays).containsExactly(70L, 1L);
  }

  @Test
  void theOptionAndAShortElectionTimeoutEachShortenThePolls() {
    assertThat(Stream.of(50, 400, 60_000).map(ms -> DueAlarm.pollMs(new RaftOptions().setElectionTimeoutMs(ms))))
        .containsExactly(50L, 100L, 250L);
    assertThat(DueAlarm.pollMs(new RaftOptions().setPollMs(10))).isEqualTo(10);
  }
}
