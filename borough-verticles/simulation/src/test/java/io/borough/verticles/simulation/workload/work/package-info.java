/** Workloads of the work that a cluster starts by itself: messages, timers, tasks and schedules. */
package io.borough.verticles.simulation.workload.work;
