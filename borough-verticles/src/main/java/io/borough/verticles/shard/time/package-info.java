/**
 * The clock of a shard's log, and the removal of what has expired by it. Start reading at {@code TermClock} and {@code
 * ExpiryDriver}.
 *
 * <p>Threads: the shards' event loop. Any thread may ask a {@code TermClock}, and the thread that applies entries
 * updates the {@code ReplicaClock}.
 */
package io.borough.verticles.shard.time;
