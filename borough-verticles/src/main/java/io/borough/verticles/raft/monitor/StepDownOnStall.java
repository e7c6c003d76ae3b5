package io.borough.verticles.raft.monitor;

import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.peer.RaftPeers;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.RatisThreads;
import io.borough.verticles.raft.server.VoterElection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;

/**
 * Transfers the leaderships of a node whose event loops do not respond. It can neither pause requests nor answer
 * writes, so it waits for neither: their callers send them again to the next leader, where that is safe.
 *
 * <p>Thread: any may call; the transfers run on worker threads and on Ratis's.
 */
public final class StepDownOnStall {
  private static final Logger LOG = EscapingLogger.of(StepDownOnStall.class);
  private static final long TRANSFER_MS = 1_000;

  private final RatisServer server;
  private final RatisThreads workers;
  private final long electionTimeoutMs;

  public StepDownOnStall(RatisServer server, RatisThreads workers, long electionTimeoutMs) {
    this.server = server;
    this.workers = workers;
    this.electionTimeoutMs = electionTimeoutMs;
  }

  /** Transfers each leadership to a voter that replies to Raft; a shard without one keeps its leader. Does not wait. */
  public void transferAll() {
    try {
      workers.execute(() -> server.divisions().forEach(this::transfer));
    } catch (RejectedExecutionException e) { // the node has stopped
      LOG.debug("No leadership is transferred", e);
    }
  }

  private void transfer(RaftServer.Division division) {
    if (!division.getInfo().isLeader()) {
      return;
    }
    transfer(division, shuffled(division, electionTimeoutMs));
  }

  /** Returns the other voters that have replied within that time, shuffled so that no node gets all shards. */
  static List<RaftPeer> shuffled(RaftServer.Division leader, long withinMs) {
    List<RaftPeer> voters = new ArrayList<>(leader.getRaftConf().getCurrentPeers());
    voters.removeIf(peer -> peer.getId().equals(leader.getMemberId().getPeerId())
        || !RaftPeers.hasReplied(leader, peer.getId(), withinMs));
    Collections.shuffle(voters);
    return voters;
  }

  private void transfer(RaftServer.Division division, List<RaftPeer> voters) {
    if (voters.isEmpty() || !division.getInfo().isLeader()) {
      return;
    }
    RaftPeerId transferee = voters.get(0).getId();
    VoterElection.begin(server.elections(), division, transferee, TRANSFER_MS, workers)
        .whenCompleteAsync((leads, failure) -> {
          if (failure == null) {
            LOG.warn("Group {}: {} leads now, because this node does not respond", division.getMemberId(), transferee);
          } else {
            LOG.warn("Group {}: {} does not take the leadership over: {}", division.getMemberId(), transferee,
                failure.toString());
            transfer(division, voters.subList(1, voters.size()));
          }
        }, workers);
  }
}
