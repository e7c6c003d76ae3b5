package io.borough.cluster.impl.value;

import static java.math.BigInteger.TEN;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/**
 * Finds the double that is read from the digits which Java 17 writes for a float. The method is that of Borough's own
 * {@code Java17Digits}, which is no API and so is closed to this module. Neither ever changes. Pure.
 */
final class Java17Floats {
  private static final BigInteger FIVE = BigInteger.valueOf(5);

  private Java17Floats() {}

  /** Takes a finite number. Only one that has an exponent may have other digits than on this Java. */
  static double asRead(float number) {
    String text = Float.toString(number);
    return text.contains("E") ? of(number, Math.ulp(number)).doubleValue() : Double.parseDouble(text);
  }

  private static BigDecimal of(double number, double ulp) {
    double size = Math.abs(number);
    BigDecimal digits = size == Math.rint(size) && size < 0x1p63 ? ofWhole((long) size, ulp) : generate(size, ulp);
    return (number < 0 ? digits.negate() : digits).stripTrailingZeros();
  }

  /** A whole number that fits a long is only rounded, to the largest power of ten within a quarter of its ulp. */
  private static BigDecimal ofWhole(long size, double ulp) {
    int zeros = Long.toString((long) (ulp / 4)).length() - 1;
    return BigDecimal.valueOf(size).setScale(-zeros, RoundingMode.HALF_UP);
  }

  private static BigDecimal generate(double size, double ulp) {
    long significand = (long) (size / ulp);
    int twos = Math.getExponent(ulp * 0x1p52) - 52; // the ulp itself may be subnormal
    int tens = estimateExponent(significand, twos);
    Generator generator = new Generator(significand, twos, tens);
    long digits = generator.nextDigit();
    int exponent = digits == 0 && !generator.mayRoundUp ? tens - 1 : tens; // of the first digit that is written
    int lastPlace = tens;
    boolean needsSecond = exponent < -3 || exponent >= 8;
    while (needsSecond || !generator.mayRoundDown && !generator.mayRoundUp) {
      needsSecond = false;
      digits = 10 * digits + generator.nextDigit();
      lastPlace--;
    }
    return BigDecimal.valueOf(generator.roundsUp(digits) ? digits + 1 : digits, -lastPlace);
  }

  /** Approximates the logarithm by its tangent at 1.5, so the result may be one too large. */
  private static int estimateExponent(long significand, int twos) {
    int bits = Long.SIZE - 1 - Long.numberOfLeadingZeros(significand);
    double fraction = Math.scalb((double) significand, -bits);
    return (int) Math.floor((fraction - 1.5) * 0.289529654 + 0.176091259 + (twos + bits) * 0.301029995663981);
  }

  /** Divides a number by a power of ten, digit by digit, until the rest is within the number's margin of error. */
  private static final class Generator {
    private final BigInteger unit;
    private final int wordBits; // of the type in which Java 17 calculates, with its overflows; 0 for no limit
    private BigInteger rest;
    private BigInteger margin;
    private boolean mayRoundDown;
    private boolean mayRoundUp;

    Generator(long significand, int twos, int tens) {
      int zeros = Long.numberOfTrailingZeros(significand);
      BigInteger odd = BigInteger.valueOf(significand >> zeros);
      int marginTwos = twos - (odd.equals(BigInteger.ONE) ? 2 : 1); // below a power of two the numbers are denser
      int commonTwos = Math.min(marginTwos, tens);
      BigInteger fives = FIVE.pow(Math.max(0, -tens));
      BigInteger unitFives = FIVE.pow(Math.max(0, tens));
      rest = odd.multiply(fives).shiftLeft(twos + zeros - commonTwos);
      margin = fives.shiftLeft(marginTwos - commonTwos);
      unit = unitFives.shiftLeft(tens - commonTwos);
      int restBits = odd.bitLength() + twos + zeros - commonTwos + (tens < 0 ? fives.bitLength() : 0);
      int bits = Math.max(restBits, unit.multiply(TEN).bitLength());
      wordBits = bits < Integer.SIZE ? Integer.SIZE : bits < Long.SIZE ? Long.SIZE : 0;
    }

    int nextDigit() {
      BigInteger[] divided = rest.divideAndRemainder(unit);
      rest = divided[1].multiply(TEN);
      margin = inWord(margin.multiply(TEN));
      boolean hasOverflowed = margin.signum() <= 0;
      int excess = inWord(rest.add(margin)).compareTo(unit.multiply(TEN));
      mayRoundDown = hasOverflowed || rest.compareTo(margin) < 0;
      mayRoundUp = hasOverflowed || excess > 0 || excess == 0 && wordBits == 0;
      return divided[0].intValue();
    }

    boolean roundsUp(long digits) {
      int overHalf = inWord(rest.shiftLeft(1).subtract(unit.multiply(TEN))).signum();
      return mayRoundUp && (!mayRoundDown || overHalf > 0 || overHalf == 0 && digits % 2 == 1);
    }

    private BigInteger inWord(BigInteger exact) {
      return wordBits == 0 ? exact : BigInteger.valueOf(wordBits == Long.SIZE ? exact.longValue() : exact.intValue());
    }
  }
}
