package io.borough.workflows;

import java.util.Map;

/**
 * What {@link Workflows#retryAll} or {@link Workflows#restartAll} has done.
 *
 * @param done the number of runs that have taken the order
 * @param refused the number of runs that have refused it, or have not answered
 * @param causes why, for at most 1,000 of these partitions, in the order of their names. After the reason {@code
 *     TIMEOUT} the order may still take effect
 */
public record OrderReport(long done, long refused, Map<String, WorkflowFailure> causes) {}
