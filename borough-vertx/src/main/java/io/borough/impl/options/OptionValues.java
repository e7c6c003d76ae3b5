package io.borough.impl.options;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads times, sizes and paths as options have them in JSON, in flags and in environment variables.
 *
 * <p>Each method refuses a text with an {@link IllegalArgumentException} whose message begins with the given name.
 */
public final class OptionValues {
  private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,30}(?:\\.[0-9]{1,30})?)\\s*([a-z]+)\\s*");
  private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,30}");
  private static final Pattern HOME = Pattern.compile("~|~[\\w.-]*[/\\\\].*", Pattern.DOTALL);
  private static final Map<String, Long> TIME_UNITS = new HashMap<>();
  private static final Map<String, Long> SIZE_UNITS = new HashMap<>();

  static {
    addUnit(TIME_UNITS, 1, "ms", "millis", "millisecond", "milliseconds");
    addUnit(TIME_UNITS, 1_000, "s", "sec", "secs", "second", "seconds");
    addUnit(TIME_UNITS, 60_000, "m", "min", "mins", "minute", "minutes");
    addUnit(TIME_UNITS, 3_600_000, "h", "hour", "hours");
    addUnit(TIME_UNITS, 86_400_000, "d", "day", "days");
    addUnit(SIZE_UNITS, 1, "b", "byte", "bytes");
    long decimal = 1;
    long binary = 1;
    for (String prefix : new String[] {"k", "m", "g", "t"}) {
      decimal *= 1_000;
      binary *= 1_024;
      addUnit(SIZE_UNITS, decimal, prefix + "b");
      addUnit(SIZE_UNITS, binary, prefix + "i", prefix + "ib");
    }
  }

  private OptionValues() {}

  private static void addUnit(Map<String, Long> units, long factor, String... spellings) {
    for (String spelling : spellings) {
      units.put(spelling, factor);
    }
  }

  /**
   * Reads a time.
   *
   * @param name the option's name, for a refusal
   * @param text a number of milliseconds, or numbers with the units ms, s, m, h and d: {@code 30s}, {@code 1.5h},
   *     {@code 1m30s}
   * @return milliseconds
   */
  public static long millis(String name, String text) {
    return sum(name, text, TIME_UNITS, "milliseconds", "a time such as 500ms, 30s, 5m, 2h or 1d");
  }

  /**
   * Reads a size.
   *
   * @param name the option's name, for a refusal
   * @param text a number of bytes, or a number with a unit: KiB, MiB, GiB and TiB are powers of 1,024, and kB, MB, GB
   *     and TB powers of 1,000. {@code 64M} is refused, because it is the first to Java and the second to Kubernetes
   * @return bytes
   */
  public static long bytes(String name, String text) {
    String size = text.strip();
    Checks.that(!size.matches("(?i)[0-9.]+\\s*[kmgt]"),
        name + ": \"" + size + "\" is ambiguous: write " + size + "iB or " + size + "B");
    return sum(name, text, SIZE_UNITS, "bytes", "a size such as 512KiB, 64MiB or 2GB");
  }

  private static long sum(String name, String text, Map<String, Long> units, String smallest, String expected) {
    String written = text.strip().toLowerCase(Locale.ROOT);
    BigDecimal sum = BigDecimal.ZERO;
    if (NUMBER.matcher(written).matches()) {
      sum = new BigDecimal(written);
    } else {
      Matcher amount = AMOUNT.matcher(written);
      do {
        Checks.that(amount.lookingAt() && units.containsKey(amount.group(2)),
            name + ": must be " + expected + ", or a whole number of " + smallest + ", not \"" + text + "\"");
        sum = sum.add(new BigDecimal(amount.group(1)).multiply(BigDecimal.valueOf(units.get(amount.group(2)))));
        amount.region(amount.end(), written.length());
      } while (amount.regionStart() < written.length());
    }
    Checks.that(sum.stripTrailingZeros().scale() <= 0,
        name + ": must be a whole number of " + smallest + ", which \"" + text + "\" is not");
    Checks.that(sum.toBigInteger().bitLength() < Long.SIZE, name + ": \"" + text + "\" is too large");
    return sum.longValue();
  }

  /**
   * Checks a path. It is never changed, because a node that looked into another folder would start without its data.
   *
   * @param name the option's name, for a refusal
   * @param text refused when it begins with what only a shell replaces ({@code ~/}, {@code ${HOME}}), or has a blank at
   *     an end
   * @return the text
   */
  public static String path(String name, String text) {
    Checks.that(text.equals(text.strip()), name + ": \"" + text + "\" begins or ends with a blank or a line break");
    Checks.that(!HOME.matcher(text).matches(), name + ": \"" + text + "\" begins with ~, which only a shell replaces: "
        + "write the full path, or ./" + text + " for a folder of that name");
    return text.startsWith("$") ? Checks.noVariable(name, text) : text;
  }
}
