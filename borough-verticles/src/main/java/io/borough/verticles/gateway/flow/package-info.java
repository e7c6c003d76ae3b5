/**
 * The bodies of HTTP requests and responses: reading and writing them with backpressure, within the node's memory.
 *
 * <p>Thread: the gateway's event loop. Start reading at {@code BodyReader}.
 */
package io.borough.verticles.gateway.flow;
