package io.borough.verticles.handler;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.SweepTimer;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.stream.OutboundStream;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The streams of handlers that may never end, so that neither a transfer of the leadership nor a stop waits for them.
 * When a handler can no longer write to its partition, the streams that it keeps reading and the channels of its
 * requests fail. Any other stream of a reply may rightly finish later, so it fails only once it is silent.
 *
 * <p>Thread: the dispatcher's event loop; any thread may add. Bounds: {@code stream.maxStreams}, and the open requests.
 */
final class KeptStreams {
  private static final long POLL_MS = 250;
  /** 5 s: a node that is cut off during a split never learns how the split ends. */
  private static final long SPLIT_PATIENCE_MS = 5_000;
  private static final long SILENCE_MS = 5_000; // after a move, a reply's stream fails if it is silent so long

  private final Context context;
  private final RoutingTable routes;
  private final Set<Kept> open = new LinkedHashSet<>();
  private final SweepTimer sweeps;

  private enum Leadership { HELD, LOST, SPLITTING }

  private static final class Kept {
    private final String partition;
    private final LeaderHint leader; // in which the request began
    private final boolean isChannel; // of a request
    private final Runnable lost;
    private long splittingMs;

    Kept(String partition, LeaderHint leader, boolean isChannel, Runnable lost) {
      this.partition = partition;
      this.leader = leader;
      this.isChannel = isChannel;
      this.lost = lost;
    }
  }

  KeptStreams(Context context, RoutingTable routes) {
    this.context = context;
    this.routes = routes;
    this.sweeps = new SweepTimer((ms, task) -> context.owner().setTimer(ms, timer -> task.run()), POLL_MS,
        open::isEmpty, this::sweep);
  }

  /**
   * Watches the streams of a request and its reply until all have ended.
   *
   * @param leader the leadership in which the request began
   */
  void add(String partition, LeaderHint leader, PayloadStreams streams) {
    watch(new Kept(partition, leader, false, () -> streams.abandon(lossOf(partition))), streams.ended());
  }

  /** Watches a channel of a request until it is revoked. */
  void add(String partition, LeaderHint leader, RequestChannel channel) {
    watch(new Kept(partition, leader, true, () -> channel.fail(lossOf(partition))), channel.revoked());
  }

  /** Watches the streams of a sent reply, to fail those that are silent after a move. */
  void addReply(OpenRequest request, LeaderHint leader) {
    String partition = request.partition();
    for (OutboundStream stream : request.streams().sent()) {
      Runnable failure = () -> stream.giveUp(lossOf(partition));
      watch(new Kept(partition, leader, false, () -> onSilence(stream, failure)), stream.ended());
    }
  }

  private void onSilence(OutboundStream stream, Runnable action) {
    context.owner().setTimer(SILENCE_MS, timer -> {
      if (stream.isSilent(TimeUnit.MILLISECONDS.toNanos(SILENCE_MS))) {
        action.run();
      } else if (!stream.ended().isComplete()) {
        onSilence(stream, action);
      }
    });
  }

  /** Fails the channels of requests, because the node stops. No stream tells those that are in no reply yet. */
  void stop() {
    List.copyOf(open).stream().filter(kept -> kept.isChannel).forEach(this::lose);
  }

  private void watch(Kept kept, Future<?> ended) {
    CallerContext.run(context, () -> {
      open.add(kept);
      ended.onComplete(done -> CallerContext.run(context, () -> open.remove(kept)));
      sweeps.watch();
    });
  }

  private void sweep() {
    for (Kept kept : List.copyOf(open)) {
      Leadership leadership = leadershipOf(kept);
      kept.splittingMs = leadership == Leadership.SPLITTING ? kept.splittingMs + POLL_MS : 0;
      if (leadership == Leadership.LOST || kept.isChannel && kept.splittingMs > SPLIT_PATIENCE_MS) {
        lose(kept);
      }
    }
  }

  private void lose(Kept kept) {
    if (open.remove(kept)) {
      kept.lost.run();
    }
  }

  private static BoroughException lossOf(String partition) {
    return ErrorCode.STREAM_RESET.failure(
        "the handler's node has lost the leadership of partition " + partition + ": ask again");
  }

  /** Returns whether this node has led the partition since the request began, or a split may yet bring that about. */
  private Leadership leadershipOf(Kept kept) {
    ShardId shard = routes.ring().shardOf(kept.partition).shard();
    LeaderHint now = routes.leaderOf(shard);
    if (now != null && !now.nodeId().equals(kept.leader.nodeId())) {
      return Leadership.LOST;
    }
    if (kept.leader.equals(now)
        || now != null && routes.ownTerms().lastSince(shard, kept.leader.term()) >= now.term()) {
      return Leadership.HELD;
    }
    RingSplit split = routes.ring().split();
    return split.isOpen() && (split.parent().equals(shard) || split.child().equals(shard))
        ? Leadership.SPLITTING : Leadership.LOST;
  }
}
