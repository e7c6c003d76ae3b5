package io.borough.impl.client.feed;

import io.borough.ChangeOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;

/**
 * What an application has asked for.
 *
 * @param name of the partition, or the beginning of the partitions' names
 * @param options a copy that nobody changes
 * @param withOwn whether a prefix also has the shared data and the schedules that it does not name
 */
public record FeedRequest(String name, boolean byPrefix, ChangeOptions options, boolean withOwn) {
  /** Checks the arguments of a feed, and throws when one is invalid. */
  public static FeedRequest checked(String name, boolean byPrefix, ChangeOptions options, SizeLimits limits) {
    if (name == null || options == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure(name == null ? "the prefix is null" : "the options are null");
    } else if (OwnPartitions.VIEWS.covers(name)) {
      throw ErrorCode.INVALID_ARGUMENT.failure(
          "partitions whose names begin with " + OwnPartitions.VIEWS.prefix() + " store views, and have no feed");
    }
    try {
      if (!name.isEmpty()) {
        SizeLimits.name(name);
      }
    } catch (IllegalArgumentException e) {
      throw ErrorCode.NAME_INVALID.failure("no partition has the prefix: " + e.getMessage());
    }
    BoroughException bad = limits.ofRange(options.getRange());
    if (bad != null) {
      throw bad;
    }
    return new FeedRequest(name, byPrefix, new ChangeOptions(options), !byPrefix);
  }

  /** Returns whether a view reads the feed: no application's prefix has all shared data and schedules. */
  boolean isOfView() {
    return byPrefix && withOwn;
  }

  /**
   * Returns what the feed reads from each of its shards, in the order of their arcs.
   *
   * @param starts of the arcs that have a revision of their own, even where the ring does not know of that split yet
   */
  List<FeedScope> scopes(Ring ring, long[] starts) {
    Buffer from = options.getRange().startInclusive();
    Buffer to = options.getRange().endExclusive();
    List<FeedScope> scopes = new ArrayList<>();
    for (int arc = 0; arc < starts.length; arc++) {
      long first = byPrefix ? starts[arc] : PartitionHash.of(name);
      long last = !byPrefix ? first : arc + 1 < starts.length ? starts[arc + 1] - 1 : -1;
      scopes.addAll(new FeedScope(ring.shardAt(first).shard(), first, last, name, byPrefix, from, to,
          options.isValues(), true).partsIn(ring));
    }
    return scopes;
  }
}
