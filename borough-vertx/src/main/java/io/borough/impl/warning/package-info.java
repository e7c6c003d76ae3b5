/**
 * Warns the application's developers of values that are not read as they were written, and of private members that are
 * closed or missing. {@code VertxMember} lists those of Vert.x.
 *
 * <p>Threads: any. Start reading at {@code ValueWarnings}.
 */
package io.borough.impl.warning;
