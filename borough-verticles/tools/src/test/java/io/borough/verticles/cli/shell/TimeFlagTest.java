package io.borough.verticles.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

@UnitTest
class TimeFlagTest {
  private static final long NOW_MS = Instant.parse("2027-01-05T09:51:00Z").toEpochMilli();

  @ParameterizedTest
  @ValueSource(strings = {"2027-01-05T09:41:00.000Z", "2027-01-05T09:41Z", "2027-01-05T10:41+01:00",
    "2027-01-05 04:41:00 -0500", "2027-01-05T09:41:00,000999999+00:00", "10m", "600s ago", "9m60s",
    "0h 9 min 60 s  AGO"})
  void theUsualFormsAreRead(String text) {
    assertThat(TimeFlag.text(TimeFlag.read(text, NOW_MS))).isEqualTo("2027-01-05T09:41:00.000Z");
  }

  @ParameterizedTest
  @CsvSource({"2027-01-05T09:41:00, has no zone", "2027-01-05, is no time", "09:41, is no time", "10, is no time",
    "-10m, is no time", "2027-02-30T09:41Z, is no time", "+999999999-01-01T00:00Z, is no time", "10y, 10y",
    "99999999999999999999d, 9d"})
  void whatCouldMeanSeveralTimesOrNoneIsRefused(String text, String reason) {
    assertThatThrownBy(() -> TimeFlag.read(text, NOW_MS)).isInstanceOf(TypeConversionException.class)
        .hasMessageContaining(reason);
  }
}
