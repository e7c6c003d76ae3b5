/** The workload of locks, singletons and shared data. */
package io.borough.verticles.simulation.workload.lock;
