/**
 * The application's functions of durable tasks. {@code TaskRegistry} holds them, and {@code TaskCaller} makes the
 * attempts.
 *
 * <p>Threads: any may use the registry. A function runs on the context of its name, or on an {@code AttemptThread}.
 */
package io.borough.verticles.handler.task;
