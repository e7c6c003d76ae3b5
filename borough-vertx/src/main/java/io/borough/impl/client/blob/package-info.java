/**
 * Writes a stream as the entries of a partition, and reads it again. Start reading at {@code BlobClient}.
 *
 * <p>Threads: each upload and each reader has the context of its caller.
 */
package io.borough.impl.client.blob;
