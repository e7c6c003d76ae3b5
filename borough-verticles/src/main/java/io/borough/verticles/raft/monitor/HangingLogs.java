package io.borough.verticles.raft.monitor;

import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.read.Quorum;
import io.borough.verticles.raft.server.Elections;
import io.borough.verticles.raft.server.RatisThreads;
import io.vertx.core.Vertx;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;

/**
 * Gives up the leadership of the shards that this node leads while the disk of their logs hangs. Such a leader goes
 * on with its heartbeats, so that nobody else stands for election, and commits nothing, because Ratis commits only what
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
  private final Map<HostedGroup, Stall> stalls = new HashMap<>(); // of the logs that other voters are ahead of
  private long lookedNanos = System.nanoTime();

  public HangingLogs(Vertx vertx, Elections elections, RatisThreads workers, long electionTimeoutMs) {
    this.vertx = vertx;
    this.elections = elections;
    this.workers = workers;
    this.electionTimeoutMs = electionTimeoutMs;
  }

  @Override
  public void poll(Collection<HostedGroup> open) {
    long now = System.nanoTime();
    if (now - lookedNanos > TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs)) {
      stalls.clear(); // this process was paused, and its log with it
    }
    lookedNanos = now;
    stalls.keySet().retainAll(open);
    open.forEach(group -> poll(group, now));
  }

  private void poll(HostedGroup group, long now) {
    long written = group.division().getRaftLog().getFlushIndex();
    Stall stall = stalls.get(group);
    if (group.isClosed() || !isBehind(group.division(), written)) {
      stalls.remove(group);
    } else if (stall == null || stall.written != written) {
      stalls.put(group, new Stall(written, now));
    } else if (!stall.asking && now - stall.sinceNanos > TimeUnit.MILLISECONDS.toNanos(2 * electionTimeoutMs)) {
      replace(group, stall);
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

  private void replace(HostedGroup group, Stall stall) {
    List<RaftPeer> successors = Quorum.successors(group.division(), electionTimeoutMs);
    if (successors.isEmpty()) {
      return; // no majority is left without this node
    }
    RaftPeer next = IsolatedLeaders.inOrder(successors, voter -> false, stall.asked).get(0);
    stall.asked = next.getId().toString();
    stall.asking = true;
    LOG.warn("Shard {}: the disk of this node's log hangs, and {} is asked to lead", group.shard(), stall.asked);
    workers.call(vertx, () -> elections.electFollower(group.division(), next.getId())).onComplete(answer -> {
      if (answer.failed() || !answer.result()) {
        LOG.warn("Shard {}: {} does not stand for election: {}", group.shard(), next.getId(),
            answer.failed() ? answer.cause().toString() : "its log is older, or it follows another leader");
      }
      stall.asking = false;
      stall.sinceNanos = System.nanoTime(); // the next voter gets its turn when this one is not elected in time
    });
  }

  /** A log that has written nothing since a time. */
  private static final class Stall {
    private final long written; // the last entry that the log has written
    private long sinceNanos;
    private boolean asking;
    private String asked = ""; // the peer id of the voter that was asked last

    Stall(long written, long sinceNanos) {
      this.written = written;
      this.sinceNanos = sinceNanos;
    }
  }
}
