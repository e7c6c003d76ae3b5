/**
 * What runs around a call: the application's interceptors, and the spans of Vert.x's tracer. A node with neither makes
 * none of these objects for a call.
 *
 * <p>Thread: the context of the call. Start reading at {@code SentRequest} and {@code ServedCall}.
 */
package io.borough.impl.intercept;
