/**
 * The clock of a shard's log, and what its leader does by it: firing timers and removing what has expired.
 *
 * <p>Thread: the shards' event loop. Start reading at {@code TimerDriver}, {@code ExpiryDriver} and {@code
 * TermClock}.
 */
package io.borough.verticles.shard.time;
