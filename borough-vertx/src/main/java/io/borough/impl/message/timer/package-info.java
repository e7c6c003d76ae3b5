/**
 * The messages of timers and schedules.
 *
 * <p>Threads: any.
 */
package io.borough.impl.message.timer;
