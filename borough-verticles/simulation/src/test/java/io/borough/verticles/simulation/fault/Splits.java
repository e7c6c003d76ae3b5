package io.borough.verticles.simulation.fault;

import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.loop.World;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * An operator who splits shards beside the faults, in most runs. Most requests are refused or abandoned while
 * faults last, so they are frequent.
 */
public final class Splits {
  private static final int MAX_SHARDS = 5; // each costs processor time
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final SimulatedCluster cluster;
  private final World world;
  private final RandomGenerator random;
  private boolean ended;

  /** Begins to ask for splits, if the seed chooses so. */
  public Splits(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world();
    this.random = world.choices().of("splits");
    if (world.choices().isOn("whether to split", 0.6)) {
      scheduleNext();
    }
  }

  /** Lets a cluster that has not started split by itself after some seconds, if the seed chooses so. */
  public static void perhapsAutomatic(SimulatedCluster cluster) {
    if (areAutomatic(cluster)) {
      cluster.options(all -> all.getPlacement().setSplitAfterMs(4_000));
    }
  }

  private static boolean areAutomatic(SimulatedCluster cluster) {
    return cluster.world().choices().isOn("automatic splits", 0.2);
  }

  /** Runs until the cluster has made the splits that its nodes call for, so that none disturbs a check of times. */
  public static void awaitAutomatic(SimulatedCluster cluster) {
    if (areAutomatic(cluster)) {
      cluster.runUntil("the automatic splits", () -> !cluster.ring().split().isOpen()
          && cluster.nodes().size() <= Math.max(cluster.ring().shards().size() - 1, cluster.ring().redundancy() + 1));
      cluster.awaitSettled();
    }
  }

  /** Asks for no further split. */
  public void end() {
    ended = true;
  }

  private void count(RingSplit split) {
    Probes.reached("a split is committed", split.state() == RingSplit.State.COMMITTED);
    Probes.reached("a split is abandoned", split.state() == RingSplit.State.ABANDONED);
    // The failure may quote RocksDB's estimate of a store's size, which differs between two runs of a seed.
    world.trace().add("run", "split " + split.number() + " of shard " + split.parent() + " is " + split.state());
    world.trace().note("run", "the split has ended: " + split);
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
