package io.borough.verticles.shard.task;

import io.borough.impl.async.NodeClock;
import io.borough.impl.message.task.TaskMessages.SlotExchange;
import io.borough.impl.message.task.TaskMessages.SlotReport;
import io.borough.impl.message.task.TaskMessages.SlotUse;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.verticles.logging.EscapingLogger;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Agrees with the other nodes on who may begin attempts of one name, as Lamport's bakery algorithm does. A node draws a
 * ticket above all that it has seen. When every peer has confirmed that claim, the node takes what the peers' attempts
 * and earlier claims leave of the limits. Of two nodes, the one with the later ticket has therefore counted all that
 * the other takes, and neither waits while the limits have room for both. Each node keeps a copy of the cluster's
 * bucket, and takes the tokens of its peers' attempts from it too.
 *
 * <p>A report holds a node's whole use, so lost and late messages do no harm. Nobody waits for a silent peer. Its
 * attempts and its claim count until it has restarted, or has been silent for ten seconds.
 *
 * <p>Thread: the event loop. Bound: one open request for each peer. Idle nodes send nothing.
 */
final class SlotClaims {
  private static final Logger LOG = EscapingLogger.of(SlotClaims.class);
  private static final long PROBE_MS = 1_000; // the time for a reply, and between two requests without news
  private static final int SILENT_FAILURES = 2; // a single one may be due to a pause of this node
  private static final int DEAD_FAILURES = 10;

  private final Map<BusId, Peer> peers = new LinkedHashMap<>();
  private final String name;
  private final TaskPeers cluster;
  private final TokenBucket bucket;
  private final NodeClock clock;
  private final Runnable changed;
  private long sequence;
  private long highestTicket;
  private long ticket; // 0 without a claim
  private int claimed;
  private long begun;

  /** One run of another node. */
  private static final class Peer {
    private NodeId nodeId; // null until the peer is known to be live
    private boolean live;
    private long sequence; // of its latest report
    private SlotUse use = SlotUse.NONE;
    private SlotUse confirmed = SlotUse.NONE; // what it has heard of this node
    private boolean bucketCompared;
    private boolean asked;
    private long askedNanos;
    private int failures; // in a row

    /** A peer that answers may wait for this node's claim, even if the list of members lacks that peer. */
    boolean isSilent() {
      return failures >= (live ? SILENT_FAILURES : 1);
    }
  }

  /**
   * Creates the claims of a node that knows no peer yet.
   *
   * @param changed called when a request to a peer has ended
   */
  SlotClaims(String name, TaskPeers cluster, TokenBucket bucket, NodeClock clock, Runnable changed) {
    this.name = name;
    this.cluster = cluster;
    this.bucket = bucket;
    this.clock = clock;
    this.changed = changed;
  }

  /**
   * Makes a claim unless one is open, and returns how many attempts this node may reserve. More than 0 end the claim.
   *
   * @param wanted 1 or more
   * @param running this node's attempts
   * @param reserved what this node has reserved before, and has not begun
   */
  int claim(int wanted, TaskSetting limits, int running, int reserved) {
    followMembers();
    int slots = limits.running() > 0 ? limits.running() : Integer.MAX_VALUE;
    if (ticket == 0) {
      ticket = ++highestTicket;
      double whole = limits.rate() > 0 ? Math.min(slots, bucket.capacity()) : slots;
      claimed = Math.min(wanted, (int) Math.ceil(whole / (peers.size() + 1))); // so a dead node's claim blocks a part
    }
    int allRunning = running;
    int allReserved = reserved;
    for (Map.Entry<BusId, Peer> each : peers.entrySet()) {
      Peer peer = each.getValue();
      if (!peer.isSilent() && peer.confirmed.ticket() != ticket) {
        return 0;
      }
      boolean mayTakeFirst = peer.isSilent() || comesFirst(each.getKey(), peer.use.ticket());
      allRunning += peer.use.running();
      allReserved += peer.use.reserved() + (mayTakeFirst ? peer.use.claimed() : 0);
    }
    int free = Math.min(slots - allRunning, limits.rate() > 0 ? bucket.tokens() : Integer.MAX_VALUE) - allReserved;
    int granted = Math.max(0, Math.min(free, Math.min(wanted, claimed)));
    if (granted > 0) {
      withdraw();
    }
    return granted;
  }

  private boolean comesFirst(BusId peer, long itsTicket) {
    return itsTicket != 0 && (itsTicket < ticket || itsTicket == ticket && peer.compareTo(cluster.self()) < 0);
  }

  /** Ends the open claim, if there is one. */
  void withdraw() {
    ticket = 0;
    claimed = 0;
  }

  void attemptBegun() {
    begun++;
  }

  /** Has the bucket lowered to that of each peer, which may have followed a new rate earlier. */
  void compareBuckets() {
    peers.values().forEach(peer -> peer.bucketCompared = false);
  }

  /** Forgets the peers, for a name without limits. Those that still have limits ask for this node's use. */
  void clear() {
    withdraw();
    peers.clear();
  }

  /** Sends this node's use to the peers that lack it, and asks those that are not idle whether they still live. */
  void tell(int running, int reserved) {
    followMembers();
    SlotUse own = new SlotUse(running, reserved, ticket, claimed, begun);
    long nowNanos = cluster.nanos();
    peers.forEach((busId, peer) -> {
      boolean hasNews = !own.equals(peer.confirmed);
      boolean isProbed = (peer.failures > 0 || !peer.use.isIdle())
          && nowNanos - peer.askedNanos >= TimeUnit.MILLISECONDS.toNanos(PROBE_MS);
      if (!peer.asked && (hasNews && peer.failures == 0 || isProbed)) {
        ask(busId, peer, report(running, reserved));
      }
    });
  }

  private void ask(BusId busId, Peer peer, SlotReport own) {
    peer.asked = true;
    peer.askedNanos = cluster.nanos();
    cluster.exchange(busId, new SlotExchange(name, own), PROBE_MS).onComplete(reply -> {
      peer.asked = false;
      peer.failures = reply.succeeded() ? 0 : peer.failures + 1;
      if (reply.succeeded()) {
        peer.confirmed = own.use();
        note(peer, reply.result());
      } else if (peer.failures >= DEAD_FAILURES && !peer.use.isIdle()) {
        LOG.info("Node {} does not answer, so its {} attempts of the tasks {} no longer count towards their limit",
            peer.nodeId == null ? busId : peer.nodeId, peer.use.running(), name);
        peer.use = new SlotUse(0, 0, 0, 0, peer.use.begun());
      }
      changed.run();
    });
  }

  /** Returns this node's next report. */
  SlotReport report(int running, int reserved) {
    bucket.fill(clock.nanos());
    return new SlotReport(++sequence, new SlotUse(running, reserved, ticket, claimed, begun), bucket.microTokens());
  }

  /** Takes the report that a peer has sent by itself. */
  void note(BusId from, SlotReport report) {
    note(peerOf(from), report);
  }

  private void note(Peer peer, SlotReport report) {
    if (report.sequence() <= peer.sequence) {
      return;
    }
    bucket.fill(clock.nanos());
    if (peer.sequence > 0) {
      bucket.take(report.use().begun() - peer.use.begun());
    }
    if (!peer.bucketCompared) { // only once, because the report lacks what the rate has earned on its way
      bucket.limitTo(report.microTokens());
      peer.bucketCompared = true;
    }
    peer.sequence = report.sequence();
    peer.use = report.use();
    highestTicket = Math.max(highestTicket, report.use().ticket());
  }

  /** Adds the live nodes. Removes the others when they hold nothing, or run again with another bus id. */
  private void followMembers() {
    Map<BusId, NodeId> live = cluster.live();
    live.forEach((busId, nodeId) -> peerOf(busId).nodeId = nodeId);
    peers.forEach((busId, peer) -> peer.live = live.containsKey(busId));
    peers.values().removeIf(peer -> !peer.live
        && (peer.use.isIdle() || peer.nodeId != null && live.containsValue(peer.nodeId)));
  }

  private Peer peerOf(BusId busId) {
    return peers.computeIfAbsent(busId, any -> {
      Peer peer = new Peer();
      peer.askedNanos = cluster.nanos();
      return peer;
    });
  }
}
