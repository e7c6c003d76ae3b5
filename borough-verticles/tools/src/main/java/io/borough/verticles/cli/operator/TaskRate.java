package io.borough.verticles.cli.operator;

import io.borough.verticles.cli.shell.FlagValues;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A number of attempts in a period, which the command reads and prints as {@code 10/s} or {@code 3/10s}. */
record TaskRate(int attempts, long perMs) {
  private static final long DAY_MS = 86_400_000;
  private static final Pattern RATE = Pattern.compile("([0-9]{1,9})/([0-9]{1,9}(?:\\.[0-9]+)?)?(ms|[smhd])");
  private static final List<Map.Entry<String, Long>> UNITS = List.of(Map.entry("d", DAY_MS),
      Map.entry("h", 3_600_000L), Map.entry("m", 60_000L), Map.entry("s", 1_000L), Map.entry("ms", 1L));

  /** Reads the value of a flag. */
  static final class Converter implements ITypeConverter<TaskRate> {
    @Override
    public TaskRate convert(String text) {
      Matcher parts = RATE.matcher(text);
      if (!parts.matches()) {
        throw new TypeConversionException("\"" + text + "\" is no rate such as 10/s, 100/m, 500/h, 900/d or 3/10s");
      }
      TaskRate rate = new TaskRate(Integer.parseInt(parts.group(1)),
          new FlagValues.Millis().convert((parts.group(2) == null ? "1" : parts.group(2)) + parts.group(3)));
      if (rate.attempts < 1) {
        throw new TypeConversionException(text + " is below 1 attempt; --pause stops all attempts");
      } else if (rate.perMs < 1 || rate.perMs > DAY_MS) {
        throw new TypeConversionException("the period of " + text + " is not within 1ms to 1d");
      }
      return rate;
    }
  }

  @Override
  public String toString() {
    Map.Entry<String, Long> unit =
        UNITS.stream().filter(each -> perMs % each.getValue() == 0).findFirst().orElseThrow();
    long count = perMs / unit.getValue();
    return attempts + "/" + (count == 1 ? "" : count) + unit.getKey();
  }
}
