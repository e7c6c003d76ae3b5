/**
 * A small Raft in memory, on which the simulation runs the real shards. Where Raft leaves a choice, it acts as Ratis
 * does. Start at {@link io.borough.verticles.simulation.log.SimulatedLogs}. Thread: the world's.
 */
package io.borough.verticles.simulation.log;
