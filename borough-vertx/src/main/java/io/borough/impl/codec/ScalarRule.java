package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonToken;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether Jackson would keep a simple JSON value when it converts it to a type. Another spelling of the same
 * value passes, such as {@code "12"} or {@code 12.0} for an int. So does what Jackson refuses by itself.
 */
enum ScalarRule {
  BOOLEAN, CHAR, BYTE, INTEGER, BIG_INTEGER, FLOAT, DOUBLE, DECIMAL;

  private static final Map<Class<?>, ScalarRule> BY_TYPE = Map.ofEntries(
      Map.entry(boolean.class, BOOLEAN), Map.entry(Boolean.class, BOOLEAN), Map.entry(AtomicBoolean.class, BOOLEAN),
      Map.entry(char.class, CHAR), Map.entry(Character.class, CHAR),
      Map.entry(byte.class, BYTE), Map.entry(Byte.class, BYTE),
      Map.entry(short.class, INTEGER), Map.entry(Short.class, INTEGER),
      Map.entry(int.class, INTEGER), Map.entry(Integer.class, INTEGER), Map.entry(AtomicInteger.class, INTEGER),
      Map.entry(long.class, INTEGER), Map.entry(Long.class, INTEGER), Map.entry(AtomicLong.class, INTEGER),
      Map.entry(BigInteger.class, BIG_INTEGER),
      Map.entry(float.class, FLOAT), Map.entry(Float.class, FLOAT),
      Map.entry(double.class, DOUBLE), Map.entry(Double.class, DOUBLE),
      Map.entry(BigDecimal.class, DECIMAL));

  private static final BigDecimal MAX_LONG = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final int FLOAT_DIGITS = 38; // a shorter number without an exponent is within the range of a float

  /** Returns the rule of a type, or null if it has none. */
  static ScalarRule of(Class<?> type) {
    return BY_TYPE.get(type);
  }

  /** Returns whether the value of a token, which is not null, would arrive as it is. */
  boolean keeps(JsonToken token, String text) {
    if (this == CHAR) {
      return token != JsonToken.VALUE_STRING || text.length() == 1;
    } else if (token == JsonToken.VALUE_STRING && (text.isBlank() || text.trim().equals("null"))) {
      return false; // Jackson would make 0 or null of it
    }
    boolean fraction = token == JsonToken.VALUE_NUMBER_FLOAT;
    try {
      return switch (this) {
        case BOOLEAN -> token != JsonToken.VALUE_NUMBER_INT || text.equals("0") || text.equals("1");
        case BYTE -> isByte(new BigDecimal(text.trim()));
        case INTEGER -> !fraction || isWholeDouble(new BigDecimal(text));
        case BIG_INTEGER -> !fraction || isWhole(new BigDecimal(text));
        case FLOAT, DOUBLE -> text.length() < FLOAT_DIGITS && !ExactNumbers.hasExponent(text) || isInRange(text.trim());
        default -> true;
      };
    } catch (NumberFormatException | ArithmeticException e) {
      return false;
    }
  }

  /** Returns whether Jackson would cut off the fraction of a token's value. */
  boolean truncates(JsonToken token, String text) {
    try {
      return token == JsonToken.VALUE_NUMBER_FLOAT && (this == BYTE || this == INTEGER || this == BIG_INTEGER)
          && !isWhole(new BigDecimal(text));
    } catch (NumberFormatException | ArithmeticException e) {
      return true;
    }
  }

  private static boolean isWhole(BigDecimal number) {
    return number.stripTrailingZeros().scale() <= 0;
  }

  /** Jackson converts a number with a fraction or an exponent by way of a double, which must hold it exactly. */
  private static boolean isWholeDouble(BigDecimal number) {
    return isWhole(number) && number.abs().compareTo(MAX_LONG) <= 0
        && BigDecimal.valueOf((long) number.doubleValue()).compareTo(number) == 0;
  }

  /** Jackson takes 128 to 255 for negative bytes. */
  private static boolean isByte(BigDecimal number) {
    return isWholeDouble(number) && number.longValue() == number.byteValue();
  }

  /** A floating-point type rounds by its nature, but neither to infinity nor to zero. */
  private boolean isInRange(String number) {
    double rounded = this == FLOAT ? Float.parseFloat(number) : Double.parseDouble(number);
    return Double.isFinite(rounded) && (rounded != 0 || new BigDecimal(number).signum() == 0);
  }
}
