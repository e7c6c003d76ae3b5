/**
 * The format of a shard's store: its keys and values, the applied index, and the digests that replicas compare.
 * {@code KeySpace} lists every space, also those whose layouts are in {@code storage.outbox}, {@code storage.task} and
 * {@code storage.erasure}.
 *
 * <p>Thread: any, except where a class says otherwise. Start reading at {@code KeyLayout}.
 */
package io.borough.verticles.storage.format;
