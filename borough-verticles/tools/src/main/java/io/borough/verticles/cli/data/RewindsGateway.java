package io.borough.verticles.cli.data;

import java.io.IOException;

/** All that {@code rewinds} asks of a node and of the machine. A simulation replaces it. One thread; blocks. */
public interface RewindsGateway {
  /** Returns the gateway of a partition, or for null one that answers only for the cluster. */
  PartitionGateway of(String partition);

  void pause(long ms) throws IOException;
}
