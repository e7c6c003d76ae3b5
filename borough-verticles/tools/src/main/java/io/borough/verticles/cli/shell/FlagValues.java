package io.borough.verticles.cli.shell;

import io.borough.impl.file.QuotedPaths;
import io.borough.impl.options.OptionValues;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of flags by the rules of options, {@link OptionValues}. */
public final class FlagValues {
  /** Separates the elements of a list: a comma, with any blanks around it. */
  public static final String COMMA = "\\s*,\\s*";

  private static final String NAME = "value";

  private FlagValues() {}

  /** Returns a path, which has nothing that only a shell would replace. */
  public static Path path(String text) {
    return Path.of(convert(OptionValues::path, text));
  }

  /** Returns a warning for each quoted path of a parsed command, from its flags or their variables. */
  public static Stream<String> quotedPaths(CommandSpec command) {
    return command.options().stream().filter(flag -> flag.auxiliaryTypes()[0] == Path.class).flatMap(flag -> {
      Object value = flag.getValue();
      Stream<?> paths = value instanceof List<?> repeated ? repeated.stream() : Stream.ofNullable(value);
      return paths.flatMap(path -> QuotedPaths.warning(flag.longestName(), path.toString()).stream());
    });
  }

  private static <T> T convert(BiFunction<String, String, T> reader, String text) {
    try {
      return reader.apply(NAME, text);
    } catch (IllegalArgumentException e) { // picocli names the flag
      throw new TypeConversionException(e.getMessage().substring((NAME + ": ").length()));
    }
  }

  /** A time in milliseconds, or with a unit. */
  public static final class Millis implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return FlagValues.convert(OptionValues::millis, text);
    }
  }

  /** A time of a flag whose name has no unit, so that its value needs one; in milliseconds. */
  public static final class Time implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      if (text.chars().noneMatch(Character::isLetter)) {
        throw new TypeConversionException("\"" + text + "\" needs a unit: ms, s, m, h or d");
      }
      return FlagValues.convert(OptionValues::millis, text);
    }
  }

  /** A time in seconds, or with a unit. */
  public static final class Seconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      boolean isNumber = text.matches("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
      return isNumber ? Double.parseDouble(text) : FlagValues.convert(OptionValues::millis, text) / 1_000.0;
    }
  }

  /** A size in bytes, or with a unit. */
  public static final class Bytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return FlagValues.convert(OptionValues::bytes, text);
    }
  }

  /** Returns the elements of a list without blanks, and without empty ones: a start script may pass an empty list. */
  public static List<String> elements(List<String> values) {
    return values.stream().map(String::strip).filter(value -> !value.isEmpty()).toList();
  }
}
