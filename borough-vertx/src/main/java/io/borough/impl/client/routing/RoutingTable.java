package io.borough.impl.client.routing;

import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.Service;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.info.NodeInfo;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The newest ring and the leader of each shard that this node knows, and the choice of the node to call. A stale leader
 * causes a retry at another node and never a wrong reply, because the receiver of a request checks its own state.
 *
 * <p>Two sources change the leaders: this node's Raft groups, and {@link LeaderHint} messages of other nodes. Only the
 * groups say that this node leads: it calls handlers for the shards that the table gives it, and their writes fail when
 * that leadership has ended.
 *
 * <p>Thread: any. Handlers are called on the thread that made the change and must switch to their own context.
 */
public final class RoutingTable {
  private final BusId ownBusId;
  private final Ticker ticker;
  private final AtomicReference<Ring> ring = new AtomicReference<>();
  private final Map<ShardId, LeaderHint> leaders = new ConcurrentHashMap<>(); // at most one for each shard
  private final OwnTerms ownTerms = new OwnTerms();
  private final List<Handler<Ring>> ringHandlers = new CopyOnWriteArrayList<>();
  private final List<Handler<LeaderHint>> leaderHandlers = new CopyOnWriteArrayList<>();
  private final List<Handler<ShardId>> lossHandlers = new CopyOnWriteArrayList<>();
  private volatile Long restedNanos; // when a resting ring was last replaced; null if none was

  /** Creates an empty table of the node with this bus id. */
  public RoutingTable(BusId ownBusId, Ticker ticker) {
    this.ownBusId = ownBusId;
    this.ticker = ticker;
  }

  /** Creates an empty table that stores the {@link LeaderHint} messages that name other nodes. */
  public static Future<RoutingTable> open(Vertx vertx, FrameMessenger messenger, Membership membership) {
    RoutingTable routes = new RoutingTable(messenger.busId(), messenger.ticker());
    Promise<Void> served = Contexts.promise(vertx.getOrCreateContext());
    messenger.context().runOnContext(
        start -> messenger.handle(routes.dispatcher(membership)).onComplete(served));
    return served.future().map(routes);
  }

  private MessageDispatcher dispatcher(Membership membership) {
    return new MessageDispatcher(Service.ROUTING).on(LeaderHint.class, hint -> {
      if (!names(hint.message(), membership.self())) {
        store(hint.message(), names(hint.message(), membership.byBusId(hint.from())));
      }
    });
  }

  /** Returns whether a hint names a node. It names no client, which may choose the id of a node. */
  private static boolean names(LeaderHint hint, NodeAnnouncement node) {
    return node != null && node.data() && node.node().nodeId().equals(hint.nodeId());
  }

  /** Returns the newest known ring, or null. */
  public Ring ring() {
    return ring.get();
  }

  /**
   * Returns the feature level of the newest known ring, as far as this version reads it. Without a ring it is {@link
   * FeatureLevel#OLDEST}, which every running cluster has.
   */
  public int featureLevel() {
    Ring known = ring.get();
    return known == null ? FeatureLevel.OLDEST : Math.min(known.featureLevel(), FeatureLevel.NEWEST);
  }

  /** Returns whether the cluster was restored, and its timers, messages and tasks wait until it is resumed. */
  public boolean isResting() {
    Ring known = ring.get();
    return known != null && known.backups().resting();
  }

  /**
   * Returns the longest time that a timer, a message or a task counts as having waited, because a rest is no fault of
   * theirs: 0 while the cluster rests, and then the time since. It has no bound if this node has seen no rest.
   */
  public long longestWaitMs() {
    if (isResting()) {
      return 0;
    }
    Long rested = restedNanos;
    return rested == null ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - rested);
  }

  /**
   * Stores a ring if it is newer than the known one.
   *
   * @return whether the ring was stored
   */
  public boolean setRing(Ring next) {
    if (isResting()) { // before the change, so that a thread that sees the end of the rest also sees its time
      restedNanos = ticker.nanos();
    }
    Ring before = ring.getAndUpdate(known -> isNewer(known, next) ? next : known);
    if (!isNewer(before, next)) {
      return false;
    }
    ringHandlers.forEach(handler -> handler.handle(next));
    return true;
  }

  private static boolean isNewer(Ring known, Ring next) {
    return known == null || known.clusterId().equals(next.clusterId()) && next.epoch() > known.epoch();
  }

  /** Returns the known leader of a shard, which has the highest known term, or null. */
  public LeaderHint leaderOf(ShardId shard) {
    return leaders.get(shard);
  }

  /** Returns the known leaderships of a node, also of shards that the known ring does not have. */
  public List<LeaderHint> ledBy(NodeId nodeId) {
    return leaders.values().stream().filter(hint -> hint.nodeId().equals(nodeId)).toList();
  }

  public OwnTerms ownTerms() {
    return ownTerms;
  }

  /** Stores a leader if its term is higher than the term of the known leader of the shard. */
  public void setLeader(LeaderHint hint) {
    store(hint, false);
  }

  /** Stores that this node leads a shard, unless a higher term is known. */
  public void setOwnLeadership(LeaderHint claim) {
    store(claim, true);
  }

  /**
   * Stores a leader. A leader's own claim also replaces another node of the same term: Ratis raises a candidate's term
   * outside the replica's lock, so a follower can report the previous leader with the next term.
   */
  private void store(LeaderHint hint, boolean fromLeader) {
    boolean[] isNew = new boolean[1];
    leaders.compute(hint.shard(), (shard, known) -> {
      isNew[0] = known == null || hint.term() > known.term()
          || fromLeader && hint.term() == known.term() && !hint.equals(known);
      return isNew[0] ? hint : known;
    });
    if (isNew[0]) {
      leaderHandlers.forEach(handler -> handler.handle(hint));
    }
  }

  /** Removes a node as the leader of a shard unless the known term is higher than {@code term}. */
  public void removeLeader(ShardId shard, NodeId nodeId, long term) {
    leaders.computeIfPresent(shard,
        (id, known) -> known.nodeId().equals(nodeId) && known.term() <= term ? null : known);
    lossHandlers.forEach(handler -> handler.handle(shard));
  }

  /** Adds a handler that is called with every newer ring. */
  public void onRing(Handler<Ring> handler) {
    ringHandlers.add(handler);
  }

  /** Adds a handler that is called with every leader that is stored. */
  public void onLeader(Handler<LeaderHint> handler) {
    leaderHandlers.add(handler);
  }

  /** Adds a handler that is called when this node has stopped leading a shard; the next leader may not be known yet. */
  public void onLeadershipLost(Handler<ShardId> handler) {
    lossHandlers.add(handler);
  }

  /**
   * Returns the node that an attempt of a call is sent to: the leader's, or, while no live leader is known, the live
   * replicas in turn. A local read goes to the live replicas in turn: first to this node's, then to the leader's, then
   * to the others.
   *
   * @param local whether any replica may reply
   * @param attempt the number of the attempt, from 1
   * @return a bus id, or null when no node with a replica is live
   */
  BusId replicaFor(RingShard shard, int attempt, boolean local, Membership membership) {
    LeaderHint hint = leaderOf(shard.shard());
    NodeAnnouncement leader = hint == null ? null : membership.byNodeId(hint.nodeId());
    if (leader != null && !local) {
      return leader.busId();
    }
    List<BusId> live = new ArrayList<>(shard.replicas().size());
    for (NodeId nodeId : shard.replicas()) {
      NodeAnnouncement replica = membership.byNodeId(nodeId);
      if (replica != null) {
        live.add(replica.busId());
      }
    }
    if (local) {
      if (leader != null) {
        moveToFront(live, leader.busId());
      }
      moveToFront(live, ownBusId);
    }
    return live.isEmpty() ? null : live.get((attempt - 1) % live.size());
  }

  private static void moveToFront(List<BusId> busIds, BusId busId) {
    if (busIds.remove(busId)) {
      busIds.add(0, busId);
    }
  }

  /** Returns a ring as operators see it, with the known leaders whose nodes are live. */
  public RingInfo info(Ring ring, Membership membership) {
    return new RingInfo(ring.clusterName(), ring.clusterId(), ring.epoch(), ring.redundancy(),
        ring.featureLevel(), ring.nodes().stream().map(node -> info(node, membership)).toList(),
        ring.shards().stream().map(shard -> info(ring, shard, membership)).toList(), ring.backups().resting());
  }

  /** A live node's announcement says which levels it reads, before its row does. */
  private static NodeInfo info(RingNode node, Membership membership) {
    NodeAnnouncement live = membership.byNodeId(node.nodeId());
    return new NodeInfo(node.nodeId().text(), node.host(), node.port(), node.busPort(), node.raftPort(),
        node.httpPort(), node.state(), node.zone(), node.weight(), (live == null ? node : live.node()).featureLevel(),
        live == null ? Map.of() : live.versionsByPattern());
  }

  private ShardInfo info(Ring ring, RingShard shard, Membership membership) {
    LeaderHint hint = leaderOf(shard.shard());
    String leader = hint == null || membership.byNodeId(hint.nodeId()) == null ? null : hint.nodeId().text();
    Arc arc = ring.arcOf(shard.shard());
    return new ShardInfo(shard.shard().number(), shard.epoch(), leader,
        shard.replicas().stream().map(NodeId::text).toList(), move(shard.move()),
        shard.shard().isSystem() ? null : new ShardInfo.Arc(arc.first(), arc.last()),
        ring.split().isOpen() && ring.split().parent().equals(shard.shard()));
  }

  private static JsonObject move(ShardMove move) {
    return move == null ? null : new JsonObject()
        .put("add", Objects.toString(move.add(), null)).put("remove", Objects.toString(move.remove(), null));
  }

  /**
   * The last terms in which this node has led each shard without a break. A split ends a term, but if this node leads
   * the very next one, then no other node has served the partitions in between. So a handler's request that began
   * before the split may write in the new term. A child continues the terms of its parent.
   *
   * <p>Thread: one notes the terms, and any may ask. Bound: one entry for each shard.
   */
  public static final class OwnTerms {
    private final Map<ShardId, Run> runs = new ConcurrentHashMap<>();

    private record Run(long first, long last) {
      boolean includes(long term) {
        return first <= term && term <= last;
      }
    }

    /**
     * Notes that this node leads a shard.
     *
     * @param parent the shard whose split has ended the term before this one, which may be the same shard; otherwise
     *     null
     */
    public void note(ShardId shard, long term, ShardId parent) {
      Run before = parent == null ? null : runs.get(parent);
      runs.put(shard, new Run(before != null && before.includes(term - 1) ? before.first() : term, term));
    }

    /** Returns the last term up to which this node has led a shard without a break since a term; 0 if it has not. */
    public long lastSince(ShardId shard, long term) {
      Run run = runs.get(shard);
      return run != null && run.includes(term) ? run.last() : 0;
    }
  }
}
