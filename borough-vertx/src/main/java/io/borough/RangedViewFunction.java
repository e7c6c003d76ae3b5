package io.borough;

import io.borough.impl.spi.DeclaredTotals;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A view's function with its range of keys, such as that of a value or a table.
 *
 * @param declaration such as "the value balance"; null for a function of raw entries
 */
record RangedViewFunction(String declaration, KeyRange keys, ViewFunction function, boolean skipsUnreadable,
    Class<? extends Record> totalsKey, List<String> sums, Function<Buffer, List<Long>> amounts)
    implements ViewFunction, DeclaredTotals {
  RangedViewFunction(String declaration, KeyRange keys, ViewFunction function) {
    this(declaration, keys, function, false, null, List.of(), null);
  }

  static RangedViewFunction of(ViewFunction function) {
    return function instanceof RangedViewFunction ranged ? ranged
        : new RangedViewFunction(null, function.keys(), function);
  }

  RangedViewFunction skipping() {
    return new RangedViewFunction(declaration, keys, function, true, totalsKey, sums, amounts);
  }

  /** Sorts the sums, because their order is stored, and that of a map may differ between processes. */
  <V> RangedViewFunction totalling(Class<? extends Record> key, Class<V> type, Map<String, ToLongFunction<V>> named) {
    List<String> names = named.keySet().stream().sorted().toList();
    return new RangedViewFunction(declaration, keys, function, skipsUnreadable, key, names, bytes -> {
      V value = ViewRow.valueAs(type, bytes);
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
