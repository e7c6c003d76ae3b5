package io.borough;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.cron.CronField;
import io.borough.impl.error.Failures;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.time.zone.ZoneRules;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The times of a schedule: a cron expression in a time zone, for {@link Turn#setCron(String, Cron, Payload)}.
 *
 * <p>An expression has five fields: minute (0-59), hour (0-23), day of the month (1-31), month (1-12 or JAN-DEC) and
 * day of the week (0-7 or SUN-SAT; 0 and 7 are Sunday). A field is a list, separated by commas, of {@code *}, values
 * and ranges such as {@code MON-FRI}. Each may have a step: {@code 0-30/10}, or {@code 5/15} for "from 5 on", which
 * in a week ends on Saturday. A day must match both fields of days if one of them is {@code *}, alone or with the step
 * 1. Otherwise a day matches if either field does.
 *
 * <p>When the clocks change, a time that they skip is moved to the end of the gap, and a time that they repeat counts
 * only the first time. An expression that matches all 24 hours keeps its pace instead: it has no times in the gap, and
 * has those of the repeated hour twice.
 *
 * <p>Thread: any; immutable.
 */
public final class Cron {
  private static final int MAX_CHARACTERS = 512;

  private final String expression;
  private final ZoneId zone;
  private final BitSet minutes;
  private final BitSet hours;
  private final BitSet daysOfMonth;
  private final BitSet months;
  private final BitSet daysOfWeek;
  private final boolean eitherDay;

  private Cron(String[] fields, ZoneId zone) {
    this.expression = String.join(" ", fields);
    this.zone = zone;
    this.minutes = CronField.MINUTE.parse(fields[0]);
    this.hours = CronField.HOUR.parse(fields[1]);
    this.daysOfMonth = CronField.DAY_OF_MONTH.parse(fields[2]);
    this.months = CronField.MONTH.parse(fields[3]);
    this.daysOfWeek = CronField.DAY_OF_WEEK.parse(fields[4]);
    this.eitherDay = !CronField.isUnrestricted(fields[2]) && !CronField.isUnrestricted(fields[4]);
    if (!eitherDay && months.stream().allMatch(month -> Month.of(month).maxLength() < daysOfMonth.nextSetBit(0))) {
      throw new IllegalArgumentException("it never matches, since none of its months has such a day");
    }
  }

  /**
   * Reads an expression.
   *
   * @param expression five fields, such as {@code 0 9 * * MON-FRI}; at most 512 characters
   * @param zone whose clocks the expression means
   * @return the schedule
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the expression is malformed or never
   *     matches, or an argument is null
   */
  public static Cron parse(String expression, ZoneId zone) {
    if (expression == null || zone == null) {
      throw refused(expression == null ? "the cron expression is null" : "the time zone is null");
    } else if (expression.length() > MAX_CHARACTERS) {
      throw refused("the cron expression has " + expression.length() + " characters; at most " + MAX_CHARACTERS);
    }
    String[] fields = expression.strip().split("\\s+");
    try {
      if (fields.length != CronField.values().length) {
        throw new IllegalArgumentException(
            "it must have five fields: minute, hour, day of the month, month and day of the week");
      }
      return new Cron(fields, zone);
    } catch (IllegalArgumentException e) {
      throw refused("the cron expression \"" + expression + "\" is invalid: " + e.getMessage());
    }
  }

  /**
   * Reads an expression and the name of its zone.
   *
   * @param expression as for {@link #parse(String, ZoneId)}
   * @param zone as for {@link ZoneId#of(String)}, such as {@code Europe/Berlin} or {@code UTC}
   * @return the schedule
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}, also when this JVM does not know the zone
   */
  public static Cron parse(String expression, String zone) {
    try {
      return parse(expression, zone == null ? null : ZoneId.of(zone));
    } catch (DateTimeException e) {
      throw refused("the time zone \"" + zone.substring(0, Math.min(zone.length(), MAX_CHARACTERS)) + "\" is unknown");
    }
  }

  private static BoroughException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(why));
  }

  /** {@return the expression, with one space between its fields} */
  public String expression() {
    return expression;
  }

  /** {@return the zone whose clocks the expression means} */
  public ZoneId zone() {
    return zone;
  }

  /**
   * Returns the next time of the schedule.
   *
   * @param after any time
   * @return the first of the schedule's times that is later
   * @throws DateTimeException when that time is beyond the years of {@link LocalDate}
   */
  public Instant next(Instant after) {
    Objects.requireNonNull(after, "after");
    return hours.cardinality() == 24 ? nextShown(after) : nextOnce(after);
  }

  /** Returns the next moment at which the zone's clocks show a matching time. */
  private Instant nextShown(Instant after) {
    ZoneRules rules = zone.getRules();
    ZoneOffset offset = rules.getOffset(after);
    LocalDateTime match = matchAfter(LocalDateTime.ofInstant(after, offset));
    ZoneOffsetTransition change = rules.nextTransition(after);
    while (change != null && !match.toInstant(offset).isBefore(change.getInstant())) {
      offset = change.getOffsetAfter();
      match = matchAfter(change.getDateTimeAfter().minusNanos(1));
      change = rules.nextTransition(change.getInstant());
    }
    return match.toInstant(offset);
  }

  /** Returns the next moment at which the zone's clocks reach or pass a matching time for the first time. */
  private Instant nextOnce(Instant after) {
    LocalDateTime match = LocalDateTime.ofInstant(after, zone);
    Instant next;
    do {
      match = matchAfter(match);
      ZoneOffsetTransition change = zone.getRules().getTransition(match);
      next = change != null && change.isGap() ? change.getInstant() : match.atZone(zone).toInstant();
    } while (!next.isAfter(after));
    return next;
  }

  /** Ends within eight years, the longest wait for a 29 February. */
  private LocalDateTime matchAfter(LocalDateTime after) {
    LocalDateTime time = after.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
    while (true) {
      int hour = matches(time.toLocalDate()) ? hours.nextSetBit(time.getHour()) : -1;
      int minute = minutes.nextSetBit(hour == time.getHour() ? time.getMinute() : 0);
      if (hour < 0) {
        time = time.toLocalDate().plusDays(1).atStartOfDay();
      } else if (minute < 0) {
        time = time.withMinute(0).plusHours(1);
      } else {
        return time.toLocalDate().atTime(hour, minute);
      }
    }
  }

  private boolean matches(LocalDate day) {
    int weekday = day.getDayOfWeek().getValue();
    boolean ofWeek = daysOfWeek.get(weekday) || daysOfWeek.get(weekday % 7);
    boolean ofMonth = daysOfMonth.get(day.getDayOfMonth());
    return months.get(day.getMonthValue()) && (eitherDay ? ofMonth || ofWeek : ofMonth && ofWeek);
  }

  /** Returns whether the other schedule has the same {@link #expression} and {@link #zone}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Cron cron && expression.equals(cron.expression) && zone.equals(cron.zone);
  }

  @Override
  public int hashCode() {
    return Objects.hash(expression, zone);
  }

  /** Returns the expression and the zone: {@code 0 9 * * MON-FRI (Europe/Berlin)}. */
  @Override
  public String toString() {
    return expression + " (" + zone + ")";
  }
}
