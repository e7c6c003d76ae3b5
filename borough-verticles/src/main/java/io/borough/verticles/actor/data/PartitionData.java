package io.borough.verticles.actor.data;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Payload;
import io.borough.impl.client.HandlerHost;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.Future;
import java.util.List;

/**
 * Gives each turn and read of one partition its data, with the shard's time and revision.
 *
 * <p>Thread: the runner's context.
 */
public final class PartitionData {
  private final HandlerHost host;
  private final SendRules rules;
  private final String name;
  private final VersionStamp stamp;
  private final TurnCalls.Outlet outlet;
  private Future<?> pipelineWrites = Future.succeededFuture(); // the last write of the current pipeline of turns
  private LocalPartition partition; // null until a call needs it, which may refuse the name
  private long begunMs; // the shard's time, as the last pipeline found it
  private long begunNanos;
  private long clockLagMs;
  private long revision; // of the shard; every write to the partition up to it is applied

  public PartitionData(HandlerHost host, String name, TurnCalls.Outlet outlet, SendRules rules, int version) {
    this.stamp = version == 0 ? VersionStamp.NONE : new VersionStamp(version);
    this.host = host;
    this.rules = rules;
    this.name = name;
    this.outlet = outlet;
  }

  /** Takes the time and the revision at which a pipeline of turns has begun. */
  public void begun(TurnBegun start) {
    assert start.revision() >= revision
        || broken("a pipeline begins at revision " + start.revision() + " after its partition has seen " + revision);
    begunMs = start.nowMs();
    begunNanos = host.clock().nanos();
    clockLagMs = start.nowMs() - start.logMs();
    revision = start.revision();
    pipelineWrites = Future.succeededFuture();
  }

  /**
   * Takes a time that the shard has reached. The pipeline's own is behind by its rounding and its way to this thread.
   */
  public void reached(long shardMs) {
    begunMs += Math.max(0, shardMs - nowMs());
  }

  private long nowMs() {
    return begunMs + (host.clock().nanos() - begunNanos) / 1_000_000;
  }

  /** Takes a turn's write, which the next turns of the pipeline see before it is applied. */
  public void proposed(Future<?> write) {
    pipelineWrites = write;
  }

  /** Takes the revision of a turn's write. */
  public void applied(long written) {
    revision = Math.max(revision, written);
  }

  /** Frees what an idle actor does not need. No pipeline of turns is open. */
  public void rest() {
    assert pipelineWrites.isComplete() || broken("a partition rests while its write is pending");
    pipelineWrites = Future.succeededFuture();
    partition = null;
  }

  /** Takes whether the partition has its version, before an actor is activated. */
  public void setVersionStored(boolean stored) {
    if (stamp != VersionStamp.NONE) {
      stamp.setStored(stored);
    }
  }

  public ReadableData ofActivation(LeaderHint leader, TurnRequest request, Overlay pending) {
    return dated(
        new ReadableData(partition(), leader, null, TurnOrigin.READ, null, request.message(), List.of(pending)));
  }

  /** Returns the applied data. */
  public ReadableData ofRead(LeaderHint leader, TurnRequest request, Payload payload) {
    ReadableData data = dated(new ReadableData(partition(), leader, payload, TurnOrigin.READ, request.inbound(),
        request.message(), List.of(Overlay.NONE)));
    data.connect(outlet, Future.succeededFuture());
    return data;
  }

  /** Returns the data with the pending writes of former turns. */
  public TurnData ofTurn(LeaderHint leader, TurnRequest request, Payload payload, Overlay pending) {
    return dated(
        new TurnData(partition(), leader, payload, TurnOrigin.REQUEST, request.inbound(), request.message(), pending));
  }

  /** Returns the data of a turn without a caller, which is to be {@link #dated} when its actor is called. */
  public TurnData ofTrigger(LeaderHint leader, Payload payload, TurnOrigin origin, Overlay pending) {
    return new TurnData(partition(), leader, payload, origin, null, null, pending);
  }

  /** Returns the cluster's id, from which causes follow; null without a ring. */
  public String clusterWithCauses() {
    return partition().calls().clusterWithCauses();
  }

  public <D extends ReadableData> D dated(D data) {
    data.begin(nowMs(), clockLagMs, revision);
    data.connect(outlet, pipelineWrites);
    return data;
  }

  private LocalPartition partition() {
    if (partition == null) {
      partition = new LocalPartition(host.cluster().callsOf(name), host.cluster(), host.callers(), host.turnWrites(),
          rules, stamp);
    }
    return partition;
  }
}
