package io.borough.verticles.shard.replica;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.statemachine.Untrimmed;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Notes in this node's {@link RoutingTable} which nodes lead the groups that are open here, and sends a leader hint to
 * nodes that took this node for a leader.
 *
 * <p>A follower reads its leader and its term at one moment, because nodes believe a wrong pair until the leader
 * repeats its claim. Thread: the event loop.
 */
public final class LeadershipTracker {
  private final NodeId nodeId;
  private final Messenger messenger;
  private final RoutingTable routes;
  /** The term in which each replica leads, as noted in the routes. Weak: a transfer may refresh a removed group. */
  private final Map<Replica, Long> ledTerms = new WeakHashMap<>();
  private final Set<Replica> reading = new HashSet<>(); // groups whose logs are reading role and term

  public LeadershipTracker(NodeId nodeId, Messenger messenger, RoutingTable routes) {
    this.nodeId = nodeId;
    this.messenger = messenger;
    this.routes = routes;
  }

  /**
   * Reads a group's role and notes what has changed.
   *
   * @return true when the leadership that was noted has ended, also when this node leads again by now
   */
  public boolean refresh(Replica replica) {
    RoleSnapshot role = replica.role();
    long ledTerm = ledTerms.getOrDefault(replica, Replica.NO_TERM);
    boolean leads = replica.role().leads() && !replica.isClosed(); // a closing replica keeps its role
    boolean lost = isOver(ledTerm, role, leads);
    if (role.ready()) {
      if (ledTerm < role.term()) {
        ledTerms.put(replica, role.term());
        Untrimmed split = replica.store().untrimmed();
        boolean followsSplit = split != null && split.term() == role.term() - 1;
        routes.ownTerms().note(replica.shard(), role.term(), followsSplit ? parentOf(split) : null);
        routes.setOwnLeadership(new LeaderHint(replica.shard(), nodeId, role.term()));
      }
      return lost;
    }
    if (lost) {
      ledTerms.remove(replica);
      routes.removeLeader(replica.shard(), nodeId, ledTerm);
    }
    if (!role.leads() && role.leader() != null && isNewer(replica, role)) {
      readExactly(replica);
    }
    return lost;
  }

  /** Returns whether this node has led the parent of a split when that narrowed its arc. */
  public boolean hasNarrowed(Untrimmed split) {
    ShardId parent = parentOf(split);
    return parent != null && routes.ownTerms().lastSince(parent, split.term()) > 0;
  }

  /** Returns null without a ring. A parent keeps the first point of its arc. */
  private ShardId parentOf(Untrimmed split) {
    return routes.ring() == null ? null : routes.ring().shardAt(split.first()).shard();
  }

  /**
   * Returns whether a leadership has ended. A replica may have lost it and lead again, in a later term, before the
   * event loop has checked: what was open in the former term has ended all the same.
   *
   * @param ledTerm the term that was noted, or {@link Replica#NO_TERM}
   * @param leads whether the replica leads, though it may not be ready
   */
  private static boolean isOver(long ledTerm, RoleSnapshot role, boolean leads) {
    return ledTerm != Replica.NO_TERM && (role.ready() ? ledTerm < role.term() : !leads);
  }

  private boolean isNewer(Replica replica, RoleSnapshot role) {
    LeaderHint known = routes.leaderOf(replica.shard());
    return known == null || known.term() < role.term();
  }

  private void readExactly(Replica replica) {
    if (!reading.add(replica)) {
      return;
    }
    replica.log().readRole(role -> {
      reading.remove(replica);
      if (role.leader() != null && !role.leader().equals(replica.self()) && isNewer(replica, role)) {
        routes.setLeader(new LeaderHint(replica.shard(), PeerDirectory.nodeIdOf(role.leader()), role.term()));
      }
    });
  }

  /**
   * Fails a message because this replica does not lead. Before that, sends the sender a hint to the leader if it is
   * known.
   */
  void refuse(Replica replica, Inbound<?> message) {
    String leader = replica.role().leader();
    if (leader == null || leader.equals(replica.self())) {
      message.fail(ErrorCode.NO_QUORUM.failure("shard " + replica.shard() + " has no leader that is known and ready"));
      return;
    }
    LeaderHint known = routes.leaderOf(replica.shard());
    NodeId leaderId = PeerDirectory.nodeIdOf(leader);
    if (known != null && known.nodeId().equals(leaderId) && !message.from().equals(messenger.busId())) {
      messenger.send(message.from(), known);
    }
    message.fail(ErrorCode.NOT_LEADER.failure("shard " + replica.shard() + " is led by " + leaderId));
  }
}
