/**
 * Workflows: a process of many steps as one Java method. Everything here uses only Borough's public API.
 *
 * <p>A service extends {@link io.borough.workflows.Workflow}, and its actor extends {@link
 * io.borough.workflows.WorkflowActor}. A {@link io.borough.workflows.WorkflowDeclaration} names the method, which
 * states its steps by a {@link io.borough.workflows.Flow}. {@link io.borough.workflows.Workflows} checks changed code
 * against open runs, and settles steps.
 *
 * <p>One partition holds one run. Each event is a turn, in which the engine in {@code impl.engine} stores the event and
 * calls the method from its beginning. The actor writes what the engine decides.
 *
 * <p>Thread: the actor's context, so the method must not block.
 */
@NullMarked
package io.borough.workflows;

import org.jspecify.annotations.NullMarked;
