/**
 * The commands that callers send and the Raft log stores. Each is one atomic write to one partition. Their encoding
 * stays readable for ever; tests pin it with literal bytes. The log entries around them are in {@code verticles.entry}.
 *
 * <p>Start reading at {@link io.borough.impl.command.Command}. Threads: any.
 */
package io.borough.impl.command;
