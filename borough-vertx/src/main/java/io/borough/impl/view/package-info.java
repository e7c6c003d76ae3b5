/**
 * Views: rows that are derived from entries, and kept in a partition of their own. The package uses partitions and
 * change feeds as an application could, and has no message and no kind of record of its own.
 *
 * <p>Start reading at {@link io.borough.impl.view.Views}. A node has a {@code ViewKeeper} for each view that it has
 * declared, which decides whether the node follows the feed; {@code ViewFollower} then does that. {@code ViewClient}
 * reads a view on any node. {@code ViewLayout} has the keys, and {@code ViewHead} is the record on which every write
 * depends.
 *
 * <p>Threads: the keepers of a node share one event-loop context, and call the application's functions on workers.
 * Readers run on their callers' contexts.
 */
package io.borough.impl.view;
