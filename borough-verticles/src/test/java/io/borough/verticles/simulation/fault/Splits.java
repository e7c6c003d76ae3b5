package io.borough.verticles.simulation.fault;

import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.loop.World;
import java.util.EnumMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * An operator who splits shards beside the faults, in every second run. Most requests are refused or abandoned while
 * faults last, so they are frequent.
 */
public final class Splits {
  private static final int MAX_SHARDS = 5; // each costs processor time
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final SimulatedCluster cluster;
  private final World world;
  private final RandomGenerator random;
  private final Map<RingSplit.State, Integer> counts = new EnumMap<>(RingSplit.State.class);
  private boolean ended;

  /** Begins to ask for splits, if the seed is odd. */
  public Splits(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = new SplittableRandom(world.seed());
    if (world.seed() % 2 != 0) {
      scheduleNext();
    }
  }

  /** Asks for no further split. */
  public void end() {
    ended = true;
  }

  /** Returns how many splits were committed and abandoned, as far as their caller has lived to see it. */
  public Map<RingSplit.State, Integer> counts() {
    return counts;
  }

  private void count(RingSplit split) {
    counts.merge(split.state(), 1, Integer::sum);
    world.trace().add("run", "the split has ended: " + split);
  }

  private void scheduleNext() {
    world.after(random.nextLong(MAX_PAUSE_NANOS), () -> {
      Ring ring = cluster.ring();
      if (!ended && ring.shards().size() <= MAX_SHARDS) {
        ShardId shard = ShardId.of(random.nextInt(1, ring.shards().size()));
        world.trace().add("run", "shard " + shard + " is to be split");
        cluster.split(shard).onComplete(this::count,
            cause -> world.trace().add("run", "the split is refused: " + cause.getMessage()));
        scheduleNext();
      }
    });
  }
}
