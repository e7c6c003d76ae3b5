/**
 * Leads each erasure from its write to its completion, on the node that leads its shard. Only the shard's record is
 * durable: a new leader repeats every step. Everything runs on the event loop of the {@code ErasureVerticle}. Start
 * reading at {@code ErasurePlan}, whose steps {@code ShardErasures} takes; docs/internals/erasures.md draws them.
 */
package io.borough.verticles.erasure;
