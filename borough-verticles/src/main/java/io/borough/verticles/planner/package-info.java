/**
 * Plans which node holds and which node leads each shard, as pure functions of the ring and of the nodes that are live,
 * and when a shard is split.
 *
 * <p>No I/O, no clock, no Vert.x: two coordinators with the same ring and the same live nodes plan the same. Start with
 * {@link io.borough.verticles.planner.Planner} and {@link io.borough.verticles.planner.SplitPlan}.
 *
 * <p>Threads: any.
 */
package io.borough.verticles.planner;
