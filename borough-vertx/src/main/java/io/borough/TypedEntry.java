package io.borough;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Entry} whose key and value have been decoded.
 *
 * @param <K> the type of keys
 * @param <V> the type of values
 * @param key the key; null where a scan was asked to leave keys out
 * @param value the value; null where a scan was asked to leave values out
 * @param revision the number of the write that last changed the key, 1 or more
 * @param expiresAt as {@link Entry#expiresAt()}
 */
public record TypedEntry<K, V>(@Nullable K key, @Nullable V value, long revision, @Nullable Instant expiresAt) {
  /** Makes an entry without a time to live. */
  public TypedEntry(@Nullable K key, @Nullable V value, long revision) {
    this(key, value, revision, null);
  }
}
