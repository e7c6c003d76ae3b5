/** Workloads that migrate partitions, in one step and in many. */
package io.borough.verticles.simulation.workload.migration;
