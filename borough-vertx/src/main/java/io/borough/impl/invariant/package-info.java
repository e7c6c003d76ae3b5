/**
 * Checks the invariants of Borough's own state in a JVM with assertions. Start reading at {@link
 * io.borough.impl.invariant.Invariants}.
 *
 * <p>Thread: any.
 */
package io.borough.impl.invariant;
