/**
 * Admission by time: when a call of an actor or a handler may begin, and which requests are refused because they would
 * be late. It also has what their calls share: the deadline, the expected reply, and the form of a refusal.
 *
 * <p>Thread: the context of the actors or of the handler, except where a class says otherwise. Start reading at {@code
 * CallScheduler}. The decisions are in {@code Lateness} and {@code ThreadBudget}.
 */
package io.borough.verticles.admission;
