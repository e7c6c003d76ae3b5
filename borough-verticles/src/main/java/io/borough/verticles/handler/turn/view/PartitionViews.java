package io.borough.verticles.handler.turn.view;

import io.borough.Payload;
import io.borough.Timer;
import io.borough.impl.async.NodeClock;
import io.borough.impl.client.Callers;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.Overlay;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.verticles.handler.turn.queue.TurnRequest;
import java.util.function.Supplier;

/**
 * Makes the views by which actors read and write one partition, with the shard's time and revision.
 *
 * <p>Thread: the runner's context.
 */
public final class PartitionViews {
  private final ClusterClient cluster;
  private final Callers callers;
  private final Supplier<ByteBudget.Account> turnWrites;
  private final String name;
  private final NodeClock clock;
  private ViewedPartition partition; // null before its first use, which may refuse the name
  private long clockOffsetMs; // of the shard's time from the monotonic clock, as the last chain found it
  private long revision; // of the shard; every write to the partition up to it is applied

  public PartitionViews(ClusterClient cluster, Callers callers, Supplier<ByteBudget.Account> turnWrites, String name,
      NodeClock clock) {
    this.cluster = cluster;
    this.callers = callers;
    this.turnWrites = turnWrites;
    this.name = name;
    this.clock = clock;
  }

  /** Takes the time and the revision at which a chain of turns has begun. */
  public void begun(TurnBegun start) {
    clockOffsetMs = start.nowMs() - clock.nanos() / 1_000_000;
    revision = start.revision();
  }

  /** Takes the revision of a turn's write. */
  public void applied(long written) {
    revision = Math.max(revision, written);
  }

  public ReadView ofActivation(LeaderHint leader, TurnRequest request, Overlay pending) {
    return dated(new ReadView(partition(), leader, null, null, request.message(), pending));
  }

  /** Returns a view of the applied state. */
  public ReadView ofRead(LeaderHint leader, TurnRequest request, Payload payload) {
    return dated(new ReadView(partition(), leader, payload, request.inbound(), request.message(), Overlay.NONE));
  }

  /** Returns a view with the pending writes of former turns. */
  public TurnView ofTurn(LeaderHint leader, TurnRequest request, Payload payload, Overlay pending) {
    return dated(new TurnView(partition(), leader, payload, request.inbound(), request.message(), pending));
  }

  /** Returns the view of a timer's turn, which is to be {@link #dated} when its actor is called. */
  public TurnView ofTimer(LeaderHint leader, Timer timer, Overlay pending) {
    return new TurnView(partition(), leader, timer, pending);
  }

  public <V extends ReadView> V dated(V view) {
    view.begin(clockOffsetMs + clock.nanos() / 1_000_000, revision);
    return view;
  }

  private ViewedPartition partition() {
    if (partition == null) {
      partition = new ViewedPartition(cluster.callsOf(name), cluster, callers, turnWrites);
    }
    return partition;
  }
}
