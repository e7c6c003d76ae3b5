package io.borough.verticles.simulation.fault;

import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.cluster.SimulatedTarget;
import io.borough.verticles.simulation.cluster.SimulatedTarget.Health;
import io.borough.verticles.simulation.fault.Fault.Effect;
import io.borough.verticles.simulation.loop.Life;
import java.util.List;
import java.util.Set;

/** Faults of the target of backups. They are possible only once the cluster has asked for a backup. */
final class TargetFaults {
  private static final List<Set<String>> POOLS = List.of(Set.of("backup"), Set.of("backup-log"),
      Set.of("backup-upload"), Set.of("backup", "backup-log", "backup-upload", "erasures"));

  private TargetFaults() {}

  static Effect fail(Targets at) {
    if (!hasTarget(at)) {
      return null;
    }
    SimulatedTarget target = at.cluster().target();
    Health health = at.oneOf(List.of(Health.AWAY, Health.FLAKY, Health.FLAKY, Health.FULL, Health.APPEND_ONLY,
        Health.MISPLACING));
    target.set(health);
    return new Effect(health.name(), () -> target.set(Health.WELL));
  }

  /** Blocks some of a node's threads that call the target, so that their calls arrive after those of later attempts. */
  static Effect hang(Targets at) {
    if (!hasTarget(at)) {
      return null;
    }
    SimulatedNode node = at.dataNode();
    Life life = node.life();
    Set<String> pools = at.oneOf(POOLS);
    life.block(pools);
    return new Effect(node + " " + pools.stream().sorted().toList(), () -> life.block(Set.of()));
  }

  private static boolean hasTarget(Targets at) {
    return at.cluster().ring().backups().wanted() > 0;
  }
}
