/**
 * A data node. Start reading at {@link io.borough.verticles.DataNode}; docs/internals/core.md follows the core's paths.
 * Any thread may call a node, and its verticles have their own contexts.
 *
 * <h2>The core</h2>
 * <ul>
 * <li>{@code ring}, {@code planner} and {@code placement}: which node holds which shard, and the moves between them
 * <li>{@code raft}: a shard's replicated log
 * <li>{@code shard}: when its leader may write and read
 * <li>{@code entry}, {@code statemachine} and {@code storage}: the log's entries, and the store that applies them
 * <li>{@code handler} and {@code admission}: the application's code, and when a request may reach it
 * <li>{@code bus} and {@code net}: what carries messages and streams
 * </ul>
 *
 * <h2>Features</h2>
 * <p>{@code actor}, {@code schema}, {@code backup}, {@code erasure}, {@code gateway} and {@code status} build on the
 * core. A feature that takes part in a shard, a store or the handlers has a sub-package there, under one name:
 * {@code timer}, {@code outbox} for messages, {@code task}, {@code feed}, {@code backup} and {@code erasure}. Only the
 * hubs that {@code ArchitectureTest} lists name a feature from within the core.
 *
 * <h2>Assembly and utilities</h2>
 * <p>{@code node} starts the parts in order, and stops them in reverse order. All parts use {@code access},
 * {@code chore}, {@code io}, {@code logging} and {@code metrics}.
 */
package io.borough.verticles;
