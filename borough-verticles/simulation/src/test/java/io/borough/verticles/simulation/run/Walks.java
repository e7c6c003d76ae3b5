package io.borough.verticles.simulation.run;

import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.TurnWalks;
import io.borough.verticles.shard.outbox.QueuesWalk;
import io.borough.verticles.shard.timer.DriversWalk;
import io.borough.verticles.shard.write.BatcherWalk;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.storage.StoreWalk;
import io.borough.verticles.storage.feed.FeedWalk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Random;

/** Compares single components with their models, on inputs that a cluster rarely makes. */
final class Walks implements Probes.Observer {
  private static final String ONLY = System.getProperty("borough.workloads");

  private Walks() {}

  /** Returns whether every seed runs only the walks, as {@code -Dborough.workloads=Walks} demands. */
  static boolean areAlone() {
    return "Walks".equals(ONLY);
  }

  /** Returns whether a run begins with the walks. A run of named workloads does not, so that only those can fail. */
  static boolean precedeWorkloads() {
    return ONLY == null;
  }

  /** Runs the walks of a seed in a new folder. The calling thread must have no observer of probes. */
  static void run(Choices choices, Path folder) {
    BatcherWalk.run(choices.of("the walk of the batcher"));
    DriversWalk.run(choices.of("the walk of the drivers"));
    QueuesWalk.run(choices.of("the walk of the queues"));
    TurnWalks.run(choices.of("walks of turns"));
    Random random = choices.of("walks");
    try {
      if (random.nextBoolean()) {
        StoreWalk.runReferences(random, folder);
      } else {
        Probes.observe(new Walks());
        StoreWalk.run(random, folder);
      }
      FeedWalk.run(random, folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      Probes.observe(null);
    }
  }

  @Override
  public void reached(String event) {
    // only the events of a cluster count
  }

  @Override
  public long limit(String name, long usual, long least) {
    return Math.min(usual, least);
  }
}
