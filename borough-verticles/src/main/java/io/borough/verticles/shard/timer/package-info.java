/**
 * Fires the timers of the shards that a node leads. Start reading at {@code TimerDriver}.
 *
 * <p>Threads: the shards' event loop. Any thread may read the {@code TimerStats}.
 */
package io.borough.verticles.shard.timer;
