/**
 * The services that a benchmark deploys, written as the guide writes them. Each interface holds its actor.
 *
 * <p>Threads: those of actors and of blocking tasks, in the nodes that the benchmark starts.
 */
package io.borough.verticles.bench.service;
