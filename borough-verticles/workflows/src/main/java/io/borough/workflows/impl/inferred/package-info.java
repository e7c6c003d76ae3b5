/**
 * Continues the stored runs that an earlier release has begun under {@code WorkflowDeclaration.of}. Their rules infer
 * from a step's arguments which step it is. Named runs never enter this package, and every new run is named.
 *
 * <p><b>It is frozen.</b> Providers hold the task ids that follow from these rules, and no rule on arguments can be
 * right for every program. So add none.
 *
 * <p>Thread: that of the run.
 */
package io.borough.workflows.impl.inferred;
