/**
 * Writes change feeds and changing states as endless responses.
 *
 * <p>Threads: each response belongs to one context. Start reading at {@code FeedResponse}.
 */
package io.borough.impl.http.feed;
