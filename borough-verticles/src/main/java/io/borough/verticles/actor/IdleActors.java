package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.ShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The partitions of a runner that have an actor and no requests, in the order in which they became idle. Those of one
 * shard are found without visiting the others, because every election asks for them.
 *
 * <p>Thread: the runner's context. Bound: the runner's.
 */
final class IdleActors {
  private final LinkedHashMap<String, Idle> all = new LinkedHashMap<>(); // the oldest first
  private final Map<ShardId, Set<String>> names = new HashMap<>();

  private record Idle(ActivePartition partition, ShardId shard, long sinceNanos) {}

  int size() {
    return all.size();
  }

  boolean contains(String name) {
    return all.containsKey(name);
  }

  void add(String name, ActivePartition partition, long nowNanos) {
    assert partition.isResting() && partition.hasActor() && !contains(name)
        || broken("a partition becomes idle twice, with requests, or without an actor");
    ShardId shard = partition.shard();
    all.put(name, new Idle(partition, shard, nowNanos));
    names.computeIfAbsent(shard, each -> new LinkedHashSet<>()).add(name);
  }

  /** Removes a partition, and returns it, or null when it is not idle. */
  ActivePartition remove(String name) {
    Idle idle = all.remove(name);
    if (idle == null) {
      return null;
    }
    Set<String> same = names.get(idle.shard);
    same.remove(name);
    if (same.isEmpty()) {
      names.remove(idle.shard);
    }
    assert all.isEmpty() == names.isEmpty() || broken("the idle actors and their index by shard disagree");
    return idle.partition;
  }

  /** Removes the partition that has been idle the longest, if it was by a time; returns null otherwise. */
  ActivePartition removeOldest(long untilNanos) {
    if (all.isEmpty()) {
      return null;
    }
    Map.Entry<String, Idle> oldest = all.entrySet().iterator().next();
    return oldest.getValue().sinceNanos - untilNanos > 0 ? null : remove(oldest.getKey());
  }

  /**
   * Removes and returns some partitions.
   *
   * @param shard the one in which to look; null for all
   */
  List<ActivePartition> removeIf(ShardId shard, Predicate<ActivePartition> which) {
    Collection<String> among = shard == null ? all.keySet() : names.getOrDefault(shard, Set.of());
    List<String> found = among.stream().filter(name -> which.test(all.get(name).partition)).toList();
    List<ActivePartition> removed = new ArrayList<>(found.size());
    found.forEach(name -> removed.add(remove(name)));
    return removed;
  }
}
