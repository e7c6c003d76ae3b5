/**
 * Walks over all shards, for listings, counts of pending work and migrations. Only the caller has a walk's state.
 * {@code StoredVersion} is the format of the version that a migration raises.
 *
 * <p>Thread: the context on which a walk has begun. Start reading at {@code ShardWalk}.
 */
package io.borough.impl.client.sweep;
