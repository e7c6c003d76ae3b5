package io.borough;

import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.testing.Values;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The times of cron expressions, and the expressions that are refused. */
@UnitTest
class CronTest {
  private static final CronParser CRON_UTILS =
      new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX));

  /** A row's times are a start and the times that follow it, within the year of its third column. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      0 9 * * mon-Fri  | UTC                 | 2024 | 03-01T08:59:59.999Z 03-01T09:00Z 03-04T09:00Z
      0 0 * * FRI-SUN  | UTC                 | 2024 | 03-01T00:00Z 03-02T00:00Z 03-03T00:00Z 03-08T00:00Z
      0 0 * * 7        | UTC                 | 2024 | 03-01T00:00Z 03-03T00:00Z 03-10T00:00Z
      0 0 13 * FRI     | UTC                 | 2024 | 03-02T00:00Z 03-08T00:00Z 03-13T00:00Z 03-15T00:00Z
      0 0 */10 * MON   | UTC                 | 2024 | 03-12T00:00Z 03-18T00:00Z 03-21T00:00Z 03-25T00:00Z
      0 0 30 FEB MON   | UTC                 | 2024 | 01-01T00:00Z 02-05T00:00Z 02-12T00:00Z
      0 0 31 * *       | UTC                 | 2024 | 01-31T00:00Z 03-31T00:00Z 05-31T00:00Z
      5/25,7 3 * * *   | +05:45              | 2024 | 03-01T03:06+05:45 03-01T03:07+05:45 03-01T03:30+05:45
      30 2 * * *       | Europe/Berlin       | 2024 | 03-30T02:30+01:00 03-31T03:00+02:00 04-01T02:30+02:00
      0,30 2,3 * * *   | Europe/Berlin       | 2024 | 03-31T01:00+01:00 03-31T03:00+02:00 03-31T03:30+02:00
      30 2 * * *       | Europe/Berlin       | 2024 | 10-26T02:30+02:00 10-27T02:30+02:00 10-28T02:30+01:00
      30 2 * * *       | Europe/Berlin       | 2024 | 10-27T02:10+01:00 10-28T02:30+01:00
      30 * * * *       | Europe/Berlin       | 2024 | 03-31T01:30+01:00 03-31T03:30+02:00
      30 * * * *       | Europe/Berlin       | 2024 | 10-27T02:30+02:00 10-27T02:30+01:00 10-27T03:30+01:00
      0 0-23 * * *     | Europe/Berlin       | 2024 | 10-27T02:00+02:00 10-27T02:00+01:00 10-27T03:00+01:00
      0 0 * * SUN      | America/Santiago    | 2024 | 09-01T00:00-04:00 09-08T01:00-03:00 09-15T00:00-03:00
      30 23 * * *      | America/Santiago    | 2024 | 04-05T23:30-03:00 04-06T23:30-03:00 04-07T23:30-04:00
      30 * * * *       | America/Santiago    | 2024 | 09-07T23:30-04:00 09-08T01:30-03:00
      30 * * * SAT     | America/Santiago    | 2024 | 04-06T23:30-03:00 04-06T23:30-04:00 04-13T00:30-04:00
      15 2 * * *       | Australia/Lord_Howe | 2024 | 10-05T02:15+10:30 10-06T02:30+11:00 10-07T02:15+11:00
      45 1 * * *       | Australia/Lord_Howe | 2024 | 04-06T01:45+11:00 04-07T01:45+11:00 04-08T01:45+10:30
      15 * * * *       | Australia/Lord_Howe | 2024 | 10-06T01:15+10:30 10-06T03:15+11:00
      45 * * * *       | Australia/Lord_Howe | 2024 | 04-07T01:45+11:00 04-07T01:45+10:30 04-07T02:45+10:30
      0 12 30 12 *     | Pacific/Apia        | 2011 | 12-01T00:00-10:00 12-31T00:00+14:00
      """)
  void timesFollowEachOther(String expression, String zone, int year, String times) {
    List<Instant> expected =
        Stream.of(times.split(" ")).map(time -> OffsetDateTime.parse(year + "-" + time).toInstant()).toList();

    assertThat(Stream.iterate(expected.get(0), Cron.parse(expression, zone)::next).limit(expected.size()))
        .isEqualTo(expected);
  }

  /** The days are those from Friday, 1 March 2024, to the 12th. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      */1    | MON       | 4 11
      */01   | MON       | 4 11
      *,5    | MON       | 4 11
      */2,*  | MON       | 4 11
      1      | */1       | 1
      1      | *,MON     | 1
      */5    | */1       | 1 6 11
      */1    | */3       | 2 3 6 9 10
      */5    | MON       | 1 4 6 11
      1      | */3       | 1 2 3 6 9 10
      5,*    | MON       | 1 2 3 4 5 6 7 8 9 10 11 12
      1-31   | MON       | 1 2 3 4 5 6 7 8 9 10 11 12
      1      | 0-6       | 1 2 3 4 5 6 7 8 9 10 11 12
      *      | MON/2     | 1 4 6 8 11
      *      | 1/3       | 4 7 11
      *      | FRI/1     | 1 2 8 9
      *      | SUN/3     | 2 3 6 9 10
      *      | 7/2       | 3 10
      *      | 1-7/2     | 1 3 4 6 8 10 11
      *      | MON-SUN/2 | 1 3 4 6 8 10 11
      *      | SUN-SUN   | 3 10
      """)
  void theTwoFieldsOfDaysMatchTheseDays(String ofMonth, String ofWeek, String days) {
    Cron cron = Cron.parse("0 9 " + ofMonth + " * " + ofWeek, UTC);

    assertThat(Stream.iterate(cron.next(Instant.parse("2024-03-01T00:00:00Z")),
            Instant.parse("2024-03-13T00:00:00Z")::isAfter, cron::next)
        .map(time -> String.valueOf(time.atZone(UTC).getDayOfMonth()))).containsExactly(days.split(" "));
  }

  @Test
  void aLeapDayIsFoundAfterEightYears() {
    assertThat(Cron.parse("0 0 29 2 *", UTC).next(Instant.parse("2096-03-01T00:00:00Z")))
        .isEqualTo("2104-02-29T00:00:00Z");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      ''                    | five fields
      @daily                | five fields
      0 0 9 * * *           | five fields
      60 * * * *            | the minute "60" is not 0 to 59
      * 24 * * *            | the hour "24"
      * * 0 * *             | the day of the month "0"
      * * L * *             | the day of the month "L"
      * * * MON *           | the month "MON" is not 1 to 12 or JAN to DEC
      * * * * 8             | the day of the week "8"
      * * ? * MON           | "?" is neither
      1,,2 * * * *          | "" is neither
      -1 * * * *            | "-1" is neither
      ٣ * * * *             | is neither
      99999999999 * * * *   | is not 0 to 59
      * 22-2 * * *          | "22-2" ends before it begins
      */0 * * * *           | step that is not 1 to 59
      */90 * * * *          | step that is not 1 to 59
      0 0 30 2 *            | never matches
      0 0 30 2 */1          | never matches
      0 0 31 4,6,SEP,11 *   | never matches
      """)
  void aBadExpressionIsRefusedByName(String expression, String why) {
    assertThatThrownBy(() -> Cron.parse(expression, UTC)).hasMessageContainingAll('"' + expression + '"', why)
        .isInstanceOfSatisfying(RejectedException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
  }

  @Test
  void anUnknownZoneAndMissingOrHugeArgumentsAreRefused() {
    assertThatThrownBy(() -> Cron.parse("* * * * *", "Europe/Atlantis")).isInstanceOf(RejectedException.class)
        .hasMessage("the time zone \"Europe/Atlantis\" is unknown");
    assertThatThrownBy(() -> Cron.parse("* * * * *", (String) null)).hasMessage("the time zone is null");
    assertThatThrownBy(() -> Cron.parse(null, UTC)).hasMessage("the cron expression is null");
    assertThatThrownBy(() -> Cron.parse("1,".repeat(300) + "1 * * * *", UTC)).hasMessageContaining("at most 512");
  }

  @Test
  void schedulesAreEqualByTheirFieldsAndTheirZone() {
    assertThat(Cron.parse(" 0  9\t* * *\n", "Asia/Tokyo")).hasToString("0 9 * * * (Asia/Tokyo)")
        .isEqualTo(Cron.parse("0 9 * * *", ZoneId.of("Asia/Tokyo")))
        .isNotEqualTo(Cron.parse("0 9 * * *", UTC)).isNotEqualTo(Cron.parse("0 8 * * *", "Asia/Tokyo"));
  }

  @Test
  void inUtcTheTimesAreThoseOfCronUtils() {
    Trials.run(500, values -> {
      String expression = String.join(" ", field(values, 0, 59), field(values, 0, 23), field(values, 1, 28),
          field(values, 1, 12), field(values, 1, 6));
      Cron cron = Cron.parse(expression, UTC);
      Instant time = Instant.ofEpochSecond(values.between(1_000_000_000, 2_000_000_000));
      for (int i = 0; i < 5; i++) {
        Instant expected = byCronUtils(expression, time, UTC);
        assertThat(cron.next(time)).as("%s after %s", expression, time).isEqualTo(expected);
        time = expected;
      }
    });
  }

  private static Instant byCronUtils(String expression, Instant after, ZoneId zone) {
    return ExecutionTime.forCron(CRON_UTILS.parse(expression)).nextExecution(after.atZone(zone)).orElseThrow()
        .toInstant();
  }

  /** Why the library is not used: a nightly job would miss a night each spring. */
  @Test
  void cronUtilsLeavesOutATimeThatTheClocksSkip() {
    assertThat(byCronUtils("30 2 * * *", Instant.parse("2024-03-30T12:00:00Z"), ZoneId.of("Europe/Berlin")))
        .isEqualTo("2024-04-01T00:30:00Z");
  }

  private static String field(Values values, int min, int max) {
    return values.between(0, 2) == 0 ? "*" : Stream.generate(() -> {
      int first = values.between(min, max - 1);
      String range = first + "-" + values.between(first + 1, max);
      String step = "/" + values.between(2, max / 2);
      return values.oneOf(Integer.toString(first), range, range + step, "*" + step);
    }).limit(values.between(1, 3)).collect(Collectors.joining(","));
  }

  /** Walks through the minutes around a change of the clocks in any zone, and watches what the clocks show. */
  @Test
  void aroundAnyChangeOfTheClocksTheTimesAreThoseThatAnObserverFinds() {
    Instant newYear = Instant.parse("2024-01-01T00:00:00Z");
    ZoneId[] zones = ZoneId.getAvailableZoneIds().stream().sorted().map(ZoneId::of)
        .filter(zone -> !zone.getRules().getTransitionRules().isEmpty()).toArray(ZoneId[]::new);
    Trials.run(300, values -> {
      ZoneId zone = values.oneOf(zones);
      String hours = values.oneOf("*", "0-3", "1,2,23", "*/2");
      Cron cron = Cron.parse(field(values, 0, 59) + " " + hours + " * * *", zone);
      Cron inUtc = Cron.parse(cron.expression(), UTC);
      Instant change = zone.getRules().nextTransition(newYear.plus(values.oneOf(0, 180), DAYS)).getInstant();
      Instant time = change.minus(3, HOURS);
      Instant latest = shown(time, zone); // the latest time that the clocks have shown
      while (time.isBefore(change.plus(3, HOURS))) {
        Instant next = time.plus(1, MINUTES);
        Instant shown = shown(next, zone);
        boolean matches = !inUtc.next(hours.equals("*") ? shown.minus(1, MINUTES) : latest).isAfter(shown);
        assertThat(cron.next(time).equals(next)).as("%s at %s", cron, next).isEqualTo(matches);
        latest = shown.isAfter(latest) ? shown : latest;
        time = next;
      }
    });
  }

  private static Instant shown(Instant time, ZoneId zone) {
    return LocalDateTime.ofInstant(time, zone).toInstant(UTC);
  }
}
