package io.borough.verticles.ring;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RingMessages.BootstrapRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.RingNode;
import io.borough.verticles.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Finds out whether another node runs with this node's id, from a copy of its data folder. A node that starts is then
 * refused, and the one that runs goes on. Two that start at the same moment may both be refused.
 *
 * <p>Thread: the ring verticle's event loop.
 */
final class DuplicateNodeCheck {
  private static final Logger LOG = EscapingLogger.of(DuplicateNodeCheck.class);
  private static final long ASK_MS = 2_000;

  private final LocalNode node;
  private final Runnable changed;
  private BusId asked; // each of the three is null at first
  private BusId silent;
  private BusId reported;
  private BoroughException failure;

  /**
   * Creates the check.
   *
   * @param changed runs when {@link #mayStart} or {@link #failure} returns something else
   */
  DuplicateNodeCheck(LocalNode node, Runnable changed) {
    this.node = node;
    this.changed = changed;
  }

  /**
   * Returns whether this node may start: no twin has announced itself, or the one that did does not answer, because it
   * was this node's previous process.
   */
  boolean mayStart() {
    NodeAnnouncement twin = node.liveNodes().twin();
    if (twin == null || twin.busId().equals(silent)) {
      return true;
    }
    if (failure == null && !twin.busId().equals(asked)) {
      asked = twin.busId();
      node.messenger().<Ack>request(twin.busId(), new BootstrapRequest(), ASK_MS).onComplete(done ->
          answered(twin, done.succeeded() || Failures.of(done.cause()).code() == ErrorCode.UNAVAILABLE));
    }
    return false;
  }

  private void answered(NodeAnnouncement twin, boolean lives) {
    asked = null;
    if (lives) {
      failure = ErrorCode.NODE_ID_IN_USE.failure("dataDir: node " + node.nodeId() + " runs already, at "
          + twin.node().address() + ": one of the two data folders is a copy of the other");
    } else {
      silent = twin.busId();
    }
    changed.run();
  }

  /** Returns why this node may not start, or null. */
  BoroughException failure() {
    return failure;
  }

  /** Returns whether the answering twin has not restarted since this node's folder was copied. */
  boolean isOriginal() {
    RingNode row = node.row();
    return row != null && row.life().number() > 0 && row.life().equals(node.liveNodes().twin().node().life());
  }

  /** Logs, once for each, a twin that has started while this node runs. */
  void report() {
    NodeAnnouncement twin = node.liveNodes().twin();
    if (twin != null && !twin.busId().equals(silent) && !twin.busId().equals(reported)) {
      reported = twin.busId();
      LOG.error("Node {}: another node of this id has started at {} from a copy of this node's data folder; it is"
          + " refused when it learns of this node", node.nodeId(), twin.node().address());
    }
  }
}
