/** Workloads of feeds and views. */
package io.borough.verticles.simulation.workload.feed;
