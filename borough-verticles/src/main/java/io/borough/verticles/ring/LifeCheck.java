package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.vertx.core.Future;

/**
 * Finds out whether this node runs from an outdated data folder, such as a disk snapshot that was put back. Such a node
 * has forgotten votes and acknowledged writes, so it opens its replicas only after the other nodes were asked for the
 * {@link Life} that their rings have of it.
 *
 * <p>Thread: the ring verticle's event loop.
 */
final class LifeCheck {
  private static final long ASK_MS = 2_000; // a node that hangs must not keep this node's shards down

  private final LocalNode node;
  private final RingReplicator replicator;
  private final Runnable changed;
  private Future<?> asked; // null before the first question
  private BoroughException refusal; // the coordinator's, or null

  /**
   * Creates the check.
   *
   * @param changed runs when the other nodes have answered
   */
  LifeCheck(LocalNode node, RingReplicator replicator, Runnable changed) {
    this.node = node;
    this.replicator = replicator;
    this.changed = changed;
  }

  /** Returns the refusal of a node whose start count is outdated by its row in the ring. */
  static BoroughException outdated(RingNode row, RingNode announced) {
    return ErrorCode.DATA_DIR_OUTDATED.failure("dataDir: node " + row.nodeId() + " has reached start count "
        + row.life().number() + " from another data folder, or from a later state of this one, whose start count is "
        + announced.life().number() + ". What the node has acknowledged since is missing here. Start it from its newest"
        + " folder, or give it an empty dataDir, so that it joins as a new node");
  }

  /** Returns why this node must not run, or null. */
  BoroughException failure() {
    Ring ring = node.ring();
    return ring != null && ring.isOutdated(node.own()) ? outdated(ring.node(node.nodeId()), node.own()) : refusal;
  }

  /** Notes that the coordinator knows a later start. */
  void refused(BoroughException failure) {
    refusal = failure;
  }

  /** Asks the live nodes for their rings, at the first call. Returns whether all have answered or have timed out. */
  boolean haveAllAnswered() {
    if (asked == null) {
      long known = node.ring() == null ? 0 : node.ring().epoch();
      // Before a lift the known ring is asked for too, because its level shows whether the sender has lifted it.
      GetNewerRing request = new GetNewerRing(node.folder().awaitsLift() ? 1 : known);
      asked = Future.join(node.members(node.clusterId()).stream().map(member -> ask(member, request)).toList());
      if (!asked.isComplete()) {
        asked.onComplete(answered -> changed.run());
      }
    }
    return asked.isComplete();
  }

  private Future<RingReply> ask(NodeAnnouncement member, GetNewerRing request) {
    return node.messenger().<RingReply>request(member.busId(), request, ASK_MS).andThen(reply -> {
      if (reply.succeeded() && reply.result().ring() != null) {
        replicator.take(reply.result().ring());
      }
    });
  }
}
