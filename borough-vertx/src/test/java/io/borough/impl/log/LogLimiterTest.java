package io.borough.impl.log;

import static io.borough.impl.log.LogLimiter.NO_LINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

@UnitTest
class LogLimiterTest {
  private static final Duration PERIOD = Duration.ofNanos(1_000);

  private static List<Long> acquireAt(LogLimiter limiter, long... nanos) {
    return LongStream.of(nanos).map(limiter::tryAcquire).boxed().toList();
  }

  @Test
  void whatIsLeftOutOfTheLogIsSaidInItsNextLine() {
    LogLimiter limiter = new LogLimiter(2, PERIOD);
    assertThat(acquireAt(limiter, 0, 2, 3, 999)).containsExactly(0L, 0L, NO_LINE, NO_LINE);
    assertThat(acquireAt(limiter, 1_000, 1_001, 1_002)).containsExactly(2L, 0L, NO_LINE);
  }

  /** The clock has any origin, and two lines must not follow each other across the edge of a fixed period. */
  @Test
  void aPeriodBeginsWithItsFirstLine() {
    assertThat(acquireAt(new LogLimiter(1, PERIOD), -5_100, -4_101, -4_100, 900, 1_899, 1_900))
        .containsExactly(0L, NO_LINE, 1L, 0L, NO_LINE, 1L);
  }

  @Test
  void aWrittenLineEndsWithTheCountOfThoseOmittedBeforeIt() {
    LogLimiter limiter = new LogLimiter(1, PERIOD);
    List<String> ends = new ArrayList<>();
    assertThat(LongStream.of(0, 1, 2, 1_000).filter(nanos -> limiter.write(nanos, ends::add)).toArray())
        .containsExactly(0, 1_000);
    assertThat(ends).containsExactly("", " (2 such lines were omitted)");
  }

  @Test
  void aTotalAllowsEachLineOnceAndNeverBeginsAnew() {
    LogLimiter limiter = LogLimiter.inTotal(2);
    long century = Duration.ofDays(36_500).toNanos();
    assertThat(limiter.allowsDistinct("a", -century)).isTrue();
    assertThat(limiter.allowsDistinct("a", 0)).isFalse();
    assertThat(limiter.allowsDistinct("b", 0)).isTrue();
    assertThat(limiter.allowsDistinct("c", century)).isFalse();
  }

  @Test
  void unusedLinesAddUpToTheBurst() {
    LogLimiter limiter = new LogLimiter(1, PERIOD, 3);
    assertThat(acquireAt(limiter, 0, 0, 0, 0)).containsExactly(0L, 0L, 0L, NO_LINE);
    assertThat(acquireAt(limiter, 2_500, 2_500, 2_999, 3_000)).containsExactly(1L, 0L, NO_LINE, 1L);
    assertThat(acquireAt(limiter, 99_000, 99_000, 99_000, 99_000)).containsExactly(0L, 0L, 0L, NO_LINE);
  }

  /** One peer that is refused all the time must not hide the others. */
  @Test
  void aRepeatedLineIsWrittenOnceInAPeriodAndLeavesTheLimitToOthers() {
    LogLimiter limiter = new LogLimiter(2, PERIOD);
    assertThat(List.of("a", "a", "b", "c").stream().filter(line -> limiter.allowsDistinct(line, 0)))
        .containsExactly("a", "b");
    assertThat(limiter.allowsDistinct("a", 1_000)).isTrue();
  }
}
