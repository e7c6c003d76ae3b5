package io.borough.verticles.actor;

import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.actor.TriggerFailures.Id;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the blocked runs of workflows in the shards that a node leads. A run refuses the timer of its version from a
 * second after it is blocked, and replaces or cancels that timer when it goes on. So nothing is stored for this count,
 * and a new leader learns of a run at the timer's next attempt.
 *
 * <p>Thread: any. Bound: about {@link #MAX_KEPT} runs.
 */
public final class BlockedRuns {
  static final int MAX_KEPT = 10_000;
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(12); // longer than the longest pause of a timer
  // Every release of borough-workflows uses these two texts.
  private static final String TIMERS = "version-";
  private static final String REFUSAL = "the run is blocked: ";

  private final Map<String, RefusedTimer> byPartition = new ConcurrentHashMap<>();
  private final TriggerFailures triggers;
  private final Ticker ticker;

  private record RefusedTimer(ShardId shard, Id id, long overdueNanos) {
    boolean isChangedBy(Mutation change) {
      return change instanceof Mutation.SetTimer set && set.id().toString().equals(id.name())
          || change instanceof Mutation.RemoveTimer removed && removed.id().toString().equals(id.name());
    }
  }

  BlockedRuns(TriggerFailures triggers, Ticker ticker) {
    this.triggers = triggers;
    this.ticker = ticker;
  }

  /** Notes the refusal of a named timer, if it is that of a blocked run. */
  void refused(ShardId shard, Id timer, HandlerException refusal) {
    if (timer.name().startsWith(TIMERS) && String.valueOf(refusal.getMessage()).contains(REFUSAL)
        && (byPartition.size() < MAX_KEPT || byPartition.containsKey(timer.partition()))) {
      long overdueNanos = ticker.nanos() + KEPT_NANOS;
      byPartition.put(timer.partition(), new RefusedTimer(shard, timer, overdueNanos));
    }
  }

  /** Notes a turn that has taken effect. Its changes are read only if the partition has a blocked run. */
  void committed(String partition, Supplier<List<Mutation>> changes) {
    RefusedTimer timer = byPartition.get(partition);
    if (timer != null && changes.get().stream().anyMatch(timer::isChangedBy)) {
      byPartition.remove(partition);
      triggers.ended(timer::id);
    }
  }

  /** Forgets the runs of a shard whose leadership has changed, so that no two nodes count them. */
  public void forgetShard(ShardId shard) {
    byPartition.values().removeIf(timer -> timer.shard.equals(shard));
  }

  /** Returns the runs. One whose partition was dropped counts until its timer is overdue. */
  public Affected affected() {
    long nowNanos = ticker.nanos();
    byPartition.values().removeIf(timer -> nowNanos - timer.overdueNanos > 0);
    return Affected.of(byPartition.size(), byPartition.keySet().stream());
  }
}
