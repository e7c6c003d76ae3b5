/**
 * Works on stores outside a running node: verifies them, and makes the seeds of restored replicas. Start reading at
 * {@code StoreSeed} and {@code StoreVerifier}.
 *
 * <p>Thread: the caller's, which blocks on the disk.
 */
package io.borough.verticles.storage.stopped;
