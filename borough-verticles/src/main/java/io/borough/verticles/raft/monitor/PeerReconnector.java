package io.borough.verticles.raft.monitor;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.BusId;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.shard.replica.PeerDirectory;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Replaces the Raft connections to peers that have stopped replying or have restarted.
 *
 * <p><b>Silent peers.</b> After a cut of the network, TCP waits about as long as the cut has lasted before it sends
 * again on an old connection, and Ratis keeps that connection. A leader sees which followers are silent. A replica that
 * finds no leader takes all voters for silent, and replaces its connections once more when it has found one: a follower
 * sends nothing, so that a connection which hangs would show only in its next election. A follower that is being sent a
 * snapshot keeps its connections: it replies only to complete chunks of the snapshot.
 *
 * <p><b>Restarted peers.</b> While a peer is down, gRPC waits up to two minutes between its attempts to connect. A
 * candidate that needs the vote of a peer which is back would lose every election until then.
 *
 * <p>A follower that stays silent while its node runs is logged, since Ratis's warnings of each request are switched
 * off.
 *
 * <p>Thread: the event loop. Bounds: one record for each peer of this node's groups; for each peer one replacement a
 * second, one when a leader is found, and one for each restart.
 */
public final class PeerReconnector implements GroupMonitor {
  static final long REPORT_SECONDS = 30; // longer than a node that has restarted needs to open its replicas

  private static final Logger LOG = EscapingLogger.of(PeerReconnector.class);
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final BusId NONE = new BusId("none"); // of a peer that was down at the first poll

  private final PeerDirectory peers;
  private final Consumer<String> reconnect;
  private final Predicate<String> receivesSnapshot;
  private final long silentMs;
  private final Ticker ticker;
  private final Map<String, Long> replaced = new HashMap<>(); // when a silent peer's connections were replaced last
  private final Map<HostedGroup, Long> leaderless = new HashMap<>(); // since when a replica has known no leader
  private final Map<String, Long> silentSince = new HashMap<>(); // of running followers, or their last report
  private final Map<String, BusId> processes = new HashMap<>(); // the last process of each peer

  /**
   * Creates a monitor that knows no peers yet.
   *
   * @param reconnect replaces the connections to a peer; must not wait
   * @param receivesSnapshot whether this node is sending a snapshot to the peer with an id
   */
  public PeerReconnector(PeerDirectory peers, Consumer<String> reconnect, Predicate<String> receivesSnapshot,
      long electionTimeoutMs, Ticker ticker) {
    this.peers = peers;
    this.reconnect = reconnect;
    this.receivesSnapshot = receivesSnapshot;
    this.ticker = ticker;
    this.silentMs = 2 * electionTimeoutMs;
  }

  @Override
  public void poll(Collection<HostedGroup> open) {
    reconnectSilent(open);
    reconnectRestarted(open.stream().map(group -> group.quorum().current()).toList());
  }

  /** Replaces the connections to each voter that is needed, and has replied in no shard that this node leads. */
  private void reconnectSilent(Collection<HostedGroup> open) {
    long now = ticker.nanos();
    List<HostedGroup> members = open.stream().filter(HostedGroup::isMember).toList();
    List<HostedGroup> led = members.stream().filter(group -> group.role().leads()).toList();
    Map<String, Long> pauses = new HashMap<>(); // of silent peers: the nanoseconds between two replacements
    leaderless.keySet().retainAll(members);
    boolean electing = members.stream().anyMatch(group -> group.role().leader() == null);
    for (HostedGroup group : members) {
      pauseNanos(group, electing, now).ifPresent(pause -> group.quorum().current().stream()
          .filter(peer -> !peer.equals(group.self())).forEach(peer -> pauses.merge(peer, pause, Math::min)));
    }
    pauses.keySet().removeIf(peer -> receivesSnapshot.test(peer)
        || led.stream().anyMatch(group -> group.hasReplied(peer, silentMs)));
    List<String> silentFollowers = pauses.keySet().stream().filter(peer -> led.stream()
        .anyMatch(group -> group.quorum().current().contains(peer))).toList();
    for (String peer : dueForReport(silentFollowers, now)) {
      LOG.warn("Peer {} has not answered Raft for {} s, although its node runs. Check its disk, and that this node can"
          + " reach its raftPort", peer, REPORT_SECONDS);
    }
    replaced.keySet().retainAll(pauses.keySet());
    pauses.forEach((peer, pause) -> {
      Long last = replaced.get(peer);
      if (last == null || now - last >= pause) {
        replaced.put(peer, now);
        reconnect.accept(peer);
      }
    });
  }

  /** Returns those of the silent followers that have run and been silent for another {@link #REPORT_SECONDS}. */
  List<String> dueForReport(List<String> silent, long now) {
    List<String> running = silent.stream().filter(peer -> peers.busIdOf(peer) != null).toList();
    silentSince.keySet().retainAll(running);
    running.forEach(peer -> silentSince.putIfAbsent(peer, now));
    List<String> due = running.stream()
        .filter(peer -> now - silentSince.get(peer) >= TimeUnit.SECONDS.toNanos(REPORT_SECONDS)).toList();
    due.forEach(peer -> silentSince.put(peer, now));
    return due;
  }

  /** Returns the time between two replacements that a replica wants for silent voters; empty when it wants none. */
  private OptionalLong pauseNanos(HostedGroup group, boolean electing, long now) {
    String leader = group.role().leader();
    Long since = leader == null ? leaderless.putIfAbsent(group, now) : leaderless.get(group);
    long electionNanos = Math.max(2 * AGAIN_NANOS, TimeUnit.MILLISECONDS.toNanos(silentMs)); // to connect and to vote
    boolean suspect = since != null && now - since >= electionNanos && !group.self().equals(leader);
    if (leader == null) {
      return suspect ? OptionalLong.of(electionNanos) : OptionalLong.empty();
    } else if (suspect && electing) {
      return OptionalLong.empty(); // later: the connections may carry the votes of another shard
    }
    leaderless.remove(group);
    return suspect ? OptionalLong.of(0) : group.role().ready() ? OptionalLong.of(AGAIN_NANOS) : OptionalLong.empty();
  }

  /** Replaces the connections to each peer of the groups that runs in another process than at the last poll. */
  void reconnectRestarted(Collection<? extends Collection<String>> groups) {
    Set<String> members = new HashSet<>();
    groups.forEach(members::addAll);
    processes.keySet().retainAll(members);
    for (String peer : members) {
      BusId process = peers.busIdOf(peer);
      BusId last = process == null ? processes.putIfAbsent(peer, NONE) : processes.put(peer, process);
      if (process != null && last != null && !last.equals(process)) {
        reconnect.accept(peer);
      }
    }
  }
}
