/**
 * Reads and checks the values of options, flags and query parameters.
 *
 * <p>Threads: any. Start reading at {@code OptionValues}.
 */
package io.borough.impl.options;
