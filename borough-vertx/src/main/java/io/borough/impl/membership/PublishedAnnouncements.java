package io.borough.impl.membership;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import java.util.function.Consumer;

/** Reads the announcements that nodes publish as bytes. Thread: the messenger's event loop. */
final class PublishedAnnouncements {
  private final FrameMessenger messenger;
  private final Consumer<NodeAnnouncement> receiver;

  PublishedAnnouncements(FrameMessenger messenger, Consumer<NodeAnnouncement> receiver) {
    this.messenger = messenger;
    this.receiver = receiver;
  }

  /** Passes an announcement on, unless it is unreadable, of another version, or sent in another node's name. */
  void read(byte[] bytes, PeerIdentity sender) {
    NodeAnnouncement announcement;
    int version;
    try { // any process that reaches this node may publish any bytes
      WireReader wire = new WireReader(bytes);
      version = NodeAnnouncement.readVersion(wire);
      announcement = NodeAnnouncement.readFrom(wire);
      if (sender != null && !sender.mayAnnounce(announcement.busId(), announcement.data())) {
        throw new WireFormatException("node " + sender.busId() + " sent it in the name of another node");
      }
    } catch (RuntimeException e) {
      messenger.refusals().unreadable("hello", e);
      return;
    }
    if (version == NodeAnnouncement.VERSION) {
      receiver.accept(announcement);
    } else {
      messenger.refusals().otherVersion("hello",
          announcement.node().nodeId() + " at " + announcement.node().address(), version, NodeAnnouncement.VERSION);
    }
  }
}
