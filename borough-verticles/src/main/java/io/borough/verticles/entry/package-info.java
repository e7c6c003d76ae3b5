/**
 * The entries of the Raft log, and the results of their commands. The encoding stays readable for ever; tests pin it
 * with literal bytes.
 *
 * <p>Start reading at {@code LogEntry}. A {@code CommandBatch} groups the commands that gathered while the entry before
 * was in flight. Threads: any, and one at a time for a batch.
 */
package io.borough.verticles.entry;
