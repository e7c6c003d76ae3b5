package io.borough;

import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReadTurn} with keys and values of the application's types. Made by {@link ReadTurn#as}.
 *
 * @param <K> the keys' type
 * @param <V> the values' type
 */
public interface TypedReadTurn<K, V> {
  /**
   * Reads a value, as {@link ReadTurn#get} does.
   *
   * @param key not null
   * @return the value, or null when the key is absent
   */
  Future<@Nullable V> get(K key);

  /**
   * Reads entries in the order of their encoded keys, as {@link ReadTurn#list} does. Fails when a codec refuses an
   * entry of the range.
   *
   * @param options the range, with bounds in encoded form, the direction and the limit
   * @return the entries, and whether more follow the limit; more than 10,000 fail with {@code BATCH_TOO_LARGE}
   */
  Future<Listing<TypedEntry<K, V>>> list(ScanOptions options);
}
