/**
 * Writes HTTP responses for the gateway and for the servers of applications alike: change feeds and failures.
 *
 * <p>Start at {@link io.borough.impl.http.FeedResponse}. Threads: each response belongs to one context.
 */
package io.borough.impl.http;
