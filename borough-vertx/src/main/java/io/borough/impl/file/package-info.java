/**
 * Reads the text files that users write, and the paths by which they name them.
 *
 * <p>Threads: any. Start reading at {@code TextFiles}.
 */
package io.borough.impl.file;
