package io.borough.impl.membership;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Announcements;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Asks data nodes that were dropped for their announcements, once a second and for as long as their processes are
 * listed. Two nodes that have dropped each other during a network partition have no other reason to send when it has
 * healed.
 *
 * <p>Thread: the messenger's event loop. Bound: one timer for each node that was known.
 */
final class LostNodes {
  private static final long ASK_MS = 1_000;

  private final Vertx vertx;
  private final Announcements announcements;
  private final Predicate<NodeAnnouncement> isMissed;
  private final Consumer<BusId> ask;
  private final Set<BusId> asked = new HashSet<>();

  /**
   * Knows no lost node yet.
   *
   * @param isMissed tells whether a node's process is listed, and neither that node nor a successor is known
   * @param ask asks a node for its announcement
   */
  LostNodes(Vertx vertx, Announcements announcements, Predicate<NodeAnnouncement> isMissed, Consumer<BusId> ask) {
    this.vertx = vertx;
    this.announcements = announcements;
    this.isMissed = isMissed;
    this.ask = ask;
  }

  /** Begins to ask a node; does nothing for null and for a client, which asks the nodes itself. */
  void add(NodeAnnouncement node) {
    if (node != null && node.data() && asked.add(node.busId())) {
      askLater(node);
    }
  }

  private void askLater(NodeAnnouncement node) {
    vertx.setTimer(ASK_MS, timer -> {
      Future<Boolean> isThere = isMissed.test(node) ? announcements.isThere(node.busId()).otherwise(true)
          : Future.succeededFuture(false);
      isThere.onSuccess(there -> {
        if (there) {
          ask.accept(node.busId());
          askLater(node);
        } else {
          asked.remove(node.busId());
        }
      });
    });
  }
}
