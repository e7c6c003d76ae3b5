package io.borough.verticles;

import io.borough.Borough;
import io.borough.verticles.actor.TurnMetrics;

/** Gives tests of other packages the metrics of a data node's actors, without a gateway. */
public final class NodeTurns {
  private NodeTurns() {}

  public static TurnMetrics metricsOf(Borough dataNode) {
    return ((DataNode) dataNode).registry().metrics();
  }
}
