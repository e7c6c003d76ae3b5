package io.borough.impl.spi;

import java.util.List;

/** Tells a node what a view's function was given by {@code withTotals}. */
public interface DeclaredTotals {
  /** Returns the class of the rows' keys, or null for a function without totals. */
  Class<? extends Record> totalsKey();

  /** Returns the names of the sums. */
  List<String> sums();
}
