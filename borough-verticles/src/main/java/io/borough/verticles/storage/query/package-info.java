/**
 * What the readers of a store share: the table to which a feature adds its queries, the store as they see it, and walks
 * over partitions. Start reading at {@code QueryTable}.
 *
 * <p>Threads: the storage's workers.
 */
package io.borough.verticles.storage.query;
