package io.borough.impl.transport.frame;

import io.borough.impl.topology.BusId;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * Publishes what a node says about itself to every node that can be reached, also of other clusters of the same name.
 *
 * <p>Thread: the messenger's.
 */
public interface Announcements {
  /** Receives a published announcement. */
  @FunctionalInterface
  interface Listener {
    /**
     * Receives the bytes, which may be anything.
     *
     * @param sender who published them, if the carrier knows; otherwise null
     */
    void published(byte[] announcement, PeerIdentity sender);
  }

  /** Begins to receive. Completes when other nodes can see that this one is there. */
  Future<Void> open(Listener listener);

  /** Sends to all. An announcement may be lost. */
  void publish(byte[] announcement);

  /**
   * Finds the nodes that can be reached and have not announced themselves.
   *
   * @param announced returns how many nodes of a process have
   * @return a description of each; empty when all have
   */
  Future<List<String>> missing(Function<String, Integer> announced);

  /** Returns whether a node with which no frames are exchanged is there: one of another cluster, or a lost one. */
  Future<Boolean> isThere(BusId peer);

  /** Ends what {@link #open} began. */
  Future<Void> close();
}
