package io.borough.cluster;

import io.borough.Borough;
import io.borough.cluster.impl.ClockAndIds;
import io.borough.verticles.simulation.loop.Life;

/** Reaches the constructor of shared data that is no API. */
public final class SimulatedSharedData {
  private SimulatedSharedData() {}

  /** Creates shared data with the Vert.x, the clock and the random numbers of a simulated process. */
  public static BoroughSharedData create(Life life, Borough node, SharedDataOptions options) {
    return new PartitionSharedData(life.vertx(), node, options,
        new ClockAndIds(life.ticker()::nanos, life.ticker().environment()::uuid));
  }
}
