/**
 * Reads cron expressions.
 *
 * <p>Threads: any. Start reading at {@code CronField}.
 */
package io.borough.impl.cron;
