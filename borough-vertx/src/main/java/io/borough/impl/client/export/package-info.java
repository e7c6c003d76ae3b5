/**
 * Exports and imports a partition. {@code docs/reference/formats.md} describes the format: lines of JSON that every
 * later release reads. Start at {@link io.borough.impl.client.export.ExportLine}, then {@code PartitionExport}.
 *
 * <p>Threads: a reader or a writer is used by one thread at a time, and does no I/O.
 */
package io.borough.impl.client.export;
