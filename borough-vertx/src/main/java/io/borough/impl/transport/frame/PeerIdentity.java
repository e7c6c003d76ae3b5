package io.borough.impl.transport.frame;

import io.borough.impl.topology.BusId;

/**
 * Who the other end of a connection is, by its certificate and its handshake.
 *
 * @param isNode whether it may be a data node; otherwise it is a client
 * @param holder whose certificate it has shown, as a URI; empty without certificates. A renewed certificate has the
 *     same holder
 */
public record PeerIdentity(BusId busId, boolean isNode, String holder) {
  /**
   * Returns whether this node may say that about itself.
   *
   * @param data whether it says that it holds data
   */
  public boolean mayAnnounce(BusId announced, boolean data) {
    return announced.equals(busId) && (isNode || !data);
  }
}
