package io.borough;

import java.util.List;

/**
 * A view's function that is given only the entries of a value or a table.
 *
 * @param declaration such as "the value balance"
 */
record RangedViewFunction(String declaration, KeyRange keys, ViewFunction function) implements ViewFunction {
  @Override
  public List<ViewRow> rows(String partition, Entry entry) {
    return function.rows(partition, entry);
  }
}
