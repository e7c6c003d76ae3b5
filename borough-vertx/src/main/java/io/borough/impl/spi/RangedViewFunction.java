package io.borough.impl.spi;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A view's function with its range of keys, such as that of a value or a table.
 *
 * @param declaration such as "the value balance"; null for a function of raw entries
 * @param values reads the entries' values; null for a function of raw entries
 * @param totalsKey the class of the rows' keys, or null for a function without totals
 * @param sums the names of the sums
 * @param amounts tells from a row's value what the row adds to each of the sums
 */
public record RangedViewFunction(String declaration, Codec<?> values, KeyRange keys, ViewFunction function,
    boolean skipsUnreadable, Class<? extends Record> totalsKey, List<String> sums, Function<Buffer, List<Long>> amounts)
    implements ViewFunction {
  public RangedViewFunction(String declaration, Codec<?> values, KeyRange keys, ViewFunction function) {
    this(declaration, values, keys, function, false, null, List.of(), null);
  }

  public static RangedViewFunction of(ViewFunction function) {
    return function instanceof RangedViewFunction ranged ? ranged
        : new RangedViewFunction(null, null, function.keys(), function);
  }

  public RangedViewFunction skipping() {
    return new RangedViewFunction(declaration, values, keys, function, true, totalsKey, sums, amounts);
  }

  /** Returns this function with a check of each entry's value before it. */
  public RangedViewFunction checking(Consumer<Buffer> check) {
    return new RangedViewFunction(declaration, values, keys, (partition, entry) -> {
      check.accept(entry.value());
      return function.rows(partition, entry);
    }, skipsUnreadable, totalsKey, sums, amounts);
  }

  /** Sorts the sums, because their order is stored, and that of a map may differ between processes. */
  public <V> RangedViewFunction totalling(Class<? extends Record> key, Function<Buffer, V> decoder,
      Map<String, ToLongFunction<V>> named) {
    List<String> names = named.keySet().stream().sorted().toList();
    return new RangedViewFunction(declaration, values, keys, function, skipsUnreadable, key, names, bytes -> {
      V value = decoder.apply(bytes);
      return names.stream().map(name -> amountOf(name, named.get(name), value)).toList();
    });
  }

  private static <V> long amountOf(String sum, ToLongFunction<V> amount, V value) {
    try {
      return amount.applyAsLong(value);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("the function of the sum " + sum + " has failed: " + e, e);
    }
  }

  @Override
  public List<ViewRow> rows(String partition, Entry entry) {
    return function.rows(partition, entry);
  }
}
