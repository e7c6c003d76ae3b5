package io.borough.verticles.raft.server;

import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.slf4j.Logger;

/**
 * Starts elections at once, instead of after an election timeout. Thread: never an event loop, because Ratis's locks
 * and the disk block.
 */
public record Elections(RaftServer server) {
  private static final Logger LOG = EscapingLogger.of(Elections.class);
  private static final long STEP_DOWN_MS = 3_000;

  /**
   * Makes a group whose only voter is this node elect its leader at once, instead of after an election timeout. Does
   * nothing to other groups. When Ratis refuses, the group elects its leader after the timeout.
   */
  public void electAlone(RaftServer.Division division) {
    try {
      if (isOnlyVoter(division.getRaftConf())) {
        elect(division, server.getId());
      }
    } catch (IOException | RuntimeException e) { // the group was closed in the meantime
      LOG.debug("{} elects after its timeout", division.getMemberId(), e);
    }
  }

  /**
   * Sets the election timeout of the groups that have had no leader since they were opened. While a group is open it
   * may only be lowered. Never blocks.
   */
  public void setFirstTimeout(long ms) {
    RaftProperties properties = server.getProperties();
    Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(ms, TimeUnit.MILLISECONDS));
    Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(3 * ms / 2, TimeUnit.MILLISECONDS));
  }

  /** Makes this node stand for election at once in a new group. Does nothing when the group has had an election. */
  public void electFirst(RaftServer.Division division) {
    try {
      if (division.getInfo().getCurrentTerm() == 0) {
        elect(division, server.getId());
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("{} elects after its timeout", division.getMemberId(), e);
    }
  }

  /**
   * Makes this node stand for election at once. A leader first steps down within its term. Blocks until it is no longer
   * the leader.
   */
  public void stand(RaftServer.Division division) throws IOException {
    if (division.getInfo().isLeader()) {
      RaftClientReply reply = server.transferLeadership(new TransferLeadershipRequest(ClientId.randomId(),
          server.getId(), division.getMemberId().getGroupId(), 0, null, STEP_DOWN_MS)); // to nobody
      if (!reply.isSuccess()) {
        throw reply.getException();
      }
    }
    elect(division, server.getId());
  }

  /**
   * Makes a group elect another leader at once, with this node as the candidate. Does nothing when the group follows
   * another leader by now.
   *
   * @param leader the leader, whose process has ended
   */
  public void electInPlaceOf(RaftServer.Division division, RaftPeerId leader) {
    try {
      if (leader.equals(division.getInfo().getLeaderId())) {
        elect(division, leader);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("{} elects after its timeout", division.getMemberId(), e);
    }
  }

  /**
   * Asks a voter of a group that this node leads to stand for election at once. Its log must be as new as this node's.
   * This node remains the leader until the voter is elected. Blocks until the voter answers.
   *
   * @return whether the voter stands
   * @throws IOException when it does not answer
   */
  public boolean electFollower(RaftServer.Division division, RaftPeerId voter) throws IOException {
    return server.getServerRpc().startLeaderElection(request(division, server.getId(), voter))
        .getServerReply().getSuccess();
  }

  /**
   * Makes a replica a follower with a new election timer, whatever has become of Ratis's threads for its role. Sends it
   * requests for its vote in the name of each voter, with an empty log, so that it refuses them. A candidate of its own
   * term counts for Ratis only if the replica has voted for no other.
   *
   * @param term a later term than the replica's if it leads, so that it steps down; its own if it follows, so that a
   *     leader that is alive after all is not disturbed. Nothing happens when the replica is in a later term by now
   */
  public void followAnew(RaftServer.Division division, long term) throws IOException {
    Lock requests = SerializedRequests.lockOf(division);
    requests.lock();
    try {
      for (RaftPeer voter : division.getRaftConf().getCurrentPeers()) {
        server.requestVote(RequestVoteRequestProto.newBuilder()
            .setServerRequest(header(division, voter.getId(), server.getId()))
            .setCandidateTerm(term)
            .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
            .build());
      }
    } finally {
      requests.unlock();
    }
  }

  /** Fails a replica that has long been a candidate in a term, if it could not store that term. */
  public void checkCandidate(RaftServer.Division division, long term) {
    ((GroupStateMachine) division.getStateMachine()).health().requireTerm(term);
  }

  private boolean isOnlyVoter(RaftConfiguration configuration) {
    List<RaftPeerId> voters = configuration.getCurrentPeers().stream().map(RaftPeer::getId).toList();
    return configuration.getPreviousPeers().isEmpty() && voters.equals(List.of(server.getId()));
  }

  /** Sends this server the StartLeaderElection request (TimeoutNow in the Raft thesis) in the name of a leader. */
  private void elect(RaftServer.Division division, RaftPeerId leader) throws IOException {
    Lock requests = SerializedRequests.lockOf(division);
    requests.lock(); // else Ratis might add entries of the last leader after those of this replica's own term
    try {
      server.startLeaderElection(request(division, leader, server.getId()));
    } catch (IllegalStateException e) {
      // Ratis has made the replica a candidate, and then failed to store its vote, as on a full disk. It starts no
      // election and no timer, so the replica would never stand again unless it is reopened.
      if (e.getCause() instanceof IOException cause) {
        ((GroupStateMachine) division.getStateMachine()).health().fail("its vote could not be stored", cause);
      }
      throw e;
    } finally {
      requests.unlock();
    }
  }

  private static StartLeaderElectionRequestProto request(
      RaftServer.Division division, RaftPeerId leader, RaftPeerId candidate) {
    TermIndex last = division.getRaftLog().getLastEntryTermIndex();
    SnapshotInfo snapshot = division.getStateMachine().getLatestSnapshot();
    if (last == null && snapshot != null) { // Ratis ignores a request whose entry is of an earlier term
      last = snapshot.getTermIndex();
    }
    return StartLeaderElectionRequestProto.newBuilder()
        .setServerRequest(header(division, leader, candidate))
        .setLeaderLastEntry(last == null ? TermIndexProto.getDefaultInstance() : last.toProto())
        .build();
  }

  private static RaftRpcRequestProto header(RaftServer.Division division, RaftPeerId from, RaftPeerId to) {
    return RaftRpcRequestProto.newBuilder()
        .setRequestorId(from.toByteString())
        .setReplyId(to.toByteString())
        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(division.getGroup().getGroupId()))
        .build();
  }
}
