package io.borough.verticles.shard;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.shard.monitor.Reachability;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.replica.LeadershipTransfer;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Changes a group's configuration and leader, as its leader.
 *
 * <p>One node is added or removed at a time, never both. If the leader changes during a configuration change, Ratis no
 * longer asks for majorities of both configurations. When the configurations differ by one node, a majority of one and
 * a majority of the other always share a node.
 *
 * <p>Thread: the event loop.
 */
public final class MembershipChanges {
  public static final long TRANSFER_MS = 3_000; // writes wait during a transfer

  private final Replicas replicas;
  private final LeadershipTransfer transfers;
  private final Reachability reach;

  MembershipChanges(Replicas replicas, LeadershipTransfer transfers, Reachability reach) {
    this.replicas = replicas;
    this.transfers = transfers;
    this.reach = reach;
  }

  /** Changes the configuration. Replies when the wanted one is committed; at once when it was committed already. */
  void change(Inbound<ChangeGroup> message) {
    ChangeGroup change = message.message();
    Replica replica = replicas.led(message, change.shard());
    if (replica == null) {
      return;
    }
    Quorum conf = replica.quorum();
    boolean settled = replica.state().committed();
    Set<String> next = change.next().stream().map(RingNode::peerId).collect(Collectors.toSet());
    if (settled && next.equals(new HashSet<>(conf.current()))) {
      message.reply(new Ack());
      return;
    }
    BoroughException refusal = refusal(change, conf, next, settled);
    if (refusal != null) {
      message.fail(refusal);
      return;
    }
    replica.log().changeVoters(conf, change.next())
        .onComplete(changed -> message.reply(new Ack()), failure -> message.fail(Failures.of(failure)));
  }

  private static BoroughException refusal(ChangeGroup change, Quorum conf, Set<String> next, boolean settled) {
    if (!settled) {
      return ErrorCode.UNAVAILABLE.failure(
          "another change of shard " + change.shard() + " is not committed yet: " + conf.current());
    }
    List<NodeId> current = PeerDirectory.nodeIdsOf(conf.current());
    if (!current.equals(change.expected().stream().sorted().toList())) {
      return ErrorCode.STALE_EPOCH.failure(
          "shard " + change.shard() + " is on " + current + ", not on " + change.expected() + " as expected");
    }
    Set<String> different = new HashSet<>(conf.current());
    for (String peer : next) {
      if (!different.remove(peer)) {
        different.add(peer);
      }
    }
    if (different.size() != 1 || next.isEmpty()) {
      return ErrorCode.INVALID_ARGUMENT.failure(
          "one node at a time: from " + conf.current() + " to " + next + " is not one added or one removed");
    }
    return null;
  }

  /** Transfers the leadership. Replies when the wanted node leads. */
  void transfer(Inbound<TransferLeader> message) {
    TransferLeader transfer = message.message();
    Replica replica = replicas.led(message, transfer.shard());
    if (replica == null) {
      return;
    }
    for (String peer : replica.peers()) {
      if (PeerDirectory.nodeIdOf(peer).equals(transfer.nodeId())) {
        boolean canWait = transfer.balances() && !reach.peers().lacksActorsOf(replica.self(), peer);
        (canWait ? reach.requireSameReach(replica, peer) : Future.<Void>succeededFuture())
            .compose(allowed -> transfers.to(replica, peer, TRANSFER_MS))
            .onSuccess(leads -> message.reply(new Ack()))
            .onFailure(failure -> message.fail(Failures.of(failure)));
        return;
      }
    }
    message.fail(ErrorCode.INVALID_ARGUMENT.failure(
        transfer.nodeId() + " has no replica of shard " + replica.shard() + " that votes"));
  }
}
