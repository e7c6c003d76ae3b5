package io.borough.verticles.ring;

import io.borough.impl.async.Environment;
import io.borough.impl.topology.ClusterIds;

/** Makes the founder of a cluster whose id has an earlier founding level. */
public final class Founders {
  private Founders() {}

  /** Leaves an empty folder as a node does that has decided to found a cluster. */
  public static void begin(DataFolder folder, int foundingLevel, Environment environment) {
    folder.save(folder.node().founderOf(ClusterIds.of(environment.uuid(), foundingLevel), environment.uuid()));
  }
}
