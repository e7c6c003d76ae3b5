/**
 * Returns disk space by compacting the tables that are largely obsolete.
 *
 * <p>Thread: workers; the methods block on the disk. Start reading at {@code StoreCompactor}.
 */
package io.borough.verticles.storage.compaction;
