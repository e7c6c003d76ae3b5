package io.borough.impl.spi;

import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;

/** Tells a node what a view's function was given by {@code withTotals}. */
public interface DeclaredTotals {
  /** Returns the class of the rows' keys, or null for a function without totals. */
  Class<? extends Record> totalsKey();

  /** Returns the names of the sums. */
  List<String> sums();

  /** Returns the function that tells from a row's value what the row adds to each of the {@link #sums}. */
  Function<Buffer, List<Long>> amounts();
}
