/**
 * Applies the entries of a shard's log to its database: commands and their conditions, sessions and stored replies.
 * Every replica must reach the same state. The appliers of features are in their own packages, and what all appliers
 * share is in {@code storage.batch}.
 *
 * <p>Start reading at {@code EntryApplier} and {@code CommandApplier}. Assertions check each entry twice: {@code
 * EntryAudit} reads its batch back before the write, and {@code StoreMemory.checkAtRest} checks the tables after it. No
 * assertion reads the database, so none changes the count of reads or meets a damaged file.
 *
 * <p>Thread: the one that holds the store's monitor, except where a class says otherwise.
 */
package io.borough.verticles.storage.apply;
