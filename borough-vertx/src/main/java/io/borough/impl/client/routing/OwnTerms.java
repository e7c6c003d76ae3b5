package io.borough.impl.client.routing;

import io.borough.impl.topology.ShardId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last terms in which this node has led each shard without a break. A split ends a term, but if this node leads the
 * very next one, then no other node has served the partitions in between. So a handler's request that began before the
 * split may write in the new term. A child continues the terms of its parent.
 *
 * <p>Thread: one notes the terms, and any may ask. Bound: one entry for each shard.
 */
public final class OwnTerms {
  private final Map<ShardId, Run> runs = new ConcurrentHashMap<>();

  private record Run(long first, long last) {
    boolean includes(long term) {
      return first <= term && term <= last;
    }
  }

  /**
   * Notes that this node leads a shard.
   *
   * @param parent the shard whose split has ended the term before this one, which may be the same shard; otherwise null
   */
  public void note(ShardId shard, long term, ShardId parent) {
    Run before = parent == null ? null : runs.get(parent);
    runs.put(shard, new Run(before != null && before.includes(term - 1) ? before.first() : term, term));
  }

  /** Returns the last term up to which this node has led a shard without a break since a term; 0 if it has not. */
  public long lastSince(ShardId shard, long term) {
    Run run = runs.get(shard);
    return run != null && run.includes(term) ? run.last() : 0;
  }
}
