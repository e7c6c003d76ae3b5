/**
 * Escapes what is printed in a log or on a terminal, and limits the rate of log lines.
 *
 * <p>Threads: any. Start reading at {@code Escapes}.
 */
package io.borough.impl.log;
