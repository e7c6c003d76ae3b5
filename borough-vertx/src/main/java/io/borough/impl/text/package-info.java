/**
 * The text of users: reads the files and cron fields that they write, escapes what is printed in a log or on a
 * terminal, and limits the rate of log lines.
 *
 * <p>Threads: any. Start reading at {@link io.borough.impl.text.Escapes}.
 */
package io.borough.impl.text;
