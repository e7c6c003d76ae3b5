package io.borough.verticles.handler;

import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.SweepTimer;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The streams that handlers keep reading after their replies. They may never end, so neither a transfer of the
 * leadership nor a stop waits for them. They fail when their handler can no longer write to its partition.
 *
 * <p>Thread: the dispatcher's event loop, except {@link #add}. Bound: {@code stream.maxStreams}.
 */
final class KeptStreams {
  private static final long POLL_MS = 250;

  private final Context context;
  private final RoutingTable routes;
  private final Set<Kept> open = new LinkedHashSet<>();
  private final SweepTimer sweeps;

  private record Kept(String partition, LeaderHint leader, PayloadStreams streams) {}

  KeptStreams(Context context, RoutingTable routes) {
    this.context = context;
    this.routes = routes;
    this.sweeps = new SweepTimer((ms, task) -> context.owner().setTimer(ms, timer -> task.run()), POLL_MS,
        open::isEmpty, this::sweep);
  }

  /**
   * Watches the streams of a request and its reply until all have ended. Thread: any.
   *
   * @param leader the leadership in which the request began
   */
  void add(String partition, LeaderHint leader, PayloadStreams streams) {
    Kept kept = new Kept(partition, leader, streams);
    Future<?> ended = streams.ended();
    CallerContext.run(context, () -> {
      open.add(kept);
      ended.onComplete(done -> CallerContext.run(context, () -> open.remove(kept)));
      sweeps.watch();
    });
  }

  private void sweep() {
    for (Kept kept : List.copyOf(open)) {
      if (!mayWrite(kept) && open.remove(kept)) {
        kept.streams.abandon(ErrorCode.STREAM_RESET.failure(
            "the handler's node has lost the leadership of partition " + kept.partition + ": ask again"));
      }
    }
  }

  /** Returns whether this node has led the partition since the request began, or a split may yet bring that about. */
  private boolean mayWrite(Kept kept) {
    ShardId shard = routes.ring().shardOf(kept.partition).shard();
    LeaderHint now = routes.leaderOf(shard);
    if (now != null && !now.nodeId().equals(kept.leader.nodeId())) {
      return false;
    }
    RingSplit split = routes.ring().split();
    return kept.leader.equals(now)
        || split.isOpen() && (split.parent().equals(shard) || split.child().equals(shard))
        || now != null && routes.ownTerms().lastSince(shard, kept.leader.term()) >= now.term();
  }
}
