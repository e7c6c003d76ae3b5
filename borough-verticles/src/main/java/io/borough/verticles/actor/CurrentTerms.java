package io.borough.verticles.actor;

import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.ShardId;
import java.util.HashMap;
import java.util.Map;

/**
 * The terms in which this node's replicas are known to have applied what former leaders have committed. That is checked
 * once in each term: afterwards the beginning of a turn waits for the writes of the term.
 *
 * <p>Thread: the runner's context. Bound: one term for each shard.
 */
final class CurrentTerms {
  private final Map<ShardId, Long> terms = new HashMap<>();

  boolean contains(LeaderHint leader) {
    return terms.getOrDefault(leader.shard(), -1L) == leader.term();
  }

  void add(LeaderHint leader) {
    terms.put(leader.shard(), leader.term());
  }
}
