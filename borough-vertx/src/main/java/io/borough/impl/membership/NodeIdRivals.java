package io.borough.impl.membership;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Processes that announce the node id of a live node at another Raft address. Such a process is a restart of the node,
 * or a clone that runs from a copy of the node's data folder. A clone must not get the node's Raft messages: it would
 * confirm entries that the node never has. So a successor waits until the known process has left, or has not answered
 * for {@link #ANSWER_MS}.
 *
 * <p>Thread: the messenger's. Bound: one successor for each live node.
 */
final class NodeIdRivals {
  private static final long ANSWER_MS = 2_000;

  private final Vertx vertx;
  private final Consumer<BusId> silent;
  private final Map<BusId, NodeAnnouncement> waiting = new HashMap<>(); // by the known process
  private final Map<BusId, Long> timers = new HashMap<>(); // of the known processes whose answer is due

  /**
   * Knows no successors yet.
   *
   * @param silent called with a known process that has not answered
   */
  NodeIdRivals(Vertx vertx, Consumer<BusId> silent) {
    this.vertx = vertx;
    this.silent = silent;
  }

  /** Returns whether two processes can run at the same time. They cannot at one Raft address. */
  static boolean mayBothRun(NodeAnnouncement one, NodeAnnouncement other) {
    return !one.ip().equals(other.ip()) || one.node().raftPort() != other.node().raftPort();
  }

  /** Makes a successor wait. The caller asks the known process for its announcement. */
  void add(BusId known, NodeAnnouncement successor) {
    waiting.merge(known, successor,
        (before, next) -> before.busId().equals(next.busId()) && before.serial() > next.serial() ? before : next);
    timers.computeIfAbsent(known, asked -> vertx.setTimer(ANSWER_MS, timer -> {
      timers.remove(asked);
      if (waiting.containsKey(asked)) {
        silent.accept(asked);
      }
    }));
  }

  /** Notes that a process has announced itself. Its successor waits on. */
  void heard(BusId process) {
    Long timer = timers.remove(process);
    if (timer != null) {
      vertx.cancelTimer(timer);
    }
  }

  /** Forgets processes that have ended, and returns the successors that have waited for them. */
  List<NodeAnnouncement> remove(Predicate<BusId> ended) {
    waiting.values().removeIf(successor -> ended.test(successor.busId()));
    return List.copyOf(waiting.keySet()).stream().filter(ended).map(waiting::remove).toList();
  }
}
