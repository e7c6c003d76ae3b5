package io.borough.verticles.simulation.fault;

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
  /** The fewest data nodes of a run. */
  public static final int MIN_NODES = 3;
  /** The most data nodes of a run. */
  public static final int MAX_NODES = 5;


  private final Targets targets;
  private final World world;
  private final Set<Fault> kinds = EnumSet.noneOf(Fault.class);
  private final int meanPauseMs;
  private final Map<Fault, Effect> active = new EnumMap<>(Fault.class);
  private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);

  /** Chooses the kinds and their pace. */
  public FaultSchedule(SimulatedCluster cluster) {
    world = cluster.world();
    Choices choices = world.choices();
    targets = new Targets(cluster, choices.of("faults"), new ArrayList<>());
    double share = choices.oneOf("the share of faults", List.of(0.2, 0.4, 0.7, 1.0));
    Stream.of(Fault.values()).filter(kind -> choices.isOn("fault " + kind, share)).forEach(kinds::add);
    meanPauseMs = choices.oneOf("the pause between faults", List.of(100, 200, 400, 1_000));
  }

  /** Runs the world with faults, and then ends those that still last. */
  public void runFor(Duration time) {
    for (long endMs = world.nowMs() + time.toMillis(); world.nowMs() < endMs;) {
      world.runFor(Duration.ofNanos(targets.random().nextLong(TimeUnit.MILLISECONDS.toNanos(2L * meanPauseMs))));
      if (!kinds.isEmpty() && !targets.cluster().running().isEmpty()) {
        begin(choose());
      }
    }
    List.copyOf(active.keySet()).forEach(this::end);
  }

  /** Returns how many faults of each kind have begun. */
  public Map<Fault, Integer> counts() {
    return counts;
  }

  private Fault choose() {
    double maxWeight = kinds.stream().mapToDouble(kind -> kind.weight).max().orElseThrow();
    return Stream.generate(() -> targets.oneOf(List.copyOf(kinds)))
        .filter(kind -> targets.random().nextDouble(maxWeight) < kind.weight).findFirst().orElseThrow();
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
