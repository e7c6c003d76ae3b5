package io.borough.impl.transport.peer;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameSequence;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.frame.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * The state of the connection to one peer: its lanes, its cluster, and the time of the last frame.
 *
 * <p>Thread: the messenger's, alone.
 */
final class PeerConnection {
  private static final long PROBE_NANOS = 1_000_000_000;

  private final BusId busId;
  private final BusId ownBusId;
  private final ClusterIdentity clusterIdentity;
  private final List<PeerLane> lanes = new ArrayList<>(); // one for each Lane, or one for all of them
  private final ByteBudget.Account account;
  private final long bornNanos;
  private UUID cluster = ClusterIdentity.NONE; // in the last frame received
  private long receivedNanos;
  private long interestNanos;
  private long pingedNanos;
  private long answerBytes;
  private int calls;
  private boolean seenInCluster;
  private boolean hasReceived;

  PeerConnection(BusId busId, BusId ownBusId, ClusterIdentity clusterIdentity, List<Carrier.Output> outputs,
      LongSupplier linkIds, ByteBudget.Account account, long nowNanos) {
    this.busId = busId;
    this.ownBusId = ownBusId;
    this.clusterIdentity = clusterIdentity;
    this.account = account;
    for (Carrier.Output output : outputs) {
      lanes.add(new PeerLane(this, lanes.size(), output, linkIds, nowNanos));
    }
    bornNanos = nowNanos;
    receivedNanos = nowNanos;
    interestNanos = nowNanos;
    pingedNanos = nowNanos - PROBE_NANOS;
  }

  /** Records the cluster in the last frame. */
  void belongsTo(UUID itsCluster) {
    cluster = itsCluster;
  }

  /** Returns whether the peer's last frame named this node's cluster. */
  boolean isOurs() {
    return !cluster.equals(ClusterIdentity.NONE) && cluster.equals(clusterIdentity.key());
  }

  /** Returns whether the peer is known to be of another cluster. */
  boolean isForeign() {
    return clusterIdentity.isForeign(cluster);
  }

  BusId busId() {
    return busId;
  }

  /** Returns the account of what waits here for the peer: frames, large replies, and the peer's own calls. */
  ByteBudget.Account account() {
    return account;
  }

  /**
   * Returns the bytes of small replies, failures and other answers that wait for the peer on all lanes. The peer alone
   * decides how many of them there are, and none can be refused.
   */
  long answerBytes() {
    return answerBytes;
  }

  void addAnswerBytes(long change) {
    answerBytes += change;
    assert answerBytes >= 0 || broken("more answers have left a connection than were counted");
  }

  boolean hasUnwrittenFrames() {
    return lanes.stream().anyMatch(PeerLane::hasUnwrittenFrames);
  }

  /** Returns the longest time in milliseconds for which a lane has written none of its frames. */
  long stalledMs(long nowNanos) {
    return lanes.stream().mapToLong(lane -> lane.stalledMs(nowNanos)).max().orElse(0);
  }

  List<PeerLane> lanes() {
    return lanes;
  }

  /** Returns the lane that messages of a type take. */
  PeerLane lane(MessageType type) {
    return lanes.get(lanes.size() == 1 ? 0 : Lane.of(type).ordinal());
  }

  /** Returns which frames this node has received, for each lane. */
  List<FrameSequence> inbound() {
    return lanes.stream().map(PeerLane::inbound).toList();
  }

  /** Takes over which frames an earlier connection to the same peer has received. */
  void resume(List<FrameSequence> inbound) {
    for (int lane = 0; lane < lanes.size(); lane++) {
      lanes.get(lane).resume(inbound.get(lane));
    }
  }

  /** Returns a new frame of a lane. */
  FrameWriter newFrame(long linkId, long seq, int expectedBytes) {
    return new FrameWriter(ownBusId, linkId, seq, expectedBytes);
  }

  /** Returns the frame that is ready to be sent, with the cluster that this node belongs to now. */
  Frame finish(FrameWriter frame) {
    return frame.toFrame(clusterIdentity.key());
  }

  void received(long nowNanos) {
    receivedNanos = nowNanos;
    hasReceived = true;
  }

  /** Returns whether a frame has come on this connection, so that the peer has a connection to this node too. */
  boolean hasReceived() {
    return hasReceived;
  }

  void callSent() {
    calls++;
  }

  void callEnded() {
    calls--;
    assert calls >= 0 || broken("more calls have ended on a connection than were sent");
  }

  /**
   * Returns the milliseconds for which the peer has sent nothing while calls or streams waited for it.
   *
   * @param watched whether streams wait for the peer
   */
  long silentMs(boolean watched, long nowNanos) {
    if (calls == 0 && !watched) {
      interestNanos = nowNanos;
      return 0;
    }
    long since = receivedNanos - interestNanos > 0 ? receivedNanos : interestNanos;
    return (nowNanos - since) / 1_000_000;
  }

  /** Returns whether a ping is due: the peer was silent for that long and was not pinged meanwhile. */
  boolean isPingDue(long silentMs, long nowNanos, long pingMs) {
    if (silentMs < pingMs || (nowNanos - pingedNanos) / 1_000_000 < pingMs) {
      return false;
    }
    pingedNanos = nowNanos;
    return true;
  }

  /**
   * Returns whether to ask an unreached peer for the frames it has received: at most once a second, because each
   * attempt may fail too.
   */
  boolean isProbeDue(long nowNanos) {
    if (nowNanos - pingedNanos < PROBE_NANOS) {
      return false;
    }
    pingedNanos = nowNanos;
    return true;
  }

  /** Counts the peer's silence, and the stall of its frames, from a time before which nothing waited for it. */
  void beginWaits(long nanos) {
    interestNanos = nanos;
    lanes.forEach(lane -> lane.beginWait(nanos));
  }

  /** Ignores a time during which this process was paused. */
  void forgive(long nanos) {
    receivedNanos += nanos;
    interestNanos += nanos;
    lanes.forEach(lane -> lane.forgive(nanos));
  }

  /**
   * Returns whether the peer's Vert.x has left, given whether it is in the cluster now. A new peer may not be listed
   * yet.
   */
  boolean hasLeft(boolean inCluster, long nowNanos, long graceMs) {
    seenInCluster |= inCluster;
    return !inCluster && (seenInCluster || (nowNanos - bornNanos) / 1_000_000 > graceMs);
  }
}
