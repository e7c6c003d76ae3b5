package io.borough.verticles.raft.monitor;

import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.read.Quorum;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.raft.snapshot.SnapshotRateLimiter;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Replaces the Raft connections to peers that have stopped to reply. After a cut of the network, TCP waits about as
 * long as the cut has lasted before it sends again on an old connection, and Ratis keeps that connection.
 *
 * <p>A leader sees which followers are silent. A replica that finds no leader takes all voters for silent, and replaces
 * its connections once more when it has found one: a follower sends nothing, so that a connection which hangs would
 * show only in its next election.
 *
 * <p>A follower that is being sent a snapshot keeps its connections: it replies only to whole parts of the snapshot.
 *
 * <p>Thread: the event loop. Bounds: one replacement a second for each peer, and one when a leader is found.
 */
public final class SilentPeers implements GroupMonitor {
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Vertx vertx;
  private final RatisServer server;
  private final RatisThreads workers;
  private final SnapshotRateLimiter snapshots;
  private final long silentMs;
  private final Map<RaftPeerId, Long> replaced = new HashMap<>(); // when the connections were replaced last
  private final Map<HostedGroup, Long> leaderless = new HashMap<>(); // since when a replica has known no leader

  public SilentPeers(Vertx vertx, RatisServer server, RatisThreads workers, SnapshotRateLimiter snapshots,
      long electionTimeoutMs) {
    this.vertx = vertx;
    this.server = server;
    this.workers = workers;
    this.snapshots = snapshots;
    this.silentMs = 2 * electionTimeoutMs;
  }

  /** Replaces the connections to each voter that is needed, and has replied in no shard that this node leads. */
  @Override
  public void poll(Collection<HostedGroup> open) {
    long now = System.nanoTime();
    List<HostedGroup> members = open.stream().filter(HostedGroup::isMember).toList();
    List<HostedGroup> led = members.stream().filter(group -> group.role().role() == RaftPeerRole.LEADER).toList();
    Map<RaftPeerId, Long> pauses = new HashMap<>(); // of silent peers: the nanoseconds between two replacements
    leaderless.keySet().retainAll(members);
    boolean electing = members.stream().anyMatch(group -> group.role().leader() == null);
    for (HostedGroup group : members) {
      pauseNanos(group, electing, now).ifPresent(pause -> group.peers().stream().map(RaftPeer::getId)
          .filter(peer -> !peer.equals(group.self())).forEach(peer -> pauses.merge(peer, pause, Math::min)));
    }
    pauses.keySet().removeIf(peer -> snapshots.isSendingTo(peer.toString())
        || led.stream().anyMatch(group -> Quorum.hasReplied(group.division(), peer, silentMs)));
    replaced.keySet().retainAll(pauses.keySet());
    pauses.forEach((peer, pause) -> {
      Long last = replaced.get(peer);
      if (last == null || now - last >= pause) {
        replaced.put(peer, now);
        workers.call(vertx, () -> {
          server.reconnect(peer);
          return null;
        });
      }
    });
  }

  /** Returns the time between two replacements that a replica wants for silent voters; empty when it wants none. */
  private OptionalLong pauseNanos(HostedGroup group, boolean electing, long now) {
    RaftPeerId leader = group.role().leader();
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
}
