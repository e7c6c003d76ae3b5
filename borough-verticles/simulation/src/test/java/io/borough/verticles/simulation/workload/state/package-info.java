/** Workloads that read and write the state of partitions, directly and in turns. */
package io.borough.verticles.simulation.workload.state;
