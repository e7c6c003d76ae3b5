/**
 * Divides a node's heap, and counts the bytes that the node holds for others against one budget.
 *
 * <p>Thread: any. Start reading at {@code ByteBudget}; {@code MemoryPlan} has every fraction.
 */
package io.borough.impl.memory;
