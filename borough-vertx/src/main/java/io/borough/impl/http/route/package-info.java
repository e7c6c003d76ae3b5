/**
 * The routes that an application mounts on its own server: services, streams, blobs and feeds.
 *
 * <p>Threads: each request belongs to one context. Start reading at {@code RouteExchange}.
 */
package io.borough.impl.http.route;
