package io.borough.examples.hosts;

import io.borough.options.Transport;

/** The ways in which an application runs its nodes. */
enum SetUp {
  /** The node's own Hazelcast, as in {@code borough node}. */
  OWN_HAZELCAST(false, Transport.BUS),

  /** The application's {@code ClusteredVertx}. With TLS its data nodes have only the guide's lines. */
  APPLICATION(true, Transport.BUS),

  /** Sockets, and no Hazelcast. */
  SOCKETS(false, Transport.SOCKETS),

  /** Sockets between the nodes, beside the application's clustered Vert.x. */
  APPLICATION_WITH_SOCKETS(true, Transport.SOCKETS);

  private final boolean usesLauncher;
  private final Transport transport;

  SetUp(boolean usesLauncher, Transport transport) {
    this.usesLauncher = usesLauncher;
    this.transport = transport;
  }

  boolean usesLauncher() {
    return usesLauncher;
  }

  Transport transport() {
    return transport;
  }

  /** Returns whether the hosts share an event bus. */
  boolean isClustered() {
    return this != SOCKETS;
  }
}
