/** The workload of workflows: {@code Checkouts}, with its application, its stock and its bank. */
package io.borough.verticles.simulation.workload.workflow;
