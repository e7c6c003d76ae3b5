/**
 * Keeps the history of change feeds in files, behind the window in memory. Appends are never synced, and nothing but
 * feeds depends on them: whatever goes wrong with them only shortens the history.
 *
 * <p>Thread: the threads that apply entries, and workers; the methods block on the disk. Start reading at
 * {@code FeedLog}.
 */
package io.borough.verticles.storage.feed.history;
