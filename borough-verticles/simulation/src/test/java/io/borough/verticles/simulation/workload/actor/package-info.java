/** Workloads of requests, and of the life of actors. */
package io.borough.verticles.simulation.workload.actor;
