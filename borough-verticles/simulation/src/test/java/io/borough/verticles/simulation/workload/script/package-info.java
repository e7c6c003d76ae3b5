/**
 * The workload of random workflows. An {@code Interpreter} runs each {@code Script} twice: as a workflow by {@code
 * FlowSteps}, and as plain Java by {@code PlainRun}. {@code Scripts} compares their effects. Thread: the simulation's.
 */
package io.borough.verticles.simulation.workload.script;
