package io.borough.verticles.actor;

import io.borough.impl.async.Ticker;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.StatusMessages.Latencies;
import io.borough.impl.message.StatusMessages.OpenTurn;
import io.borough.verticles.actor.data.ValueCaches;
import io.borough.verticles.actor.deadlock.DeadlockMetrics;
import io.borough.verticles.actor.memory.ActiveMemory;
import io.borough.verticles.actor.memory.IdleMemory;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.version.VersionTroubles;
import io.borough.verticles.metrics.BusyPartitions;
import io.borough.verticles.metrics.BusyPartitions.Work;
import io.borough.verticles.metrics.LastFailures;
import io.borough.verticles.metrics.LatencyHistogram;
import io.borough.verticles.metrics.MethodMeter;
import io.borough.verticles.metrics.MethodMeter.Outcome;
import io.borough.verticles.metrics.MethodMeters;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What a node's actors have done, for its metrics. Any thread. */
public final class TurnMetrics implements MetricSource {
  private final Ticker ticker;
  private final TriggerFailures triggerFailures;
  private final BlockedRuns blockedRuns;
  private final ActorFailureLog failureLog;
  private final VersionTroubles versions;
  private final BusyPartitions busy;
  private final MethodMeters methods;
  private final LastFailures lastFailures;
  private final IdleMemory idleMemory;
  private final ActiveMemory activeMemory;
  private final LongAdder turns = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder replays = new LongAdder();
  private final LongAdder waiting = new LongAdder();
  private final LongAdder activations = new LongAdder();
  private final DeadlockMetrics deadlocks = new DeadlockMetrics();
  private final ValueCaches caches;
  private final LatencyHistogram allLatencies = new LatencyHistogram();
  private final AtomicLong actors = new AtomicLong();
  private final Map<ActorEnd, LongAdder> ends = new EnumMap<>(ActorEnd.class);
  private final Set<Open> open = ConcurrentHashMap.newKeySet(); // at most one for each active partition

  /** A turn whose future has not completed. Equal to itself alone. */
  static final class Open {
    private final long sinceNanos;
    private final String partition;
    private final RequestQueue queue; // other threads read only its size, which may be stale

    private Open(long sinceNanos, String partition, RequestQueue queue) {
      this.sinceNanos = sinceNanos;
      this.partition = partition;
      this.queue = queue;
    }
  }

  public TurnMetrics(Ticker ticker) {
    this.ticker = ticker;
    this.triggerFailures = new TriggerFailures(ticker);
    this.blockedRuns = new BlockedRuns(triggerFailures, ticker);
    this.failureLog = new ActorFailureLog(ticker);
    this.versions = new VersionTroubles(ticker);
    this.busy = new BusyPartitions(ticker);
    this.methods = new MethodMeters(ticker);
    this.lastFailures = new LastFailures(ticker);
    this.idleMemory = new IdleMemory(ticker.environment());
    this.activeMemory = new ActiveMemory(MemoryPlan.of(ticker));
    this.caches = new ValueCaches(MemoryPlan.of(ticker).actorCacheBytes());
    for (ActorEnd why : ActorEnd.values()) {
      ends.put(why, new LongAdder());
    }
  }

  public VersionTroubles versions() {
    return versions;
  }

  /** Returns the counts of the calls of actors and handlers. */
  public BusyPartitions busy() {
    return busy;
  }

  /** Returns the meters of methods, and of tasks too. */
  public MethodMeters methods() {
    return methods;
  }

  public LastFailures lastFailures() {
    return lastFailures;
  }

  public TriggerFailures triggerFailures() {
    return triggerFailures;
  }

  public BlockedRuns blockedRuns() {
    return blockedRuns;
  }

  ActorFailureLog failureLog() {
    return failureLog;
  }

  /** Notes that an actor is called for a turn; to be passed to {@link #ended(Open)} when its future has completed. */
  Open begun(String partition, RequestQueue queue) {
    Open turn = new Open(ticker.nanos(), partition, queue);
    turns.increment();
    busy.count(partition, Work.CALL);
    open.add(turn);
    return turn;
  }

  void ended(Open turn) {
    open.remove(turn);
  }

  /** Counts a turn or read that has just ended. */
  void measured(MethodMeter meter, Outcome outcome, long begunNanos) {
    long nowNanos = ticker.nanos();
    meter.record(outcome, begunNanos, nowNanos);
    allLatencies.record(nowNanos - begunNanos);
  }

  /** Returns the latencies of all turns and reads. */
  public Latencies latencies() {
    return allLatencies.latencies();
  }

  /** Returns the oldest of the turns that have been open for a time, the oldest first. */
  public List<OpenTurn> oldest(long minAgeMs, int limit) {
    long nowNanos = ticker.nanos();
    return open.stream().filter(turn -> nowNanos - turn.sinceNanos >= TimeUnit.MILLISECONDS.toNanos(minAgeMs))
        .sorted(Comparator.comparingLong(turn -> turn.sinceNanos - nowNanos)).limit(limit)
        .map(turn -> new OpenTurn(turn.partition, TimeUnit.NANOSECONDS.toMillis(nowNanos - turn.sinceNanos),
            Math.max(0, turn.queue.size())))
        .toList();
  }

  DeadlockMetrics deadlocks() {
    return deadlocks;
  }

  ValueCaches caches() {
    return caches;
  }

  IdleMemory idleMemory() {
    return idleMemory;
  }

  ActiveMemory activeMemory() {
    return activeMemory;
  }

  void failed() {
    failures.increment();
  }

  void read(String partition) {
    reads.increment();
    busy.count(partition, Work.CALL);
  }

  void replayed() {
    replays.increment();
  }

  void queued(int more) {
    waiting.add(more);
  }

  void activated() {
    activations.increment();
    actors.incrementAndGet();
  }

  void ended(ActorEnd why) {
    ends.get(why).increment();
    actors.decrementAndGet();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    deadlocks.registerMetrics(metrics);
    caches.registerMetrics(metrics);
    idleMemory.registerMetrics(metrics);
    activeMemory.registerMetrics(metrics);
    versions.registerMetrics(metrics);
    methods.registerMetrics(metrics);
    metrics.register("borough.runs.blocked", "Runs of workflows that are blocked",
        () -> blockedRuns.affected().count());
    metrics.register("borough.turns.total", "Times that actors were called for a turn", turns::sum);
    metrics.register("borough.turns.failed.total", "Turns that failed, but for those that actors refused",
        failures::sum);
    metrics.register("borough.turns.replayed.total", "Requests that got the stored reply of an earlier one",
        replays::sum);
    metrics.register("borough.turns.waiting", "Requests that wait for their turn", waiting::sum);
    metrics.register("borough.turns.oldest.seconds", "How long the oldest open turn has run",
        () -> oldestSeconds(ticker.nanos()));
    metrics.register("borough.actors.reads.total", "Times that actors were called for a read", reads::sum);
    metrics.register("borough.actors", "Actors in memory", actors::get);
    metrics.register("borough.actors.activated.total", "Actors that were made", activations::sum);
    metrics.register("borough.actors.idle.total", "Actors evicted because they had no requests",
        ends.get(ActorEnd.IDLE)::sum);
    metrics.register("borough.actors.moved.total", "Actors evicted because of another leader or term",
        ends.get(ActorEnd.LEADERSHIP_LOST)::sum);
    metrics.register("borough.actors.spoilt.total", "Actors evicted because a turn failed or was not applied",
        ends.get(ActorEnd.FAILED)::sum);
    metrics.register("borough.actors.overwritten.total", "Actors evicted because of a direct write to their partition",
        ends.get(ActorEnd.WRITTEN_DIRECTLY)::sum);
    metrics.register("borough.actors.undeployed.total", "Actors that were undeployed",
        ends.get(ActorEnd.UNDEPLOYED)::sum);
  }

  /** Returns for how many whole seconds the oldest open turn has run; 0 when there is none. */
  long oldestSeconds(long nowNanos) {
    return TimeUnit.NANOSECONDS.toSeconds(
        open.stream().mapToLong(turn -> nowNanos - turn.sinceNanos).max().orElse(0));
  }

  /** Returns how many actors there are now. */
  long actors() {
    return actors.get();
  }
}
