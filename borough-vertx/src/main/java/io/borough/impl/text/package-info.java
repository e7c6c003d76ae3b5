/**
 * Escapes the text of users before it is printed in a log or on a terminal.
 *
 * <p>Threads: any. Start reading at {@link io.borough.impl.text.Escapes}.
 */
package io.borough.impl.text;
