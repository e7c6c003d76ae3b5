package io.borough.impl.transport.frame;

import io.borough.impl.topology.BusId;
import io.borough.impl.wire.WireReader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;

/**
 * Carries frames from one node to another, and knows which processes can be reached now.
 *
 * <p>A frame arrives complete, at most once, and after the frames that were written to the same output before it. It
 * may be lost. Thread: the messenger's, where nothing else is said.
 */
public interface Carrier {
  /** Returns the id of this process, which is new at every start and begins its node's bus id. Thread: any. */
  String instance();

  /** Returns the ids of the processes that can be reached, this one's among them. Thread: any; never blocks. */
  Set<String> instances();

  /**
   * Makes this node reachable.
   *
   * @param context the messenger's, on which {@code receiver} is called
   * @param own this node's bus id, which begins with {@link #instance}
   */
  Future<Void> open(Context context, BusId own, Receiver receiver);

  /** Returns the outputs to a node: one for each {@link Lane}, or one for all of them. */
  List<Output> outputs(BusId peer);

  /**
   * Closes the connections with a node that does not read. The node may connect again.
   *
   * @return false when this carrier has no connections of its own, so that nothing was done
   */
  boolean disconnect(BusId peer);

  /** Returns whether {@link #disconnect} can close nothing, so that frames wait for as long as a peer does not read. */
  default boolean sharesConnections() {
    return false;
  }

  /** Returns what the application does that cuts this node off from the others, as a clause; or null. Thread: any. */
  default String trouble() {
    return null;
  }

  /** Returns the announcements, which are exchanged also with nodes of other clusters of the same name. */
  Announcements announcements();

  /** Completes when no node can reach this one any more. */
  Future<Void> close();

  /** Takes frames in the order in which they are written. */
  @FunctionalInterface
  interface Output {
    /**
     * Sends a frame. Completes when the operating system has it. Fails with a {@link java.net.ConnectException} when
     * the frame was surely not read, and with another exception when it may have been.
     */
    Future<Void> write(Frame frame);
  }

  /** Receives what arrives. */
  interface Receiver {
    /**
     * Receives a frame.
     *
     * @param lane the index of the output that it was written to
     * @param sender who sent it, if the carrier knows; null when only the frame says so
     */
    void receive(WireReader frame, int lane, PeerIdentity sender);

    /** Called at once when {@link #instances} has changed, by a carrier that notices it. */
    void instancesChanged();

    /** Called when frames to a node that is still reachable may have been lost, and new ones reach it again. */
    void interrupted(BusId peer);

    /** Called when a node has come whose bus id a client had used: what that client sent was not the node's. */
    void replaced(BusId peer);

    /** Called when a connection was refused because of who or what is at its other end. */
    void refused(String address, String why);

    /** Called instead of {@link #refused} when a connected peer has sent what it must not. */
    default void forbidden(String sender, String why) {
      refused(sender, why);
    }
  }
}
