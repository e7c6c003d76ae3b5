/**
 * Requests to handlers and actors: their payloads, ids, streams and size limits.
 *
 * <p>Thread: any; futures complete on the caller's context. Start reading at {@code RequestClient}.
 */
package io.borough.impl.client.request;
