package io.borough;

import io.borough.codec.Codec;

/**
 * Declares a {@link Table} once, for its actor, its views and its feeds.
 *
 * <pre>{@code
 * static final TableDeclaration<Long, Seat> SEATS = TableDeclaration.of("seats", Long.class, Seat.class);
 *
 * private final Table<Long, Seat> seats = declareTable(SEATS);
 * }</pre>
 *
 * <p>The factories throw {@link io.borough.error.RejectedException} {@code INVALID_ARGUMENT} for what {@link
 * PartitionActor#declareTable(String, Class, Class)} refuses.
 *
 * @param <K> the keys' type
 * @param <V> the values' type
 */
public final class TableDeclaration<K, V> extends StateDeclaration<K, V> {
  private TableDeclaration(String name, Codec<K> keys, Codec<V> values) {
    super(name, keys, values);
  }

  /**
   * Declares a table.
   *
   * @param name 1 to 64 ASCII letters, digits, '_', '.' or '-'
   * @param keys a class that {@link Codec#ordered} takes
   * @param values a class that is stored as JSON
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the declaration, for a constant
   */
  public static <K, V> TableDeclaration<K, V> of(String name, Class<K> keys, Class<V> values) {
    return of(name, Declarations.keysOf(name, keys), Declarations.valuesOf(name, values));
  }

  /**
   * Declares a table, as {@link #of(String, Class, Class)} does.
   *
   * @param name of the table
   * @param keys their class
   * @param values their codec
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the declaration, for a constant
   */
  public static <K, V> TableDeclaration<K, V> of(String name, Class<K> keys, Codec<V> values) {
    return of(name, Declarations.keysOf(name, keys), values);
  }

  /**
   * Declares a table, as {@link #of(String, Class, Class)} does.
   *
   * @param name of the table
   * @param keys their codec, whose bytes decide the order of the rows
   * @param values their class
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the declaration, for a constant
   */
  public static <K, V> TableDeclaration<K, V> of(String name, Codec<K> keys, Class<V> values) {
    return of(name, keys, Declarations.valuesOf(name, values));
  }

  /**
   * Declares a table, as {@link #of(String, Class, Class)} does.
   *
   * @param name of the table
   * @param keys their codec, whose bytes decide the order of the rows
   * @param values their codec
   * @param <K> the keys' type
   * @param <V> the values' type
   * @return the declaration, for a constant
   */
  public static <K, V> TableDeclaration<K, V> of(String name, Codec<K> keys, Codec<V> values) {
    Declarations.requireCodec(name, keys);
    return new TableDeclaration<>(name, keys, values);
  }

  /**
   * Tells whether an item of this table's feed is a clear that has deleted a key.
   *
   * @param item any item of the feed
   * @param key not null
   * @return false also for an item of another kind than {@link Change.Kind#CLEAR}
   */
  public boolean isCleared(TypedChange<K, V> item, K key) {
    Declaration declared = in(null);
    return item.kind() == Change.Kind.CLEAR
        && item.change().range().contains(declared.key().copy().appendBuffer(declared.encode(keys, key, "key")));
  }
}
