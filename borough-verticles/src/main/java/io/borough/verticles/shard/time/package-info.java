/**
 * The clock of a shard's log, and what its leader does by it: firing timers and removing what has expired. Start
 * reading at {@code TermClock}, {@code TimerDriver} and {@code ExpiryDriver}.
 *
 * <p>Threads: the shards' event loop. Any thread may ask a {@code TermClock}, and the thread that applies entries
 * updates the {@code ReplicaClock}.
 */
package io.borough.verticles.shard.time;
