package io.borough.verticles.cli.shell;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a point in time, in milliseconds since 1970: a time of day with its zone, or a time before now. */
public final class TimeFlag implements ITypeConverter<Long> {
  /** The forms, for the help of a flag. */
  public static final String FORMS = "such as 2027-01-05T09:41:07Z, 2027-01-05T10:41+01:00, or 10m for ten minutes ago";

  private static final DateTimeFormatter PRINTED =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern AGO = Pattern.compile("(?i)([0-9.]+\\s*[a-z][\\w.\\s]*?)(\\s+ago)?");
  private static final Pattern LOCAL = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[Tt ][0-9:.,]+");

  /** Returns a time as a text of constant width, which this class reads exactly. */
  public static String text(long timeMs) {
    return PRINTED.format(Instant.ofEpochMilli(timeMs));
  }

  @Override
  public Long convert(String text) {
    return read(text.strip(), System.currentTimeMillis());
  }

  static long read(String text, long nowMs) {
    Matcher ago = AGO.matcher(text);
    if (ago.matches()) {
      return nowMs - new FlagValues.Time().convert(ago.group(1));
    } else if (LOCAL.matcher(text).matches()) {
      throw new TypeConversionException("\"" + text + "\" has no zone: add Z for UTC, or an offset such as +01:00");
    }
    // As 'date' and logs write it: a blank before the time or the offset, a decimal comma, an offset without a colon.
    String iso = text.replaceFirst(" (?=\\d)", "T").replace(',', '.')
        .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
    try {
      return OffsetDateTime.parse(iso).toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException e) {
      throw new TypeConversionException("\"" + text + "\" is no time, " + FORMS);
    }
  }
}
