package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.CallerContext;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.actor.memory.IdleMemory;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * The partitions of a runner that have an actor and no requests, in the order in which they became idle. Those of one
 * shard are found without visiting the others, because every election asks for them.
 *
 * <p>Thread: the runner's context, except as a holder. Bound: the node's {@link IdleMemory}.
 */
final class IdleActors implements IdleMemory.Holder {
  private final IdleMemory memory;
  private final Context context;
  private final LinkedHashMap<String, Idle> all = new LinkedHashMap<>(); // the oldest first
  private final Map<ShardId, Set<String>> names = new HashMap<>();
  private final AtomicBoolean trimsSoon = new AtomicBoolean();
  private volatile Idle oldest; // null for none

  private record Idle(ActivePartition partition, ShardId shard, long sinceNanos, long bytes) {}

  /** Creates an empty set, which the caller closes. */
  IdleActors(IdleMemory memory, Context context) {
    this.memory = memory;
    this.context = context;
    memory.add(this);
  }

  int size() {
    return all.size();
  }

  boolean contains(String name) {
    return all.containsKey(name);
  }

  /** Keeps a partition if the node has the memory, for which older ones may be evicted. */
  void addOrEvict(String name, ActivePartition partition, long nowNanos) {
    assert partition.isResting() && partition.hasActor() && !contains(name)
        || broken("a partition becomes idle twice, with requests, or without an actor");
    Idle idle = new Idle(partition, partition.shard(), nowNanos, partition.weight().idleBytes(name));
    if (memory.admits(idle.bytes, nowNanos)) {
      all.put(name, idle);
      names.computeIfAbsent(idle.shard, each -> new LinkedHashSet<>()).add(name);
      if (oldest == null) {
        oldest = idle;
      }
      memory.count(idle.bytes);
      partition.weight().rest();
    } else {
      partition.evict(ActorEnd.IDLE);
    }
    memory.trim(this);
  }

  /** Removes a partition that has a request, and returns it, or null when it is not idle. */
  ActivePartition wake(String name) {
    ActivePartition partition = remove(name);
    if (partition != null && partition.hasActor()) {
      partition.weight().work();
    }
    return partition;
  }

  private ActivePartition remove(String name) {
    Idle idle = all.remove(name);
    if (idle == null) {
      return null;
    }
    memory.count(-idle.bytes);
    if (idle == oldest) {
      oldest = all.isEmpty() ? null : all.values().iterator().next();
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
    return oldest == null || oldest.sinceNanos - untilNanos > 0 ? null : remove(oldest.partition.name());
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

  /** Leaves the node's memory, once all partitions are removed. */
  void close() {
    memory.remove(this);
  }

  @Override
  public OptionalLong oldestNanos() {
    Idle first = oldest;
    return first == null ? OptionalLong.empty() : OptionalLong.of(first.sinceNanos);
  }

  @Override
  public void evictOldest() {
    remove(oldest.partition.name()).evict(ActorEnd.IDLE);
  }

  @Override
  public void trimLater() {
    if (trimsSoon.compareAndSet(false, true)) {
      CallerContext.runLater(context, () -> {
        trimsSoon.set(false);
        memory.trim(this);
      });
    }
  }
}
