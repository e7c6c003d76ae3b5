package io.borough.impl.transport.peer;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.ContextListeners;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.FrameSequence;
import io.borough.impl.transport.socket.ClientQuota;
import io.borough.options.StreamOptions;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The connections to other nodes. A node is dropped when its process cannot be reached any more or when it is silent
 * for too long, and disconnected when it takes no frames for as long while their memory is needed.
 *
 * <p>Thread: the messenger's, except for {@link #nodes}.
 */
final class ConnectionTable {
  private static final int MAX_PEERS = 4_096;
  private static final long MIN_POLL_MS = 50;
  private static final long STALL_MS = 500;
  private static final long GRACE_MS = 5_000;

  private final Context context;
  private final Carrier carrier;
  private final ClientBacklog backlog;
  private final PendingCalls pending;
  private final Listeners events;
  private final Function<BusId, PeerConnection> newLink;
  private final long pingMs;
  private final long idleTimeoutMs;
  private final Ticker ticker;
  private final Map<String, PeerConnection> links = new HashMap<>(); // by the text of the bus id
  private final Map<BusId, Integer> watched = new HashMap<>(); // as many as there are open streams
  private final Map<String, List<FrameSequence>> removed = new LinkedHashMap<>() { // of peers that may send again
    @Override
    protected boolean removeEldestEntry(Map.Entry<String, List<FrameSequence>> eldest) {
      return size() > MAX_PEERS;
    }
  };
  private final Set<BusId> blocked = new HashSet<>(); // nodes of other clusters, until their process leaves
  private final List<PeerConnection> abandoned = new ArrayList<>(); // dropped since the last sweep, frames unwritten
  private volatile Set<String> nodes = Set.of();
  private volatile Predicate<BusId> isMember = peer -> false;
  private volatile Function<BusId, BoroughException> releaseRefusal = peer -> null;
  private long pollNanos;

  ConnectionTable(Context context, Carrier carrier, ClientBacklog backlog, PendingCalls pending,
      Listeners events, StreamOptions options, Function<BusId, PeerConnection> newLink) {
    this.context = context;
    this.carrier = carrier;
    this.backlog = backlog;
    this.pending = pending;
    this.events = events;
    this.newLink = newLink;
    this.ticker = pending.ticker();
    pingMs = options.getPingMs();
    idleTimeoutMs = options.getIdleTimeoutMs();
  }

  /** Reads which processes the carrier reaches at first. */
  void open() {
    nodes = carrier.instances();
    pollNanos = ticker.nanos();
  }

  /** Returns the ids of all processes that can be reached, at most half a second old. */
  Set<String> nodes() {
    return nodes;
  }

  PeerConnection find(BusId peer) {
    return find(peer.text());
  }

  /** Returns the connection to the sender that a frame names, so that no frame makes an id; null when there is none. */
  PeerConnection find(String sender) {
    return links.get(sender);
  }

  boolean isCurrent(PeerConnection link) {
    return find(link.busId()) == link;
  }

  List<PeerConnection> all() {
    return List.copyOf(links.values());
  }

  /** Returns the connection to a node; null when it cannot be reached or the node belongs to another cluster. */
  PeerConnection reach(BusId peer) {
    PeerConnection link = find(peer);
    if (link != null) {
      return link;
    }
    if (blocked.contains(peer)) {
      return null;
    }
    String node = peer.instance();
    if (!nodes.contains(node) && (ticker.nanos() - pollNanos) / 1_000_000 >= MIN_POLL_MS) {
      poll(); // it may have joined since the last check
    }
    return nodes.contains(node) && hasPlace(peer) ? meet(peer) : null;
  }

  /** Returns whether one more client leaves capacity for nodes. */
  boolean hasRoomForClient() {
    return links.size() < ClientQuota.MAX_PEERS_WITH_CLIENTS;
  }

  /** Returns whether the bounds of {@link ClientBacklog} let a peer without a connection have one. */
  boolean hasPlace(BusId peer) {
    return backlog.hasPlace(peer, links.values(), nodes);
  }

  /** Makes a connection to a node; returns null when there are too many. */
  PeerConnection meet(BusId peer) {
    if (links.size() >= MAX_PEERS) {
      Contexts.reportException(context, ErrorCode.OVERLOADED.failure("more than " + MAX_PEERS + " nodes"));
      return null;
    }
    blocked.remove(peer);
    PeerConnection link = newLink.apply(peer);
    List<FrameSequence> before = removed.remove(peer.text());
    if (before != null) {
      link.resume(before);
    }
    links.put(peer.text(), link);
    return link;
  }

  /** Sets the check whether a bus id is of a node of this cluster. Thread: any. */
  void memberCheck(Predicate<BusId> check) {
    isMember = check;
  }

  /** Sets what {@link #refusalOfRelease} asks. Thread: any. */
  void releaseCheck(Function<BusId, BoroughException> check) {
    releaseRefusal = check;
  }

  /** Returns why nothing but its announcements is accepted from a peer, or null. */
  BoroughException refusalOfRelease(BusId peer) {
    return releaseRefusal.apply(peer);
  }

  /**
   * Sends nothing more to a node of another cluster. A node keeps its cluster as long as its bus id, so a node known to
   * be of this cluster is not dropped: another process has used its bus id.
   */
  void block(BusId peer) {
    PeerConnection link = find(peer);
    if (link != null && link.isOurs() || isMember.test(peer)) {
      return;
    }
    if (blocked.size() < MAX_PEERS) {
      blocked.add(peer);
    }
    if (link != null) {
      remove(link, "it belongs to another cluster");
    }
  }

  /** Sends again to a node that has announced that it belongs to this cluster. */
  void unblock(BusId peer) {
    blocked.remove(peer);
  }

  /** Drops the nodes of other clusters, after this node has joined a cluster. */
  void blockForeign() {
    all().stream().filter(PeerConnection::isForeign).forEach(link -> block(link.busId()));
  }

  /** Gives a node up: its calls fail, and the listeners are called. */
  void remove(PeerConnection link, String reason) {
    if (!links.remove(link.busId().text(), link)) {
      return;
    }
    removed.put(link.busId().text(), link.inbound());
    if (link.hasUnwrittenFrames()) {
      abandoned.add(link);
    }
    pending.failAll(call -> call.isSentOn(link),
        ErrorCode.CONNECTION_LOST.failure(link.busId() + " was lost: " + reason));
    events.peerLost.fire(link.busId());
  }

  /**
   * Gives a node up and closes the connections with it, which frees the frames that wait there.
   *
   * @return false when the carrier cannot close them, so that nothing was done
   */
  boolean disconnect(PeerConnection link, String reason) {
    if (!carrier.disconnect(link.busId())) {
      return false;
    }
    remove(link, reason);
    return true;
  }

  /** Gives a node up, and forgets which frames came in its name: another process has sent them. */
  void forget(BusId peer) {
    PeerConnection link = find(peer);
    if (link != null) {
      remove(link, "another process had used its bus id");
    } else {
      events.peerLost.fire(peer); // it may have announced itself all the same
    }
    removed.remove(peer.text());
  }

  void watch(BusId peer, int change) {
    watched.merge(peer, change, (before, more) -> before + more == 0 ? null : Integer.valueOf(before + more));
    if (change > 0 && reach(peer) == null) {
      events.peerLost.fire(peer);
    }
  }

  /** Returns whether no stream waits for a node, and no frame for a socket. */
  boolean isIdle() {
    return watched.isEmpty() && abandoned.isEmpty()
        && links.values().stream().noneMatch(PeerConnection::hasUnwrittenFrames);
  }

  /**
   * Drops the nodes that are silent, or do not read.
   *
   * @param lateNanos how long this process was paused before this check, or 0
   * @param ping sends a ping to a node that has been silent
   */
  void sweep(long nowNanos, long lateNanos, Consumer<PeerConnection> ping) {
    disconnectAbandoned();
    boundAnswers();
    for (PeerConnection link : all()) {
      if (lateNanos > STALL_MS * 1_000_000) {
        link.forgive(lateNanos); // this process was paused, not the peer
      }
      boolean isStalled = link.stalledMs(nowNanos) >= idleTimeoutMs && link.account().isScarce();
      if (isStalled && disconnect(link, "it has read nothing for " + idleTimeoutMs + " ms")) {
        continue;
      }
      long silentMs = link.silentMs(watched.containsKey(link.busId()), nowNanos);
      if (silentMs >= idleTimeoutMs) {
        remove(link, "it has sent nothing for " + silentMs + " ms");
      } else if (link.isPingDue(silentMs, nowNanos, pingMs)) {
        ping.accept(link);
      }
    }
  }

  /** Disconnects the node with the most unread answers while all have three shares: one client may have many ids. */
  private void boundAnswers() {
    while (!links.isEmpty()) {
      PeerConnection worst = Collections.max(links.values(), Comparator.comparingLong(PeerConnection::answerBytes));
      long allBytes = links.values().stream().mapToLong(PeerConnection::answerBytes).sum();
      if (allBytes <= MemoryPlan.unreadAnswerBytes(worst.account().maxBytes())
          || !disconnect(worst, "it has the most unread replies")) {
        return;
      }
    }
  }

  /** Frees the frames of nodes that were dropped: such a node's next frame begins with an empty account. */
  private void disconnectAbandoned() {
    while (!abandoned.isEmpty()) {
      PeerConnection link = abandoned.remove(abandoned.size() - 1);
      if (link.hasUnwrittenFrames()) {
        carrier.disconnect(link.busId());
      }
    }
  }

  /** Compares the processes that the carrier reaches with those before, and drops the nodes that have left. */
  void poll() {
    pollNanos = ticker.nanos();
    Set<String> before = nodes;
    Set<String> now;
    try {
      now = carrier.instances();
    } catch (RuntimeException e) { // the cluster manager has stopped: only silence shows which nodes have failed
      Contexts.reportException(context, e);
      return;
    }
    nodes = now;
    backlog.retain(now);
    for (PeerConnection link : all()) {
      if (link.hasLeft(now.contains(link.busId().instance()), pollNanos, GRACE_MS)) {
        remove(link, "it is no longer connected");
      }
    }
    blocked.removeIf(peer -> !now.contains(peer.instance()));
    before.stream().filter(node -> !now.contains(node)).forEach(events.nodeLeft::fire);
    now.stream().filter(node -> !before.contains(node)).forEach(events.nodeJoined::fire);
  }

  /** The listeners to events on the bus. An event carries a bus id; the last two kinds carry the id of a process. */
  static final class Listeners {
    final ContextListeners<BusId> peerLost;
    final ContextListeners<BusId> peerConnected;
    final ContextListeners<BusId> linkBroken;
    final ContextListeners<String> nodeJoined;
    final ContextListeners<String> nodeLeft;

    Listeners(Vertx vertx) {
      peerLost = new ContextListeners<>(vertx);
      peerConnected = new ContextListeners<>(vertx);
      linkBroken = new ContextListeners<>(vertx);
      nodeJoined = new ContextListeners<>(vertx);
      nodeLeft = new ContextListeners<>(vertx);
    }
  }
}
