package io.borough.verticles.erasure;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.error.Failures;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.message.erasure.PurgeMessages.PurgeRequest;
import io.borough.impl.message.erasure.PurgeMessages.PurgeState;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What all nodes that may have files of a shard have said of their purges, in one round. Rounds are never combined,
 * because a replica that installs a snapshot has to purge again.
 *
 * @param row the shard when the round began
 */
record ReplicaSurvey(RingShard row, Map<NodeId, PurgeState> states) {
  /**
   * Asks the shard's replicas, and the nodes that have yet to delete a former replica. Never fails.
   *
   * @param leavesGap see {@link PurgeRequest}
   */
  static Future<ReplicaSurvey> of(ErasureHost host, ShardId shard, boolean leavesGap) {
    Ring ring = host.routes().ring();
    RingShard row = ring.shard(shard);
    Map<NodeId, UUID> groups = new HashMap<>();
    ring.tombstones().stream().filter(each -> each.shard().equals(shard) && ring.node(each.nodeId()) != null)
        .forEach(each -> groups.put(each.nodeId(), each.groupId()));
    row.replicas().forEach(node -> groups.put(node, row.groupId()));
    Map<NodeId, PurgeState> states = new TreeMap<>(Comparator.comparing(NodeId::text));
    return Future.join(groups.keySet().stream()
        .map(node -> ask(host, node, new PurgeRequest(groups.get(node), leavesGap))
            .map(state -> states.put(node, state))).toList())
        .map(answered -> new ReplicaSurvey(row, states));
  }

  private static Future<PurgeState> ask(ErasureHost host, NodeId node, PurgeRequest request) {
    NodeAnnouncement live = host.nodes().byNodeId(node);
    return live == null ? Future.succeededFuture(PurgeState.of(-1, PurgeReason.NODE_DOWN, ""))
        : host.messenger().<PurgeState>request(live.busId(), request, ErasureHost.CALL_MS)
            .otherwise(cause -> PurgeState.of(-1, PurgeReason.NO_ANSWER, Failures.messageOf(cause)));
  }

  /**
   * Returns where the bytes of a swept erasure may be left; nothing when all replicas have purged them.
   *
   * @param now the shard in the current ring. A move may have copied the bytes to a node that was not asked
   */
  List<String> remaining(OpenErasure erasure, RingShard now) {
    List<String> left = new ArrayList<>();
    states.forEach((node, state) -> {
      if (state.purgedIndex() < erasure.purgeIndex()) {
        left.add("node " + node + " has not purged its files"
            + (state.waitsFor().isEmpty() ? "" : ": " + state.waitsFor()));
      }
    });
    if (Job.ERASURE.waitsFor(Activity.MOVE) && (row.move() != null || !row.equals(now))) {
      left.add("a replica of shard " + row.shard() + " is being moved");
    }
    return left;
  }

  boolean hasAllAnswers() {
    return states.values().stream()
        .noneMatch(state -> state.reason() == PurgeReason.NODE_DOWN || state.reason() == PurgeReason.NO_ANSWER);
  }

  boolean waitsForBackup() {
    return states.values().stream().anyMatch(state -> state.reason() == PurgeReason.KEPT_FOR_BACKUP);
  }
}
