/**
 * Finds turns that wait for one another in a circle, on one node or on several, and breaks the circle.
 *
 * <p>A turn whose call stays open asks the called partition's leader which turns that call waits for, then asks about
 * the calls of those turns, and so on. When it comes back to itself it has found a circle. The youngest turn whose call
 * is queued is the victim: its call is removed from the queue and fails with {@code WOULD_DEADLOCK}. Here a "turn" is
 * also a read or an activation.
 *
 * <p>Start reading at {@link io.borough.verticles.actor.deadlock.DeadlockDetector}. Thread: the context of a runner
 * of turns, each of which has a detector of its own.
 */
package io.borough.verticles.actor.deadlock;
