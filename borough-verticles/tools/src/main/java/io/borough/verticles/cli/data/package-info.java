/** The commands that read and write partitions, in the present and in the past. Start at {@code EntryCommands}. */
package io.borough.verticles.cli.data;
