package io.borough.verticles.actor.version;

import io.borough.error.BoroughException;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.schema.OldForms;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;

/**
 * Counts a node's migrations, and reports the partitions whose migration fails or does not end, or whose version its
 * actors refuse. A partition is reported until it is served, its shard gets another leader, or nobody has called it for
 * a while.
 *
 * <p>Thread: any. Bound: about {@link #MAX_KEPT} partitions.
 */
public final class VersionTroubles implements MetricSource {
  private static final Logger LOG = EscapingLogger.of(VersionTroubles.class);
  private static final int MAX_KEPT = 10_000;
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(15); // longer than a failing timer's longest pause

  private final LogLimiter lines = new LogLimiter(10, Duration.ofMinutes(1));
  private final Map<String, Trouble> troubles = new ConcurrentHashMap<>();
  private final LongAdder migrations = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder refusals = new LongAdder();
  private final StepSizes sizes = new StepSizes();
  private final CheckedRows checked = new CheckedRows();
  private final Ticker ticker;

  private enum Kind { REFUSED, FAILED, UNFINISHED }

  private record Trouble(ShardId shard, Kind kind, long atNanos) {}

  public VersionTroubles(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns the sizes of the next steps. */
  public StepSizes sizes() {
    return sizes;
  }

  /** Returns how far the checks of last steps have come. */
  public CheckedRows checked() {
    return checked;
  }

  /** Notes that a step of a migration has taken effect, and whether it has raised the version. */
  public void stepped(String partition, boolean ended) {
    if (ended) {
      migrations.increment();
      forget(partition);
    } else {
      sizes.stepped(partition);
      checked.forget(partition);
      troubles.computeIfPresent(partition, (name, last) -> last.kind == Kind.UNFINISHED ? last : null);
    }
  }

  /** Notes that a call has given up on a migration that has not failed. Further steps do not end that report. */
  public void unfinished(ShardId shard, String partition, String why) {
    add(partition, new Trouble(shard, Kind.UNFINISHED, ticker.nanos()), why);
  }

  /** Notes that a step of a migration has failed. */
  public void failed(ShardId shard, String partition, BoroughException why) {
    failures.increment();
    sizes.forget(partition);
    checked.forget(partition);
    add(partition, new Trouble(shard, Kind.FAILED, ticker.nanos()), why.getMessage());
  }

  void refused(ShardId shard, String partition, BoroughException why) {
    refusals.increment();
    add(partition, new Trouble(shard, Kind.REFUSED, ticker.nanos()), why.getMessage());
  }

  private void add(String partition, Trouble trouble, String why) {
    if (lines.write(more -> LOG.warn("A partition is not served: {}{}", why, more))) {
      forgetOld();
    }
    if (troubles.size() < MAX_KEPT || troubles.containsKey(partition)) {
      troubles.put(partition, trouble);
    }
  }

  void forget(String partition) {
    sizes.forget(partition);
    checked.forget(partition);
    troubles.remove(partition);
  }

  /** Forgets the partitions of a shard whose leadership has changed. */
  public void forgetShard(ShardId shard) {
    troubles.values().removeIf(trouble -> trouble.shard.equals(shard));
  }

  private void forgetOld() {
    long now = ticker.nanos();
    troubles.values().removeIf(trouble -> now - trouble.atNanos > KEPT_NANOS);
  }

  /** Returns the partitions whose migration has failed or does not end. */
  public Affected failedPartitions() {
    return partitions(true);
  }

  /** Returns the partitions that this node's actors must not touch. */
  public Affected refusedPartitions() {
    return partitions(false);
  }

  private Affected partitions(boolean failed) {
    forgetOld();
    List<String> names = troubles.entrySet().stream().filter(each -> (each.getValue().kind != Kind.REFUSED) == failed)
        .map(Map.Entry::getKey).toList();
    return Affected.of(names.size(), names.stream());
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.migrations.total", "Times that a partition's version was raised", migrations::sum);
    metrics.register("borough.migrations.failed.total", "Steps of migrations that failed", failures::sum);
    metrics.register("borough.versions.refused.total", "Calls that this node's actors must not take by their version",
        refusals::sum);
  }

  /**
   * How far each {@link MigrationCheck} has come that ran out of time. A partition that is forgotten is checked from
   * its first row again. Thread: any, and one for each partition. Bound: {@link #MAX_KEPT} partitions.
   */
  public static final class CheckedRows {
    private static final int MAX_KEPT = 10_000;

    private final Map<String, Reached> reached = new ConcurrentHashMap<>();

    private record Reached(LeaderHint leader, OldForms forms, Map<Buffer, Buffer> lastKeys) {}

    /** Returns the last checked keys by their tables, for the check to change. Other code or a new term has none. */
    public Map<Buffer, Buffer> of(String partition, LeaderHint leader, OldForms forms) {
      Reached last = reached.get(partition);
      return last != null && last.leader.equals(leader) && last.forms == forms ? last.lastKeys : new HashMap<>();
    }

    /** Keeps the last checked keys for the next run of the step. */
    public void keep(String partition, LeaderHint leader, OldForms forms, Map<Buffer, Buffer> lastKeys) {
      if (reached.size() >= MAX_KEPT) {
        reached.clear(); // most of them have another leader, or were dropped
      }
      reached.put(partition, new Reached(leader, forms, lastKeys));
    }

    void forget(String partition) {
      reached.remove(partition);
    }
  }
}
