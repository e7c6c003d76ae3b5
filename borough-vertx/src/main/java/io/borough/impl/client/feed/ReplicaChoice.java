package io.borough.impl.client.feed;

import io.borough.impl.topology.BusId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides which replica of a shard a feed asks next, and when it is certain that none has the history.
 *
 * <p>Times are by the node's ticker. One thread.
 */
final class ReplicaChoice {
  /** How long a replica that has failed is asked only when all others have failed too. */
  static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** How long replicas that do not serve are awaited once another one lacks the history. */
  static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Map<BusId, Long> failures = new HashMap<>(); // the time of each replica's last failure
  private final Set<BusId> lacking = new HashSet<>(); // the changes after the feed's position
  private final Set<BusId> withoutHistory = new HashSet<>(); // by their options, until they restart
  private Long lackingSince; // the begin of the grace period; null unless a replica has lacked those changes

  /**
   * Returns the first replica that may have the history and has not failed lately, or else the one whose failure is
   * the oldest. Null when there is none.
   *
   * @param live the live replicas, the preferred one first
   */
  BusId next(List<BusId> live, long now) {
    failures.keySet().retainAll(live);
    lacking.retainAll(live);
    withoutHistory.retainAll(live);
    BusId oldest = null;
    for (BusId replica : live) {
      if (mayServe(replica)) {
        Long failed = failures.get(replica);
        if (failed == null || now - failed >= AVOID_NANOS) {
          return replica;
        }
        oldest = oldest == null || failed - failures.get(oldest) < 0 ? replica : oldest;
      }
    }
    return oldest;
  }

  private boolean mayServe(BusId replica) {
    return !lacking.contains(replica) && !withoutHistory.contains(replica);
  }

  /** Notes that a replica has not answered, or may be behind the others. */
  void failed(BusId replica, long now) {
    failures.put(replica, now);
  }

  /** Notes that a replica has refused a poll as overload. It may have the history, so the grace period begins again. */
  void overloaded(BusId replica, long now) {
    failed(replica, now);
    lackingSince = lackingSince == null ? null : Long.valueOf(now);
  }

  /** Forgets a replica's failure. */
  void trust(BusId replica) {
    failures.remove(replica);
  }

  /** Notes that a replica lacks changes after the feed's position. */
  void lacks(BusId replica, long now) {
    lacking.add(replica);
    lackingSince = lackingSince == null ? Long.valueOf(now) : lackingSince;
  }

  /** Notes that a replica keeps no history at all. */
  void keepsNone(BusId replica) {
    withoutHistory.add(replica);
  }

  /** Notes that the feed has a later position, which every replica may have. */
  void advanced() {
    lacking.clear();
    lackingSince = null;
  }

  /** Returns whether a replica has shown that there are revisions after the feed's position, by lacking them. */
  boolean isSearching() {
    return lackingSince != null;
  }

  /**
   * Returns whether the feed gives up: no replica can serve it, or one lacks the history and the others have had their
   * time, in which each live one has failed, and none was overloaded.
   *
   * @param replicas how many the shard has
   */
  boolean isHopeless(List<BusId> live, int replicas, long now) {
    if (lackingSince == null && withoutHistory.isEmpty()) {
      return false;
    } else if (live.size() >= replicas && live.stream().noneMatch(this::mayServe)) {
      return true;
    }
    return lackingSince != null && now - lackingSince >= GRACE_NANOS && live.stream().filter(this::mayServe)
        .allMatch(replica -> failures.containsKey(replica) && failures.get(replica) - lackingSince > 0);
  }
}
