/** The workloads of workflows: {@code Checkouts} with its stock and its bank, and the random {@code Families}. */
package io.borough.verticles.simulation.workload.workflow;
