/**
 * The commands that callers send and the Raft log stores. Each is one atomic write to one partition. Their encoding
 * stays readable for ever; tests pin it with literal bytes. The log entries around them are in {@code verticles.entry}.
 *
 * <p>The mutations of features, such as {@code OutboxChange} and {@code TaskChange}, are here too, because
 * {@code Command.Mutation} is sealed: outside a named module, its subtypes must share its package. The sub-packages
 * have the features' other content of the log.
 *
 * <p>Start reading at {@link io.borough.impl.command.Command}. Threads: any.
 */
package io.borough.impl.command;
