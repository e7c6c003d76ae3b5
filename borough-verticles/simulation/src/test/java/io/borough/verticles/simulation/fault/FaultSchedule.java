package io.borough.verticles.simulation.fault;

import io.borough.impl.topology.Ring;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.fault.Fault.Effect;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.loop.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Begins and ends the faults of one run. A run has only some of the kinds, because one kind can hide what another would
 * show. Faults of different kinds overlap, and those of one kind do not.
 */
public final class FaultSchedule {
  /** The free bytes below which a disk counts as full. */
  static final long MIN_FREE_BYTES = 4 << 20;
  /** The fewest data nodes of most runs, and the fewest that a leave may leave. */
  public static final int MIN_NODES = 3;
  /** The most data nodes of a run. */
  public static final int MAX_NODES = 5;


  private static final long QUIET_MS = 6_000; // time for a split, a move or a backup
  private static final long AIM_NANOS = 4_000_000;
  private static final Set<Fault> SUDDEN = EnumSet.of(Fault.ISOLATION, Fault.LOG_CUT, Fault.ELECTION, Fault.TRANSFER,
      Fault.SLOW_APPLY, Fault.FULL_DISK, Fault.FAILED_REPLICA, Fault.PAUSE, Fault.CRASH, Fault.CRASH_OF_ALL);

  private final Targets targets;
  private final World world;
  private final Set<Fault> kinds = EnumSet.noneOf(Fault.class);
  private final int meanPauseMs;
  private final Map<Fault, Effect> active = new EnumMap<>(Fault.class);
  private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
  private boolean ended;

  /** Chooses the kinds and their pace, for a cluster that has not started. */
  public FaultSchedule(SimulatedCluster cluster) {
    world = cluster.options(all -> all.getStorage().setMinFreeBytes(MIN_FREE_BYTES)).world();
    Choices choices = world.choices();
    targets = new Targets(cluster, choices.of("faults"), new ArrayList<>());
    double share = choices.oneOf("the share of faults", List.of(0.2, 0.4, 0.7, 1.0));
    Stream.of(Fault.values()).filter(kind -> choices.isOn("fault " + kind, share)).forEach(kinds::add);
    meanPauseMs = choices.oneOf("the pause between faults", List.of(100, 200, 400, 1_000));
  }

  /** Runs the world with faults, and then ends those that still last. */
  public void runFor(Duration time) {
    long endMs = world.nowMs() + time.toMillis();
    if (world.choices().isOn("faults aimed at steps", 0.5)) {
      aim(step());
    }
    if (world.choices().isOn("a quiet spell", 0.5)) {
      runUntil(world.nowMs() + targets.random().nextLong(Math.max(1, time.toMillis() - QUIET_MS)));
      world.trace().add("fault", "a quiet spell begins");
      world.runFor(Duration.ofMillis(QUIET_MS));
    }
    runUntil(endMs);
    ended = true;
  }

  private void runUntil(long endMs) {
    while (world.nowMs() < endMs) {
      world.runFor(Duration.ofNanos(targets.random().nextLong(TimeUnit.MILLISECONDS.toNanos(2L * meanPauseMs))));
      beginOneOf(List.copyOf(kinds));
    }
    List.copyOf(active.keySet()).forEach(this::end);
  }

  /** Lets a sudden fault follow closely on some of the steps of splits, moves and backups, also in a quiet spell. */
  private void aim(long lastStep) {
    world.after(AIM_NANOS, () -> {
      long step = step();
      if (step != lastStep && targets.random().nextInt(4) == 0) {
        world.after(targets.random().nextLong(AIM_NANOS << targets.random().nextInt(7)),
            () -> world.betweenTasks(() -> beginOneOf(kinds.stream().filter(SUDDEN::contains).toList())));
      }
      if (!ended) {
        aim(step);
      }
    });
  }

  /** Returns a number that changes with the ring, and when a split has ended its parent's term. */
  private long step() {
    Ring ring = targets.cluster().ring();
    boolean isCut = ring.split().isOpen() && targets.cluster().leaderOf(ring.split().parent()) == null;
    return 2 * ring.epoch() + (isCut ? 1 : 0);
  }

  /** Returns how many faults of each kind have begun. */
  public Map<Fault, Integer> counts() {
    return counts;
  }

  private void beginOneOf(List<Fault> some) {
    if (ended || some.isEmpty() || targets.cluster().running().isEmpty()) {
      return;
    }
    double maxWeight = some.stream().mapToDouble(kind -> kind.weight).max().orElseThrow();
    begin(Stream.generate(() -> targets.oneOf(some))
        .filter(kind -> targets.random().nextDouble(maxWeight) < kind.weight).findFirst().orElseThrow());
  }

  private void begin(Fault kind) {
    Effect effect = active.containsKey(kind) ? null : kind.begin.apply(targets);
    if (effect == null) {
      return;
    }
    counts.merge(kind, 1, Integer::sum);
    world.trace().add("fault", kind + ": " + effect.text());
    if (effect.end() != null) {
      active.put(kind, effect);
      boolean outlastsTimeouts = kind == Fault.OUTAGE || targets.random().nextInt(15) == 0;
      world.after((outlastsTimeouts ? targets.time(2_000, 15_000) : targets.time(50, 2_000)).toNanos(),
          () -> end(kind));
    }
  }

  private void end(Fault kind) {
    Effect effect = active.remove(kind);
    if (effect != null) {
      world.trace().add("fault", kind + " ends: " + effect.text());
      effect.end().run();
    }
  }

  @Override
  public String toString() {
    return kinds + ", about every " + meanPauseMs + " ms";
  }
}
