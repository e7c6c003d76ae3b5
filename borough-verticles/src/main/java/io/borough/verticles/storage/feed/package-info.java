/**
 * The history of each replica's changes, and the polls by which feeds read it. Start at {@link
 * io.borough.verticles.storage.feed.FeedWindow}, which the store fills, and go on to {@link
 * io.borough.verticles.storage.feed.FeedServer}, which answers polls. {@code FeedQueries} has the rows of feeds in the
 * storage's table, and the sub-package {@code history} keeps the changes in files.
 *
 * <p>Threads: a shard's applying thread appends records and wakes polls; the server's workers decode records. They meet
 * under short locks: first that of all windows, then that of one window.
 */
package io.borough.verticles.storage.feed;
