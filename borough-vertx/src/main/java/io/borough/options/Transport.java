package io.borough.options;

/** What carries the messages between the nodes of a cluster. It must be the same on every node. */
public enum Transport {
  /**
   * On the application's Vert.x: {@link #BUS} when it is clustered, otherwise {@link #SOCKETS}, by which the nodes on
   * that same Vert.x also find each other without {@code base}.
   *
   * <p>On a Vert.x that the node makes: {@link #SOCKETS} with certificates, otherwise {@link #BUS}.
   */
  AUTO,
  /**
   * The clustered event bus of Vert.x, and the cluster manager's list of members. A node with certificates starts only
   * if that bus has TLS, by which both ends authenticate.
   */
  BUS,
  /**
   * Connections of Borough's own to the nodes that {@code base} and the ring name. No cluster manager is needed, and a
   * node that makes its own Vert.x opens no port of one. With certificates they are encrypted, and both ends
   * authenticate. On the application's clustered Vert.x, the node still serves its addresses to the whole event bus.
   */
  SOCKETS
}
