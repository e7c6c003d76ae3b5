package io.borough.verticles.shard.monitor;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.ConfirmTerms;
import io.borough.impl.message.RaftMessages.ReachReply;
import io.borough.impl.message.RaftMessages.ReachRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeState;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.Replica;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Finds out which data nodes this node reaches over the bus, and which ones another node reaches: the ping and the
 * indirect ping of SWIM. A node is reached when it replies, so a link that carries only one direction is broken.
 * Nodes are named by their peer ids.
 *
 * <p>Thread: the event loop. Bound: one record for each node whose link has been broken in the last seconds.
 */
public final class Reachability {
  /** In a larger ring the pings of all leaders to all nodes would cost too much, so only voters get them. */
  static final int MAX_NODES = 32;

  /** 10 s: a link that has cost this node a leadership must work for so long, or the leadership would follow it. */
  private static final long PROBATION_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Messenger messenger;
  private final PeerDirectory peers;
  private final Supplier<Ring> ring;
  private final long electionTimeoutMs;
  private final Map<String, Long> distrusted = new HashMap<>(); // when each such node was last missed

  /**
   * Creates the pings of a node.
   *
   * @param ring returns this node's copy of the ring, or null
   */
  public Reachability(Messenger messenger, PeerDirectory peers, Supplier<Ring> ring, long electionTimeoutMs) {
    this.messenger = messenger;
    this.peers = peers;
    this.ring = ring;
    this.electionTimeoutMs = electionTimeoutMs;
  }

  Messenger messenger() {
    return messenger;
  }

  public PeerDirectory peers() {
    return peers;
  }

  long electionTimeoutMs() {
    return electionTimeoutMs;
  }

  /** Has this node tell others that it misses some nodes, until these have replied to all its pings for a while. */
  void distrust(List<String> nodes) {
    nodes.forEach(node -> distrusted.put(node, messenger.ticker().nanos()));
  }

  /** Pings the distrusted nodes, and trusts those again that have replied for long enough. Forgets former members. */
  void pingDistrusted() {
    Ring known = ring.get();
    distrusted.values().removeIf(missedNanos -> messenger.ticker().nanos() - missedNanos > PROBATION_NANOS);
    distrusted.keySet().removeIf(node -> known != null
        && known.nodes().stream().noneMatch(each -> each.peerId().equals(node) && each.state() != NodeState.LEFT));
    for (String node : List.copyOf(distrusted.keySet())) {
      ping(node, electionTimeoutMs).onSuccess(replied -> distrust(replied ? List.of() : List.of(node)));
    }
  }

  /** Returns the other nodes whose callers a shard's leader looks after: its voters, and the nodes of a small ring. */
  Set<String> nodesOf(Replica replica) {
    Set<String> nodes = new TreeSet<>(replica.peers());
    Ring known = ring.get();
    List<RingNode> members = known == null ? List.of() : known.nodes().stream()
        .filter(node -> node.state() != NodeState.JOINING && node.state() != NodeState.LEFT).toList();
    if (members.size() <= MAX_NODES) {
      members.forEach(node -> nodes.add(node.peerId()));
    }
    nodes.remove(replica.self());
    return nodes;
  }

  /** Returns whether a node replies in time. Never fails. */
  Future<Boolean> ping(String node, long timeoutMs) {
    BusId busId = peers.busIdOf(node);
    return busId == null ? Future.succeededFuture(false)
        : messenger.request(busId, new ConfirmTerms(List.of()), timeoutMs).map(true).otherwise(false);
  }

  private Future<List<String>> reached(List<String> nodes) {
    List<Future<Boolean>> pings = nodes.stream().map(node -> ping(node, electionTimeoutMs)).toList();
    return Future.all(pings)
        .map(all -> IntStream.range(0, nodes.size()).filter(all::<Boolean>resultAt).mapToObj(nodes::get).toList());
  }

  /** Pings nodes for another node. */
  public void answer(Inbound<ReachRequest> message) {
    List<String> asked = message.message().nodes().stream().limit(MAX_NODES).toList();
    reached(asked).onSuccess(nodes ->
        message.reply(new ReachReply(nodes.stream().filter(node -> !distrusted.containsKey(node)).toList())));
  }

  /** Returns those of some nodes that a voter reaches. Fails with {@code FORMAT_TOO_NEW} if it is of an older build. */
  Future<List<String>> reachedBy(String voter, Collection<String> nodes) {
    BusId busId = peers.busIdOf(voter);
    return busId == null ? Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure(voter + " is not live"))
        : messenger.<ReachReply>request(busId, new ReachRequest(List.copyOf(nodes)), 2 * electionTimeoutMs)
            .map(ReachReply::nodes);
  }

  /**
   * Completes if a voter reaches every node that this leader reaches, so that no caller loses the shard when the voter
   * leads it. A voter of an older build cannot tell, and passes. Fails with {@code NODE_UNREACHABLE} otherwise.
   *
   * <p>A voter that replies only to Raft counts as reached: its fault lasts, and the leadership stays where it has
   * settled.
   */
  public Future<Void> requireSameReach(Replica leader, String voter) {
    List<String> nodes = nodesOf(leader).stream().filter(node -> !node.equals(voter)).limit(MAX_NODES).toList();
    return reachedBy(voter, nodes)
        .recover(cause -> Failures.of(cause).code() == ErrorCode.FORMAT_TOO_NEW ? Future.succeededFuture(nodes)
            : Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure(voter + " does not reply", cause)))
        .compose(reached -> requireUnreached(leader, voter,
            nodes.stream().filter(node -> !reached.contains(node)).toList()));
  }

  private Future<Void> requireUnreached(Replica leader, String voter, List<String> missed) {
    return reached(missed).compose(reached -> {
      List<String> lost = missed.stream()
          .filter(node -> reached.contains(node) || leader.log().hasReplied(node, electionTimeoutMs)).toList();
      return lost.isEmpty() ? Future.succeededFuture()
          : Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure(voter + " does not reach " + lost));
    });
  }
}
