/**
 * The cluster's schedules, each of which is a partition with a timer. Start reading at {@code ScheduleRegistry}.
 *
 * <p>Threads: any.
 */
package io.borough.verticles.handler.timer;
