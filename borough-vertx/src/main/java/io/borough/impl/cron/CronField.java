package io.borough.impl.cron;

import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the fields of a {@code Cron} expression. */
public enum CronField {
  MINUTE("minute", 0, 59),
  HOUR("hour", 0, 23),
  DAY_OF_MONTH("day of the month", 1, 31),
  MONTH("month", 1, 12, "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"),
  DAY_OF_WEEK("day of the week", 0, 7, "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

  private static final Pattern ITEM = Pattern.compile("(?:\\*|(?<first>\\w+)(?:-(?<last>\\w+))?)(?:/(?<step>\\w+))?");
  private static final Pattern EVERY_VALUE = Pattern.compile("\\*(/0*1)?");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private final String label;
  private final int min;
  private final int max;
  private final List<String> names; // of the values from min on

  CronField(String label, int min, int max, String... names) {
    this.label = label;
    this.min = min;
    this.max = max;
    this.names = List.of(names);
  }

  /**
   * Returns the values that a field matches, at least one.
   *
   * @throws IllegalArgumentException which names what is malformed
   */
  public BitSet parse(String field) {
    BitSet values = new BitSet();
    for (String item : field.split(",", -1)) {
      Matcher parts = ITEM.matcher(item);
      if (!parts.matches()) {
        throw malformed(item, "is neither *, a value nor a range");
      }
      String step = parts.group("step");
      int first = parts.group("first") == null ? min : value(parts.group("first"));
      int last = parts.group("last") != null ? value(parts.group("last"))
          : parts.group("first") == null || step != null ? openEnd(first) : first;
      if (this == DAY_OF_WEEK && last == 0 && first > 0) { // FRI-SUN
        last = max;
      }
      if (last < first) {
        throw malformed(item, "ends before it begins");
      }
      int stride = step == null ? 1 : number(step);
      if (stride < 1 || stride > max) { // every 90 minutes would silently be every 60
        throw malformed(item, "has a step that is not 1 to " + max);
      }
      for (int value = first; value <= last; value += stride) {
        values.set(value);
      }
    }
    return values;
  }

  /** Returns whether a field of days leaves the choice to the other, both in Vixie cron and in robfig/cron. */
  public static boolean isUnrestricted(String field) {
    return field.startsWith("*") && Stream.of(field.split(",")).anyMatch(EVERY_VALUE.asMatchPredicate());
  }

  /** Returns the end of a range that names none. A week ends on Saturday, so that MON/2 does not reach Sunday as 7. */
  private int openEnd(int first) {
    return this == DAY_OF_WEEK ? Math.max(first, max - 1) : max;
  }

  private int value(String text) {
    int named = names.indexOf(text.toUpperCase(Locale.ROOT));
    int value = named >= 0 ? min + named : number(text);
    if (value < min || value > max) {
      throw malformed(text, "is not " + min + " to " + max
          + (names.isEmpty() ? "" : " or " + names.get(0) + " to " + names.get(names.size() - 1)));
    }
    return value;
  }

  private static int number(String text) {
    return NUMBER.matcher(text).matches() ? Integer.parseInt(text) : -1;
  }

  private IllegalArgumentException malformed(String text, String why) {
    return new IllegalArgumentException("the " + label + " \"" + text + "\" " + why);
  }
}
