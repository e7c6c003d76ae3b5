package io.borough.workflows;

import java.util.Map;

/**
 * What {@link Workflows#check} has found.
 *
 * @param replayed the open runs that were replayed; 0 may mean that the prefix is mistyped
 * @param blocked how many of them the code would block
 * @param causes why it would, by partition, for at most 1,000 of them. Any remaining places have the runs that would go
 *     on although the code has other arguments for a step or an undo, with the reason {@code CHANGED_ARGUMENTS}
 */
public record ReplayReport(long replayed, long blocked, Map<String, WorkflowFailure> causes) {}
