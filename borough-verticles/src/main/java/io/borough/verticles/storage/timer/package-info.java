/**
 * The timers of a store. Start reading at {@code TimerQueries}.
 *
 * <p>Threads: the thread that applies entries changes the records, and the storage's workers read them.
 */
package io.borough.verticles.storage.timer;
