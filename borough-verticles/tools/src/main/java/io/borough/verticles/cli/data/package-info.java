/**
 * The commands that read and write partitions, in the present and in the past. Start at {@code EntryCommands}.
 *
 * <p>Threads: the command's, which blocks. {@code WatchCommand} starts one more.
 */
package io.borough.verticles.cli.data;
