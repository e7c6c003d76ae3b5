/**
 * Timers and schedules as they are stored. Start reading at {@code StoredTimer}.
 *
 * <p>Threads: any.
 */
package io.borough.impl.client.timer;
