package io.borough;

import java.util.List;

/**
 * A view's function with its range of keys, such as that of a value or a table.
 *
 * @param declaration such as "the value balance"; null for a function of raw entries
 */
record RangedViewFunction(String declaration, KeyRange keys, ViewFunction function, boolean skipsUnreadable)
    implements ViewFunction {
  RangedViewFunction(String declaration, KeyRange keys, ViewFunction function) {
    this(declaration, keys, function, false);
  }

  @Override
  public List<ViewRow> rows(String partition, Entry entry) {
    return function.rows(partition, entry);
  }
}
