package io.borough;

import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A key, its value and the revision of the write that made it.
 *
 * <p>The buffers may be shared with other readers: copy one before changing it.
 *
 * @param key the key; null where a scan was asked to leave keys out
 * @param value the value, perhaps empty; null where a scan was asked to leave values out
 * @param revision the number of the write that last changed the key, 1 or more; it only grows within a partition
 * @param expiresAt when the time to live ends that the entry was written with, by the clock of the partition's shard;
 *     null when it has none. The entry is there until it is removed, which may be a little later
 */
public record Entry(@Nullable Buffer key, @Nullable Buffer value, long revision, @Nullable Instant expiresAt) {
  /** Makes an entry without a time to live. */
  public Entry(@Nullable Buffer key, @Nullable Buffer value, long revision) {
    this(key, value, revision, null);
  }
}
