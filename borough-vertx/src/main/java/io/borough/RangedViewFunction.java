package io.borough;

import io.borough.impl.spi.DeclaredTotals;
import java.util.List;

/**
 * A view's function with its range of keys, such as that of a value or a table.
 *
 * @param declaration such as "the value balance"; null for a function of raw entries
 */
record RangedViewFunction(String declaration, KeyRange keys, ViewFunction function, boolean skipsUnreadable,
    Class<? extends Record> totalsKey, List<String> sums) implements ViewFunction, DeclaredTotals {
  RangedViewFunction(String declaration, KeyRange keys, ViewFunction function) {
    this(declaration, keys, function, false, null, List.of());
  }

  static RangedViewFunction of(ViewFunction function) {
    return function instanceof RangedViewFunction ranged ? ranged
        : new RangedViewFunction(null, function.keys(), function);
  }

  RangedViewFunction skipping() {
    return new RangedViewFunction(declaration, keys, function, true, totalsKey, sums);
  }

  RangedViewFunction totalling(Class<? extends Record> key, List<String> names) {
    return new RangedViewFunction(declaration, keys, function, skipsUnreadable, key, names);
  }

  @Override
  public List<ViewRow> rows(String partition, Entry entry) {
    return function.rows(partition, entry);
  }
}
