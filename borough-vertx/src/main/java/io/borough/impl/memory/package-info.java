/**
 * Counts the bytes that a node holds for others, against one budget.
 *
 * <p>Thread: any. Start reading at {@code ByteBudget}.
 */
package io.borough.impl.memory;
