/**
 * Shared maps and counters. Start at {@link io.borough.cluster.impl.data.SharedValues}. A map has no state of its own
 * and works on its caller's thread; the changes of all counters wait on one context.
 */
package io.borough.cluster.impl.data;
