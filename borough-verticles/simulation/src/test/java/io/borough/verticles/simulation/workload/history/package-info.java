/** Workloads that run the commands for histories, exports at a time and rewinds. */
package io.borough.verticles.simulation.workload.history;
