/**
 * A partition's batches and transactions, which become one command each. Start reading at {@code BatchClient}.
 *
 * <p>Threads: any; futures complete on the context of their caller.
 */
package io.borough.impl.client.write;
