package io.borough;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import java.math.BigInteger;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The count and the sums of a <em>group</em>: the rows of a {@link View} whose keys begin with the same components.
 *
 * @param key these components, as {@link ViewRow#keyOf} encodes a record of them; empty for all rows
 * @param parts the same components as text: what their {@code toString} returns, an enum's name, or a buffer's
 *     hexadecimal digits
 * @param count how many rows the group has
 * @param sums by their names, in the order of these. They are exact, however large
 */
public record ViewTotals(Buffer key, List<String> parts, long count, Map<String, BigInteger> sums) {
  /** Copies the list and the map. */
  public ViewTotals {
    parts = List.copyOf(parts);
    sums = Collections.unmodifiableMap(new LinkedHashMap<>(sums));
  }

  /**
   * Returns one sum.
   *
   * @param name as it was given to {@link ViewFunction#withTotals(Class, Class, Map)}
   * @return the sum; 0 for a group without rows
   * @throws IllegalArgumentException when the view has no such sum
   * @throws ArithmeticException when the sum overflows a {@code long}; {@link #sums} has it nevertheless
   */
  public long sum(String name) {
    BigInteger sum = sums.get(name);
    if (sum == null) {
      throw new IllegalArgumentException("the view has no sum " + name + "; its sums are " + sums.keySet());
    } else if (sum.bitLength() >= Long.SIZE) {
      throw new ArithmeticException("the sum " + name + " of the group " + parts + " overflows a long: it is " + sum);
    }
    return sum.longValue();
  }

  /**
   * Decodes the group's key.
   *
   * @param type a record of the group's components
   * @param <K> the record's type
   * @return a new object
   * @throws IllegalArgumentException when the bytes are not of this type
   */
  public <K extends Record> K keyAs(Class<K> type) {
    return Codec.ordered(type).decode(key);
  }
}
