package io.borough.impl.view;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.Year;
import java.time.YearMonth;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A component of the key of a view with totals. The head stores it, so that a node without the key's class can check a
 * prefix, and can convert between a component's bytes and its text.
 *
 * @param type the simple name of the component's class; that of its wrapper for a primitive, and String for an enum
 */
record KeyPart(String name, String type) {
  private static final Form<Buffer> BYTES = new Form<>(Buffer.class,
      text -> Buffer.buffer(HexFormat.of().parseHex(text)), bytes -> HexFormat.of().formatHex(bytes.getBytes()));
  private static final Map<String, Form<?>> FORMS = Stream.<Form<?>>of(BYTES, new Form<>(String.class, text -> text),
      new Form<>(Long.class, Long::valueOf), new Form<>(Integer.class, Integer::valueOf),
      new Form<>(Short.class, Short::valueOf), new Form<>(Byte.class, Byte::valueOf),
      new Form<>(Boolean.class, KeyPart::parseBoolean), new Form<>(Double.class, Double::valueOf),
      new Form<>(Float.class, Float::valueOf), new Form<>(LocalDate.class, LocalDate::parse),
      new Form<>(LocalTime.class, LocalTime::parse), new Form<>(Instant.class, Instant::parse),
      new Form<>(Duration.class, Duration::parse), new Form<>(LocalDateTime.class, LocalDateTime::parse),
      new Form<>(UUID.class, UUID::fromString), new Form<>(Character.class, KeyPart::parseCharacter),
      new Form<>(Year.class, text -> Year.of(Integer.parseInt(text))), new Form<>(MonthDay.class, MonthDay::parse),
      new Form<>(YearMonth.class, KeyPart::parseMonth), new Form<>(BigInteger.class, BigInteger::new),
      new Form<>(BigDecimal.class, BigDecimal::new))
      .collect(Collectors.toMap(form -> form.type().getSimpleName(), form -> form));

  private record Form<T>(Class<T> type, Function<String, T> parse, Function<T, String> print) {
    Form(Class<T> type, Function<String, T> parse) {
      this(type, parse, String::valueOf);
    }

    Buffer bytesOf(String text) {
      return Codec.ordered(type).encode(parse.apply(text));
    }

    String textOf(Buffer bytes) {
      return print.apply(Codec.ordered(type).decode(bytes));
    }
  }

  static KeyPart of(RecordComponent component) {
    Class<?> type = component.getType().isEnum() ? String.class : component.getType();
    return new KeyPart(component.getName(), MethodType.methodType(type).wrap().returnType().getSimpleName());
  }

  /** Throws {@link IllegalArgumentException} when the text is not of this type. */
  Buffer bytesOf(String text) {
    try {
      return form().bytesOf(text);
    } catch (IllegalArgumentException | DateTimeException e) {
      throw notOfType(e);
    }
  }

  /** Throws {@link IllegalArgumentException} when the bytes are not of this type. */
  void check(Buffer bytes) {
    try {
      Codec.ordered(form().type()).decode(bytes);
    } catch (IllegalArgumentException e) {
      throw notOfType(e);
    }
  }

  String textOf(Buffer bytes) {
    return form().textOf(bytes);
  }

  /** A type that a later release adds is shown as bytes. */
  private Form<?> form() {
    return FORMS.getOrDefault(type, BYTES);
  }

  private IllegalArgumentException notOfType(RuntimeException cause) {
    return new IllegalArgumentException("its component " + name + " is no " + type, cause);
  }

  private static Boolean parseBoolean(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("neither true nor false");
    }
    return Boolean.valueOf(text);
  }

  private static Character parseCharacter(String text) {
    if (text.length() != 1) {
      throw new IllegalArgumentException("not one character");
    }
    return text.charAt(0);
  }

  /** A year of more than four digits is printed without the sign that the parser demands. */
  private static YearMonth parseMonth(String text) {
    return YearMonth.parse(text.matches("\\d{5,}-\\d\\d") ? "+" + text : text);
  }

  @Override
  public String toString() {
    return type + " " + name;
  }
}
