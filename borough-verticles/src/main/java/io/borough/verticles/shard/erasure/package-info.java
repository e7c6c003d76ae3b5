/**
 * A shard's part of an erasure: its leader logs the steps, and each replica purges its files.
 *
 * <p>Threads: the shards' event loop. Purges advance on a worker.
 */
package io.borough.verticles.shard.erasure;
