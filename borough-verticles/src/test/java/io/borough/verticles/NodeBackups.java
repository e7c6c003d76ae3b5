package io.borough.verticles;

import io.borough.Borough;
import io.borough.verticles.metrics.MetricSource;

/** Gives tests of other packages the metrics of a data node's backups, without a gateway. */
public final class NodeBackups {
  private NodeBackups() {}

  public static MetricSource metricsOf(Borough dataNode) {
    return ((DataNode) dataNode).parts().backupMetrics();
  }
}
