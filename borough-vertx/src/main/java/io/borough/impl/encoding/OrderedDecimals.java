package io.borough.impl.encoding;

import io.vertx.core.buffer.Buffer;
import java.math.BigDecimal;
import java.math.BigInteger;

/**
 * Decimals and large integers as bytes that sort as the numbers do. The bytes are part of the data format. Their length
 * and their cost follow the number of digits, whatever the exponent is. Pure.
 *
 * <pre>
 * zero       02
 * positive   03, the number of places before the point (8), the digits in ASCII without their last zeros, 01
 * negative   01, and the rest of the positive number's bytes, inverted
 * </pre>
 *
 * <p>A decimal's scale (4) follows. So 1.0 and 1.00 are two keys, as for {@code equals}, and no other lies between.
 */
final class OrderedDecimals {
  static final int SCALE_BYTES = Integer.BYTES;

  private static final int MAX_DIGITS = 1_000; // as many as JSON carries
  private static final BigInteger TOO_LARGE = BigInteger.TEN.pow(MAX_DIGITS);
  private static final int ZERO = 2;
  private static final byte END = 1; // below every digit, so that 1.2 comes before 1.23

  private OrderedDecimals() {}

  static Buffer encode(BigDecimal key) {
    return encode(key.unscaledValue(), key.scale()).appendInt(key.scale() ^ Integer.MIN_VALUE);
  }

  static Buffer encode(BigInteger unscaled, int scale) {
    Buffer bytes = Buffer.buffer().appendByte((byte) (ZERO + unscaled.signum()));
    if (unscaled.signum() == 0) {
      return bytes;
    } else if (unscaled.abs().compareTo(TOO_LARGE) >= 0) {
      throw new IllegalArgumentException("a number in a key has at most " + MAX_DIGITS + " digits");
    }
    String digits = unscaled.abs().toString();
    int end = digits.length();
    while (digits.charAt(end - 1) == '0') {
      end--;
    }
    Buffer size = Codecs.INT64.encode((long) digits.length() - scale).appendString(digits.substring(0, end))
        .appendByte(END);
    return bytes.appendBuffer(unscaled.signum() < 0 ? inverted(size) : size);
  }

  /** Also returns a number for some bytes that are not its own, so the caller compares its encoding. */
  static BigDecimal decode(Buffer bytes) {
    int end = bytes.length() - SCALE_BYTES;
    int scale = bytes.getInt(end) ^ Integer.MIN_VALUE;
    return new BigDecimal(decode(bytes.slice(0, end), scale), scale);
  }

  /** Returns the unscaled value. */
  static BigInteger decode(Buffer bytes, int scale) {
    int sign = bytes.getByte(0) - ZERO;
    if (sign == 0) {
      return BigInteger.ZERO;
    }
    Buffer size = sign < 0 ? inverted(bytes.slice(1, bytes.length())) : bytes.slice(1, bytes.length());
    long precision = Codecs.INT64.decode(size.slice(0, Long.BYTES)) + scale;
    String digits = size.slice(Long.BYTES, size.length() - 1).toString();
    if (precision < digits.length() || precision > MAX_DIGITS) {
      throw new ArithmeticException("a precision of " + precision);
    }
    return new BigInteger((sign < 0 ? "-" : "") + digits + "0".repeat((int) precision - digits.length()));
  }

  private static Buffer inverted(Buffer bytes) {
    Buffer result = Buffer.buffer(bytes.length());
    for (byte each : bytes.getBytes()) {
      result.appendByte((byte) ~each);
    }
    return result;
  }
}
