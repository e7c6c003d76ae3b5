package io.borough.verticles.node;

import io.borough.error.ErrorCode;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftMessages.ReplicaRequest;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether each replica of this node has caught up since the node started: whether it has once applied, within
 * a second, all that its leader had committed.
 *
 * <p>A replica that falls behind later does not count. Under overload the followers of every node do, and no gateway
 * would be ready.
 *
 * <p>Thread: the messenger's event loop. Bound: one round of questions at a time.
 */
final class CatchUpCheck {
  /** 1,000 ms: under load a follower always lacks the last entries. Less than a probe's timeout. */
  private static final long PATIENCE_MS = 1_000;
  private static final long ASK_MS = 800;
  private static final long ASK_AGAIN_MS = 100;
  private static final int MAX_NAMED = 5;

  private final NodeId self;
  private final Vertx vertx;
  private final Messenger messenger;
  private final Membership membership;
  private final RoutingTable routes;
  private final Set<ShardId> caughtUp = new HashSet<>();
  private Future<Void> round; // the last one; null before the first

  CatchUpCheck(NodeId self, Vertx vertx, Messenger messenger, Membership membership, RoutingTable routes) {
    this.self = self;
    this.vertx = vertx;
    this.messenger = messenger;
    this.membership = membership;
    this.routes = routes;
  }

  /**
   * Checks the replicas that the ring gives this node. Call it once the node is UP.
   *
   * @return fails with {@code UNAVAILABLE}, which says what is behind; always succeeds after it has succeeded once
   */
  Future<Void> check() {
    if (round == null || round.failed()) {
      round = check(routes.ring());
    }
    return round;
  }

  private Future<Void> check(Ring ring) {
    long untilNanos = messenger.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
    List<Future<String>> reasons = ring.shards().stream().filter(row -> row.replicas().contains(self))
        .map(RingShard::shard).filter(shard -> !caughtUp.contains(shard))
        .map(shard -> committedIndex(shard).compose(index -> awaitApplied(shard, index, untilNanos)).transform(done -> {
          if (done.succeeded()) {
            caughtUp.add(shard);
          }
          return Future.succeededFuture(
              done.succeeded() ? null : "shard " + shard + ": " + Failures.messageOf(done.cause()));
        })).toList();
    return Future.all(reasons).compose(all -> {
      List<String> behind = reasons.stream().map(Future::result).filter(Objects::nonNull).toList();
      return behind.isEmpty() ? Future.succeededFuture() : unavailable(
          String.join(", ", behind.subList(0, Math.min(MAX_NAMED, behind.size())))
              + (behind.size() > MAX_NAMED ? ", and " + (behind.size() - MAX_NAMED) + " more" : ""));
    });
  }

  private Future<Long> committedIndex(ShardId shard) {
    LeaderHint hint = routes.leaderOf(shard);
    NodeAnnouncement leader = hint == null ? null : membership.byNodeId(hint.nodeId());
    if (leader == null) {
      return unavailable("its leader is not known");
    }
    return stateAt(leader.busId(), shard).compose(state -> state.ready() // a new leader may not know it yet
        ? Future.succeededFuture(state.commitIndex()) : unavailable("its leader is changing"));
  }

  private Future<Void> awaitApplied(ShardId shard, long index, long untilNanos) {
    return stateAt(messenger.busId(), shard).compose(own -> {
      if (own.role() == RaftRole.CLOSED) {
        return unavailable("this node's replica has stopped");
      } else if (own.appliedIndex() >= index) {
        return Future.succeededFuture();
      } else if (messenger.ticker().nanos() - untilNanos >= 0) {
        return unavailable("entry " + own.appliedIndex() + " of " + index + " is applied");
      }
      return vertx.timer(ASK_AGAIN_MS).compose(later -> awaitApplied(shard, index, untilNanos));
    });
  }

  private Future<GroupState> stateAt(BusId node, ShardId shard) {
    return messenger.request(node, new ReplicaRequest(shard), ASK_MS);
  }

  private static <T> Future<T> unavailable(String why) {
    return Future.failedFuture(ErrorCode.UNAVAILABLE.failure(why));
  }
}
