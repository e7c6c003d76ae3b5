/** Workloads of the streams and sends that outlive a node. */
package io.borough.verticles.simulation.workload.stream;
