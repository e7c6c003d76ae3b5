/**
 * Applies the entries of a shard's log to its database: commands and their conditions, sessions, and the indexes of
 * expiry and timers. Every replica must reach the same state.
 *
 * <p>Thread: the one that applies the shard's entries, except where a class says otherwise. Start reading at {@code
 * EntryApplier} and {@code CommandApplier}.
 */
package io.borough.verticles.storage.apply;
