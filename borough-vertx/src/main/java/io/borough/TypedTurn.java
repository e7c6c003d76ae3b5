package io.borough;

import io.vertx.core.Future;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Turn} with keys and values of the application's types. Made by {@link Turn#as}.
 *
 * @param <K> the keys' type
 * @param <V> the values' type
 */
public interface TypedTurn<K, V> extends TypedReadTurn<K, V> {
  /**
   * Writes a value when the turn succeeds, as {@link Turn#put} does.
   *
   * @param key not null
   * @param value not null
   * @return this
   */
  TypedTurn<K, V> put(K key, V value);

  /**
   * Writes a value that expires when the turn succeeds.
   *
   * @param key not null
   * @param value not null
   * @param ttl its time to live, 1 ms or more
   * @return this
   */
  TypedTurn<K, V> put(K key, V value, Duration ttl);

  /**
   * Reads a value, and writes what a function makes of it, as one operation: see {@link Table#update}.
   *
   * @param key not null
   * @param change gets the value, or null when the key is absent; returns the new value, which is not null
   * @return the new value
   */
  default Future<V> update(K key, UnaryOperator<@Nullable V> change) {
    return get(key).map(value -> {
      V next = change.apply(value);
      put(key, next);
      return next;
    });
  }

  /**
   * Deletes a key when the turn succeeds.
   *
   * @param key not null
   * @return this
   */
  TypedTurn<K, V> delete(K key);
}
