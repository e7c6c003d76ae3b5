package io.borough.verticles.placement;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Ticker;
import io.borough.impl.async.Ticks;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.PlacementMessages.PrepareReplica;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.RaftMessages.CloseGroup;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.GroupsReply;
import io.borough.impl.message.RaftMessages.GroupsRequest;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.message.RingMessages.GetNewerRing;
import io.borough.impl.message.RingMessages.MoveCompleted;
import io.borough.impl.message.RingMessages.ReadRing;
import io.borough.impl.message.RingMessages.ReplicaDeleted;
import io.borough.impl.message.RingMessages.ReplicaLost;
import io.borough.impl.message.RingMessages.RingReply;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.Tombstone;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.PlacementOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Reconciles this node's Raft groups with the ring. It opens the groups of replicas that the node is to hold and
 * deletes replicas that were removed. For the shards that the node leads, it adds and removes the replicas that the
 * ring's moves name, and transfers the leadership to the preferred leader.
 *
 * <p>Reconciles at every tick, at every new ring, and when this node becomes a leader: begins, for each shard, the one
 * step that {@link ReconcileAction} decides. A failed step is decided again. Thread: one event loop, which alone
 * touches the fields. It never blocks.
 */
public final class PlacementVerticle extends VerticleBase {
  private static final Logger LOG = EscapingLogger.of(PlacementVerticle.class);
  private static final long ASK_TIMEOUT_MS = 3_000;
  private static final long OPEN_TIMEOUT_MS = 30_000;
  private static final long ADD_TIMEOUT_MS = 600_000; // the shard's data is copied in this time
  private static final long REMOVE_TIMEOUT_MS = 30_000;
  private static final long HAND_OVER_TIMEOUT_MS = 15_000;
  private static final int MAX_STEPS_AT_ONCE = 16;

  private final NodeId nodeId;
  private final PlacementOptions options;
  private final Messenger messenger;
  private final RoutingTable routes;
  private final LiveReplicas replicas;
  private final Ticker ticker;
  private final TransferBackoff transferBackoff;
  private final Set<ShardId> busy = new HashSet<>(); // shards with a step under way
  private final OpenFailures openFailures;
  private final MoveFailures moveFailures;
  private boolean reconciling;
  private boolean reconcileAgain;
  private long timer = -1; // no timer: the ids of Vert.x begin at 0
  private boolean stopped;

  /**
   * A placement verticle.
   *
   * @param nodeId this node's id
   * @param liveNodes returns what the live node with a node id announces, or null; called on the event loop
   * @param openFailures decides which replicas are lost, and counts them; belongs to this verticle
   */
  public PlacementVerticle(NodeId nodeId, PlacementOptions options, Messenger messenger, RoutingTable routes,
      Function<NodeId, NodeAnnouncement> liveNodes, OpenFailures openFailures) {
    this.nodeId = nodeId;
    this.options = options;
    this.openFailures = openFailures;
    this.ticker = messenger.ticker();
    this.transferBackoff = new TransferBackoff(ticker.nanos());
    this.moveFailures = new MoveFailures(options.getReplaceAfterMs(), ticker);
    this.messenger = messenger;
    this.routes = routes;
    this.replicas = new LiveReplicas(nodeId, messenger, routes, liveNodes);
  }

  @Override
  public Future<?> start() {
    Context loop = context;
    MessageDispatcher dispatcher =
        new MessageDispatcher(Service.PLACEMENT).on(PrepareReplica.class, this::prepareReplica);
    return messenger.handle(dispatcher).onSuccess(served -> {
      routes.onRing(ring -> loop.runOnContext(news -> reconcile()));
      routes.onLeader(leader -> {
        if (leader.nodeId().equals(nodeId)) {
          loop.runOnContext(news -> reconcile());
        }
      });
      timer = Ticks.every(vertx, ticker, options.getTickMs(), tick -> reconcile());
      reconcile();
    });
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    vertx.cancelTimer(timer);
    return Future.succeededFuture();
  }

  /**
   * Opens an empty group if the ring has a move that adds this node to the shard. A leader that was deposed may ask for
   * a move that has ended, so this node checks its own copy of the ring, and first brings that up to date.
   */
  private void prepareReplica(Inbound<PrepareReplica> inbound) {
    prepareReplica(inbound, false);
  }

  private void prepareReplica(Inbound<PrepareReplica> inbound, boolean ringIsFresh) {
    PrepareReplica request = inbound.message();
    Ring ring = routes.ring();
    RingShard row = ring == null ? null : ring.shard(request.shard());
    if (ring != null && (row == null || row.epoch() < request.epoch()) && !ringIsFresh) {
      pullRing(inbound.from(), ring.epoch()).onComplete(pulled -> prepareReplica(inbound, true));
    } else if (row == null || row.epoch() != request.epoch() || !row.groupId().equals(request.groupId())
        || !row.concerns(nodeId)) {
      inbound.fail(ErrorCode.STALE_EPOCH.failure("node " + nodeId + " has "
          + (row == null ? "no row of shard " + request.shard() : "epoch " + row.epoch() + " of shard " + row.shard())
          + "; a replica is wanted for epoch " + request.epoch()));
    } else {
      open(row, List.of())
          .onSuccess(inbound::reply)
          .onFailure(failure -> inbound.fail(Failures.of(failure)));
    }
  }

  /** Takes another node's ring, if it is newer than this node's and of the same cluster. */
  private Future<RingReply> pullRing(BusId busId, long epoch) {
    return messenger.<RingReply>request(busId, new GetNewerRing(epoch), ASK_TIMEOUT_MS).onSuccess(reply -> {
      if (reply.ring() != null) {
        routes.setRing(reply.ring());
      }
    });
  }

  private Future<Ack> open(RingShard row, List<RingNode> initialPeers) {
    OpenGroup open = new OpenGroup(row.shard(), row.groupId(), initialPeers);
    return messenger.request(messenger.busId(), open, OPEN_TIMEOUT_MS);
  }

  private void reconcile() {
    if (stopped || routes.ring() == null) {
      return;
    }
    if (reconciling) {
      reconcileAgain = true;
      return;
    }
    reconciling = true;
    reconcileAgain = false;
    Set<ShardId> changing = Set.copyOf(busy); // the list may show their groups as they were before their steps
    messenger.<GroupsReply>request(messenger.busId(), new GroupsRequest(), ASK_TIMEOUT_MS).onComplete(reply -> {
      reconciling = false;
      if (reply.failed()) {
        log("listing this node's groups", Failures.of(reply.cause()));
        return;
      }
      beginSteps(routes.ring(), reply.result().groups(), changing);
      if (reconcileAgain) {
        reconcile();
      }
    });
  }

  private void beginSteps(Ring ring, List<GroupState> groups, Set<ShardId> changing) {
    Map<UUID, GroupState> states = new HashMap<>();
    groups.forEach(state -> states.put(state.groupId(), state));
    Set<NodeId> live = replicas.live(ring);
    List<RingShard> rows = ring.shards();
    int firstRow = ticker.environment().random().nextInt(rows.size()); // so failing steps starve no others
    for (int i = 0; i < rows.size() && busy.size() < MAX_STEPS_AT_ONCE; i++) {
      RingShard row = rows.get((firstRow + i) % rows.size());
      if (!busy.contains(row.shard()) && !changing.contains(row.shard())) {
        begin(row, ReconcileAction.of(ring, row, states.get(row.groupId()), nodeId, live));
      }
    }
  }

  private void begin(RingShard row, ReconcileAction step) {
    switch (step) {
      case ReconcileAction.Open open -> begin(row, "opening", open(row, open.initialPeers())
          .onSuccess(opened -> openFailures.opened(row.shard()))
          .onFailure(cause -> openFailed(row, Failures.of(cause))));
      case ReconcileAction _ when moveFailures.isGivenUp(row) && needsNewNode(row, step) -> giveUp(row, step);
      case ReconcileAction.Add add -> begin(row, "adding " + add.target().nodeId(), add(row, add)
          .onSuccess(added -> moveFailures.succeeded(row))
          .onFailure(cause -> moveFailures.failed(row, Failures.of(cause))));
      case ReconcileAction.Remove remove -> begin(row, "removing " + remove.nodeId(), remove(row, remove));
      case ReconcileAction.Delete delete -> begin(row, "deleting the removed replica", delete(delete.tombstone())
          .recover(cause -> openIfVoter(row).transform(opened -> Future.failedFuture(cause))));
      case ReconcileAction.Discard discard -> begin(row, "discarding an empty replica", messenger.<Ack>request(
          messenger.busId(), new CloseGroup(discard.groupId()), OPEN_TIMEOUT_MS));
      case ReconcileAction.Report report ->
          begin(row, "reporting " + report.replicas(), report(row, report.replicas(), false));
      case ReconcileAction.HandOver handOver -> beginHandOver(row, handOver);
      case ReconcileAction.None _ -> { }
    }
  }

  private void beginHandOver(RingShard row, ReconcileAction.HandOver handOver) {
    RingNode target = handOver.targets().get(ticker.environment().random().nextInt(handOver.targets().size()));
    boolean harms = row.move() == null && replicas.hasOlderActors(target.nodeId()); // only a move cannot wait
    if (!harms && transferBackoff.begin(target.nodeId(), ticker.nanos())) {
      begin(row, "transferring the leadership to " + target.nodeId(), handOver(row, target, handOver.commitIndex()));
    }
  }

  private static boolean needsNewNode(RingShard row, ReconcileAction step) {
    return switch (step) {
      case ReconcileAction.Add _ -> true;
      case ReconcileAction.HandOver _ -> row.move() != null;
      case ReconcileAction.Remove remove -> remove.expected().contains(row.move().add());
      case ReconcileAction.None _, ReconcileAction.Open _, ReconcileAction.Report _, ReconcileAction.Delete _,
          ReconcileAction.Discard _ -> false;
    };
  }

  /**
   * Ends a move whose new node has been failing for too long. If the group has the new node already, it is removed
   * again, so that no intact replica is removed for it. Then the ring is told that the node cannot take a replica.
   */
  private void giveUp(RingShard row, ReconcileAction step) {
    if (step instanceof ReconcileAction.Add add) {
      LOG.warn("Shard {}: node {} cannot take a replica, and the move is abandoned", row.shard(), row.move().add());
      begin(row, "giving the move up", report(row, add.expected(), true));
    } else {
      begin(row, "removing " + row.move().add() + " again", messenger.request(messenger.busId(), new ChangeGroup(
          row.shard(), row.replicasDuringMove(), row.replicas().stream().map(routes.ring()::node).toList()),
          REMOVE_TIMEOUT_MS));
    }
  }

  /** Reports a replica that will not open any more: the ring must remove it, so that it can be rebuilt. */
  private void openFailed(RingShard row, BoroughException failure) {
    if (openFailures.isLost(row.shard(), failure) && row.replicas().contains(nodeId)) {
      LOG.error("Shard {}: this node's replica is lost: {}", row.shard(), failure.toString());
      messenger.request(messenger.busId(), new ReplicaLost(row.shard(), row.groupId(), nodeId), ASK_TIMEOUT_MS)
          .onFailure(cause -> log("shard " + row.shard() + ", reporting its replica as lost", Failures.of(cause)));
    }
  }

  private void begin(RingShard row, String what, Future<?> step) {
    assert !busy.contains(row.shard()) && busy.size() < MAX_STEPS_AT_ONCE
        || broken("shard " + row.shard() + " begins a step beside those of " + busy);
    busy.add(row.shard());
    LOG.trace("Shard {} at epoch {}: {}", row.shard(), row.epoch(), what);
    step.onComplete(done -> {
      busy.remove(row.shard());
      if (done.failed()) {
        log("shard " + row.shard() + ", " + what, Failures.of(done.cause()));
      }
    });
  }

  private Future<Ack> add(RingShard row, ReconcileAction.Add add) {
    BusId target = replicas.busIdOf(add.target().nodeId(), routes.ring());
    if (target == null) {
      return Future.failedFuture(ErrorCode.NODE_UNREACHABLE.failure("node " + add.target().nodeId() + " is not live"));
    }
    PrepareReplica prepare = new PrepareReplica(row.shard(), row.groupId(), row.epoch());
    return messenger.<Ack>request(target, prepare, OPEN_TIMEOUT_MS)
        .compose(prepared -> messenger.<Ack>request(messenger.busId(),
            new ChangeGroup(row.shard(), add.expected(), add.next()), ADD_TIMEOUT_MS))
        .onSuccess(added -> context.runOnContext(next -> reconcile())); // the report then need not wait for the tick
  }

  /** Removes a node, once the one that takes its place follows: a replica that gets no entries is no copy. */
  private Future<Ack> remove(RingShard row, ReconcileAction.Remove remove) {
    NodeId added = row.move().add();
    boolean isSettled = added == null || added.equals(nodeId) || !remove.expected().contains(added);
    Future<Boolean> follows = isSettled ? Future.succeededFuture(true)
        : replicas.describe(messenger.busId(), row).compose(own -> replicas.follows(row, added, own.commitIndex()));
    return follows.compose(isCopy -> {
      if (isCopy) {
        return messenger.<Ack>request(messenger.busId(),
            new ChangeGroup(row.shard(), remove.expected(), remove.next()), REMOVE_TIMEOUT_MS);
      }
      return Future.failedFuture(moveFailures.doesNotFollow(row));
    }).onSuccess(removed -> context.runOnContext(next -> reconcile()));
  }

  /**
   * Reports the group's configuration to the ring. This node may have been deposed without noticing, so a read first
   * confirms that it leads, and then its configuration is read again: it must still be the one to report.
   */
  private Future<?> report(RingShard row, List<NodeId> members, boolean targetFailed) {
    return replicas.describeLeader(messenger.busId(), row)
        .compose(now -> now.committed() && Set.copyOf(now.peers()).equals(Set.copyOf(members))
            ? messenger.<Ack>request(messenger.busId(),
                new MoveCompleted(row.shard(), row.epoch(), members, targetFailed), ASK_TIMEOUT_MS)
            : Future.succeededFuture());
  }

  private Future<?> handOver(RingShard row, RingNode target, long commitIndex) {
    NodeId nodeId = target.nodeId();
    Future<Boolean> isReady = row.move() != null ? replicas.follows(row, nodeId, commitIndex)
        : replicas.keepsUp(vertx, row, nodeId, commitIndex); // this transfer only spreads the leaders, and can wait
    TransferLeader transfer = new TransferLeader(row.shard(), nodeId, row.move() == null);
    Future<Ack> transferred = isReady
        .compose(isClose -> isClose ? messenger.<Ack>request(messenger.busId(), transfer, HAND_OVER_TIMEOUT_MS)
            : Future.succeededFuture())
        .recover(cause -> Failures.of(cause).code() == ErrorCode.NODE_UNREACHABLE // it has paused no caller
            ? Future.succeededFuture() : Future.failedFuture(cause));
    return transferred.onFailure(cause -> transferBackoff.failed(ticker.nanos())).onSuccess(done -> {
      if (done != null) {
        transferBackoff.succeeded(ticker.nanos(), commitIndex);
        context.runOnContext(next -> reconcile());
        return;
      }
      LOG.trace("Shard {}: node {} is too far behind to lead, or some callers do not reach it", row.shard(), nodeId);
      transferBackoff.putOff(ticker.nanos());
      if (row.move() != null && nodeId.equals(row.move().add())) {
        moveFailures.doesNotFollow(row);
      }
    });
  }

  /**
   * Deletes a removed replica and its tombstone. The tombstone must be in the ring that the system shard holds now:
   * this node's copy may be older than a new replica of the same shard here, whose writes must not be lost.
   */
  private Future<?> delete(Tombstone tombstone) {
    return messenger.<RingReply>request(messenger.busId(), new ReadRing(), ASK_TIMEOUT_MS).compose(read -> {
      RingShard row = read.ring().shard(tombstone.shard());
      if (!read.ring().tombstones().contains(tombstone) || row != null && row.concerns(nodeId)) {
        routes.setRing(read.ring());
        return Future.succeededFuture();
      }
      assert read.ring().hasTombstone(tombstone.shard(), nodeId) && (row == null || !row.concerns(nodeId))
          || broken("a replica is deleted that " + read.ring() + " has not removed: " + tombstone);
      UUID group = tombstone.groupId();
      Future<CloseGroup> close = row == null || !row.groupId().equals(group)
          ? Future.succeededFuture(new CloseGroup(group))
          : replicas.confirmRemoval(row).map(leader -> new CloseGroup(group, leader.term(), leader.commitIndex()));
      return close.compose(request -> messenger.<Ack>request(messenger.busId(), request, OPEN_TIMEOUT_MS))
          .onSuccess(closed -> LOG.info("Shard {}: the removed replica of this node is deleted", tombstone.shard()))
          .compose(closed -> messenger.<Ack>request(messenger.busId(), new ReplicaDeleted(tombstone), ASK_TIMEOUT_MS));
    });
  }

  /**
   * Opens a replica that the row does not name, if its group counts it as a voter. Without its vote the group may have
   * no leader, who alone can report it to the ring or confirm its removal.
   */
  private Future<Ack> openIfVoter(RingShard row) {
    return replicas.isVoter(row).compose(isVoter -> isVoter ? open(row, List.of()) : Future.succeededFuture());
  }

  private static void log(String what, BoroughException failure) {
    if (failure instanceof UnavailableException) {
      LOG.debug("Placement, {}, tries again: {}", what, failure.toString());
    } else {
      LOG.warn("Placement, {}, tries again: {}", what, failure.toString());
    }
  }
}
