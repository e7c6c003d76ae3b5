package io.borough.verticles.raft.monitor;

import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.server.Elections;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.shard.monitor.StallTimer;
import io.borough.verticles.shard.monitor.Successors;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;

/**
 * Resigns the leadership of the shards that this node leads while the disk of their logs hangs. Such a leader goes on
 * with its heartbeats, so that nobody else stands for election, and commits nothing, because Ratis commits only what
 * the leader's own log has written.
 *
 * <p>A log hangs when it has written nothing for two election timeouts, although another voter has written later
 * entries. A transfer of leadership would wait for the writes in flight, which cannot end. So a voter is asked to stand
 * for election at once, and the callers send these writes again to the next leader.
 *
 * <p>Thread: the event loop. Bounds: one open request for each shard, to one voter after another.
 */
public final class HangingLogs implements GroupMonitor {
  private static final Logger LOG = EscapingLogger.of(HangingLogs.class);

  private final Vertx vertx;
  private final Elections elections;
  private final RatisThreads workers;
  private final long electionTimeoutMs;
  private final StallTimer<HostedGroup> stalls;
  private final Ticker ticker;
  private final Map<HostedGroup, String> asked = new HashMap<>(); // the peer id of the voter that was asked last

  public HangingLogs(Vertx vertx, Elections elections, RatisThreads workers, long electionTimeoutMs, Ticker ticker) {
    this.vertx = vertx;
    this.elections = elections;
    this.workers = workers;
    this.electionTimeoutMs = electionTimeoutMs;
    this.ticker = ticker;
    this.stalls = new StallTimer<>(electionTimeoutMs, 2);
  }

  @Override
  public void poll(Collection<HostedGroup> open) {
    long now = ticker.nanos();
    stalls.begin(open, now);
    asked.keySet().retainAll(open);
    for (HostedGroup group : open) {
      long written = group.division().getRaftLog().getFlushIndex();
      boolean behind = !group.isClosed() && isBehind(group.division(), written);
      stalls.observe(group, behind ? written : null);
      if (!behind) {
        asked.remove(group);
      } else if (stalls.hasExpired(group, now)) {
        replace(group);
      }
    }
  }

  /** Returns whether this node leads the group and a follower has written entries that this node's log has not. */
  private static boolean isBehind(RaftServer.Division division, long written) {
    long[] followers = division.getInfo().getFollowerMatchIndices(); // null when this node does not lead
    if (followers != null) {
      for (long index : followers) {
        if (index > written) {
          return true;
        }
      }
    }
    return false;
  }

  private void replace(HostedGroup group) {
    List<String> successors = Successors.withMajority(group, electionTimeoutMs);
    if (successors.isEmpty()) {
      return; // no majority is left without this node
    }
    String next = Successors.inTurn(successors, voter -> false, asked.getOrDefault(group, "")).get(0);
    asked.put(group, next);
    stalls.setRepairing(group, true);
    LOG.warn("Shard {}: the disk of this node's log hangs, and {} is asked to lead", group.shard(), next);
    RaftPeerId voter = RaftPeerId.valueOf(next);
    workers.call(vertx, () -> elections.electFollower(group.division(), voter)).onComplete(answer -> {
      if (answer.failed() || !answer.result()) {
        LOG.warn("Shard {}: {} does not stand for election: {}", group.shard(), next,
            answer.failed() ? answer.cause().toString() : "its log is older, or it follows another leader");
      }
      stalls.setRepairing(group, false);
      stalls.restart(group, ticker.nanos()); // the next voter gets its turn when this one is not elected in time
    });
  }
}
