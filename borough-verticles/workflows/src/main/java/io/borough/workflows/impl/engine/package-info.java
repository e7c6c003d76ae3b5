/**
 * The engine of workflows. Nothing here is API.
 *
 * <p>Start at {@link io.borough.workflows.impl.engine.Run}, which stores an event and has a {@link
 * io.borough.workflows.impl.engine.Replay} call the workflow's method from its beginning. Both are pure. {@link
 * io.borough.workflows.impl.engine.StepWork} turns what they decide into tasks, messages and timers. Of the workflows'
 * API the engine uses only values, such as a status or a failure, and the types of the method's arguments.
 *
 * <p>Thread: that of the run.
 */
package io.borough.workflows.impl.engine;
