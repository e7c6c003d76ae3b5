package io.borough.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@UnitTest
class RetryLaterTest {
  @ParameterizedTest
  @CsvSource({"120, PT2M", "' 7 ', PT7S", "1.5, PT1.5S", "0, PT0S", "99999999999999999999999, P1D", ", PT0S",
      "'', PT0S", "Sun Nov  6 08:49:37 1994, PT0S", "'Fri, 31 Dec 9999 23:59:59 GMT', P1D"})
  void aHeaderGivesADelayFromZeroToADay(String header, Duration delay) {
    assertThat(RetryLater.fromHeader(header, "busy")).hasMessage("busy").returns(delay, RetryLater::delay);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {"EEE, dd MMM yyyy HH:mm:ss O|0", "EEEE, dd-MMM-yy HH:mm:ss O|0",
      "EEE MMM ppd HH:mm:ss yyyy|0", "EEE, dd MMM yyyy HH:mm:ss Z|2"})
  void aDateGivesTheTimeUntilThen(String form, int offsetHours) {
    Instant before = Instant.now();
    Instant date = before.plusSeconds(3_600).truncatedTo(ChronoUnit.SECONDS);
    String header = DateTimeFormatter.ofPattern(form, Locale.US).format(date.atOffset(ZoneOffset.ofHours(offsetHours)));
    assertThat(date.minus(RetryLater.fromHeader(header, "busy").delay())).isBetween(before, Instant.now());
  }

  @ParameterizedTest
  @ValueSource(strings = {"soon", "-5", "1e3", "NaN", "Sun, 06 Nov"})
  void aMalformedHeaderGivesTheUsualPauseAndIsQuoted(String text) {
    assertThat(RetryLater.fromHeader(text, "busy")).hasMessageContaining(text)
        .returns(Duration.ZERO, RetryLater::delay);
    assertThat(RetryLater.fromHeader(text.repeat(500), "busy").getMessage()).hasSizeLessThan(200);
  }
}
