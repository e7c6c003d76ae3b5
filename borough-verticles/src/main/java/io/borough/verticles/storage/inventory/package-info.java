/**
 * Reads the records of several features together: for the export of a partition, and for the count of pending work.
 *
 * <p>Threads: the storage's workers.
 */
package io.borough.verticles.storage.inventory;
