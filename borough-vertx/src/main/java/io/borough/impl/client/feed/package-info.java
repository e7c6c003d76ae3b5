/**
 * The reading side of change feeds. Start at {@link io.borough.impl.client.feed.FeedStream}: it delivers what a {@code
 * FeedRun} has gathered from one {@code ShardPoller} for each shard, each of which may follow a {@code ShardSnapshot}.
 *
 * <p>Thread: the context on which a feed was made owns all its parts. Only its cursor is read on other threads.
 */
package io.borough.impl.client.feed;
