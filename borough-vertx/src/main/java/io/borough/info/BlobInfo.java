package io.borough.info;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes a stored blob.
 *
 * @param length the number of its bytes
 * @param revision with which it was stored: two blobs of a key never have the same
 * @param expiresAt when its time to live ends; null when it has none
 */
public record BlobInfo(long length, long revision, @Nullable Instant expiresAt) {}
