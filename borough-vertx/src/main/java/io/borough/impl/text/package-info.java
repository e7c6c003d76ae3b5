/**
 * The text of users: reads the files that they write, and escapes what is printed in a log or on a terminal.
 *
 * <p>Threads: any. Start reading at {@link io.borough.impl.text.Escapes}.
 */
package io.borough.impl.text;
