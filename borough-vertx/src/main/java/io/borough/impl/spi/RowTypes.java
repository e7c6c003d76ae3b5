package io.borough.impl.spi;

import io.borough.ViewRow;
import io.vertx.core.buffer.Buffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** Connects the classes in which views' rows are written with their check. Rows hold only bytes. */
public final class RowTypes {
  private static final ThreadLocal<Map<ViewRow, Typed>> MADE = new ThreadLocal<>();
  private static final ClassValue<AtomicBoolean> MAKES_ROWS = new ClassValue<>() {
    @Override
    protected AtomicBoolean computeValue(Class<?> type) {
      return new AtomicBoolean();
    }
  };

  /** A row with the classes that it was made of. */
  public record Typed(ViewRow row, Class<?> key, Class<?> value) {}

  private RowTypes() {}

  /** Calls a view's function on this thread, and returns its rows with their classes. */
  public static List<Typed> of(Supplier<List<ViewRow>> function) {
    Map<ViewRow, Typed> made = new IdentityHashMap<>();
    MADE.set(made);
    try {
      return function.get().stream().map(row -> made.getOrDefault(row, new Typed(row, Buffer.class, Buffer.class)))
          .toList();
    } finally {
      MADE.remove();
    }
  }

  /** Notes the classes of a new row for {@link #of}, and returns the row. */
  public static ViewRow made(ViewRow row, Class<?> key, Class<?> value) {
    MAKES_ROWS.get(value).set(true);
    Map<ViewRow, Typed> made = MADE.get();
    if (made != null) {
      made.put(row, new Typed(row, key, value));
    }
    return row;
  }

  /** Returns whether this process has made the value of a row of a class. */
  public static boolean makesRows(Class<?> type) {
    return MAKES_ROWS.get(type).get();
  }
}
