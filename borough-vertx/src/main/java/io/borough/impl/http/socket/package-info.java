/**
 * Connects WebSockets with the streams of requests.
 *
 * <p>Threads: each socket belongs to one context. Start reading at {@code SocketRoute}.
 */
package io.borough.impl.http.socket;
