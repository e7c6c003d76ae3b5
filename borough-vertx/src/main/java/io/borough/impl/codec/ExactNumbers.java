package io.borough.impl.codec;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * A parser for values without a declared type. A number with a fraction is a double as usual, unless the double would
 * be written as another number: then it is a {@link BigDecimal}.
 */
public final class ExactNumbers extends JsonParserDelegate {
  private static final int DOUBLE_DIGITS = 15; // a double keeps every decimal number of so many digits

  public ExactNumbers(JsonParser parser) {
    super(parser);
  }

  /** Returns the parser's current number if a double would change it, and otherwise null. */
  public static BigDecimal inexact(JsonParser parser) throws IOException {
    if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
      return null;
    }
    String text = parser.getText();
    if (text.length() <= DOUBLE_DIGITS && !hasExponent(text)) {
      return null;
    }
    try {
      double rounded = Double.parseDouble(text);
      String written = Double.toString(rounded);
      if (written.equals(text)) {
        return null;
      }
      BigDecimal exact = new BigDecimal(text);
      return Double.isFinite(rounded) && exact.compareTo(new BigDecimal(written)) == 0 ? null : exact;
    } catch (NumberFormatException e) {
      throw new JsonParseException(parser, "the number " + text + " is out of range", e);
    }
  }

  static boolean hasExponent(String number) {
    return number.indexOf('e') >= 0 || number.indexOf('E') >= 0;
  }

  @Override
  public Number getNumberValue() throws IOException {
    BigDecimal exact = inexact(delegate);
    return exact == null ? super.getNumberValue() : exact;
  }

  @Override
  public NumberType getNumberType() throws IOException {
    return inexact(delegate) == null ? super.getNumberType() : NumberType.BIG_DECIMAL;
  }

  @Override
  public NumberTypeFP getNumberTypeFP() throws IOException {
    return inexact(delegate) == null ? super.getNumberTypeFP() : NumberTypeFP.BIG_DECIMAL;
  }
}
