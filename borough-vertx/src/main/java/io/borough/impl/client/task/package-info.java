/**
 * The rules of durable tasks' names, inputs and settings, and the calls that list and cancel them. Start reading at
 * {@code TaskRules}.
 *
 * <p>Threads: any.
 */
package io.borough.impl.client.task;
