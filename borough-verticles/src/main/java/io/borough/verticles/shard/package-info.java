/**
 * A shard's own logic: when this node may read and write for a shard, and what its leader does by itself. It knows the
 * replicated log only as {@code replica.ShardLog}.
 *
 * <p>Everything runs on the event loop of the verticle that hosts it, and never blocks. Start with
 * {@code ShardService}, whose table of messages names the handlers. A write goes from {@code WriteHandler} to
 * {@code write.CommandBatcher}, and through the log to {@code replica.LogApplier}. A read goes from {@code ReadHandler}
 * to {@code read.ReadIndexBarrier}.
 *
 * <p>{@code timer}, {@code outbox}, {@code task}, {@code backup} and {@code erasure} belong to features, which
 * {@code ShardFeatures} lists.
 */
package io.borough.verticles.shard;
