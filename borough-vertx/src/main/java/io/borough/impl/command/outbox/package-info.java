/**
 * The entries of the log that hold messages back or sweep their marks. The changes of an outbox are mutations of a
 * command, and lie beside that sealed type.
 *
 * <p>Threads: any; the classes are immutable.
 */
package io.borough.impl.command.outbox;
