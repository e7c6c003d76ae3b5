/**
 * Writes HTTP responses for the gateway and for the servers of applications alike: feeds, blobs, streams and failures.
 *
 * <p>Start at {@link io.borough.impl.http.FeedResponse}, or at {@link io.borough.impl.http.RouteExchange} for the
 * streaming routes of applications. Threads: each response belongs to one context.
 */
package io.borough.impl.http;
