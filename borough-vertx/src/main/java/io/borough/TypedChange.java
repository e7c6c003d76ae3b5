package io.borough;

import org.jspecify.annotations.Nullable;

/**
 * A {@link Change} whose key and value have been decoded.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @param key null where the change has no key
 * @param value null where the change has no value
 * @param change the change as bytes, with its revision, its time and the range of a clear
 */
public record TypedChange<K, V>(@Nullable K key, @Nullable V value, Change change) {
  /** {@return the kind of the change} */
  public Change.Kind kind() {
    return change.kind();
  }

  /** {@return the partition of the change; null in a mark} */
  public @Nullable String partition() {
    return change.partition();
  }
}
