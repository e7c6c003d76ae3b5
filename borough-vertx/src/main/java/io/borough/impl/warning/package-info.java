/**
 * Warns the application's developers of values that are not read as they were written, and of fields that the JVM keeps
 * closed.
 *
 * <p>Threads: any. Start reading at {@code ValueWarnings}.
 */
package io.borough.impl.warning;
