/**
 * The messages of durable tasks.
 *
 * <p>Threads: any.
 */
package io.borough.impl.message.task;
