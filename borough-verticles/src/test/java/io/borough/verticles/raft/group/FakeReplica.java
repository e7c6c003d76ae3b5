package io.borough.verticles.raft.group;

import static io.borough.testing.Ids.nodeId;
import static io.borough.verticles.raft.Stubs.stub;

import io.borough.impl.async.NodeClock;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.options.RaftOptions;
import io.borough.verticles.raft.IdleListener;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.ManualMessenger;
import io.borough.verticles.raft.server.Elections;
import io.borough.verticles.raft.server.ShardStateMachine;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.VoterClocks;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.shard.write.Batchers;
import io.borough.verticles.shard.write.InFlightEntry;
import io.borough.verticles.statemachine.ShardStore;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.LeaderInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;

/**
 * A {@link HostedGroup} without a Ratis server: the test sets what Ratis reports, and reads what Ratis was asked to do.
 * At first the replica leads in term {@value #TERM}, all voters reply, and all have committed entry {@value #INDEX}.
 * An entry that is proposed fails when the group's executor runs. Thread: the test's.
 */
public final class FakeReplica {
  public static final long ELECTION_MS = 1_000;
  public static final long TERM = 3;
  public static final long INDEX = 10;

  private final RaftGroupId groupId = RaftGroupId.randomId();
  private final RaftPeerId self;
  private final List<RaftPeer> voters;
  private final Map<String, Long> written = new LinkedHashMap<>(); // by this replica, and by those that it sends to
  private final Map<String, Long> silentMs = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private final List<String> replaced = new ArrayList<>();
  private final List<Long> restarts = new ArrayList<>();
  private final Queue<Runnable> blocked = new ArrayDeque<>();
  private final HostedGroup group;
  private final Replica replica;
  private final ManualLoop loop;
  private Predicate<String> stands = voter -> true;
  private RaftPeerId leader;
  private long term = TERM;
  private long committed = INDEX;
  private int openRequests;
  private boolean closed;
  private boolean hurried;
  private boolean diskHangs;

  /**
   * Creates the replica of the first voter.
   *
   * @param peerIds one letter for each voter
   */
  public FakeReplica(ManualLoop loop, String peerIds) {
    this.loop = loop;
    voters = Stream.of(peerIds.split("")).map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
    self = voters.get(0).getId();
    leader = self;
    voters.forEach(voter -> written.put(voter.getId().toString(), INDEX));
    RaftConfig setup = new RaftConfig(nodeId(self.toString()), self.toString(), "", 0, null, new RaftOptions(), 0, 0,
        0, null, () -> FeatureLevel.NEWEST, loop.ticker(), NodeClock.SYSTEM, null, null);
    ReplicaClock clock = new ReplicaClock(NodeClock.SYSTEM);
    ShardStateMachine stateMachine = new ShardStateMachine(
        ShardId.of(1), null, setup.options(), clock, new IdleListener(), () -> { }, loop.ticker());
    Executor workers = loop.workers();
    Executor disk = task -> (diskHangs ? (Executor) blocked::add : workers).execute(task);
    group = new HostedGroup(ShardId.of(1), division(stateMachine), stateMachine,
        new HostedGroup.Host(null, elections(), () -> hurried = true, loop, disk, workers, loop.ticker()));
    VoterClocks unasked = new VoterClocks(new ManualMessenger(loop), null, NodeClock.SYSTEM);
    replica = new Replica(
        ShardId.of(1), groupId.getUuid(), group, null, setup, unasked, Batchers.neverGathering(loop.ticker())) {
      @Override
      public long nextExpiryMs() {
        return ShardStore.NEVER; // it has no store
      }

      @Override
      public long appliedClockLagMs() {
        return 0;
      }

      @Override
      public boolean awaitsTime() {
        return false; // it has no clocks of voters
      }

      @Override
      protected InFlightEntry redacted(InFlightEntry entry) {
        return entry;
      }
    };
  }

  public HostedGroup group() {
    return group;
  }

  public Replica replica() {
    return replica;
  }

  /** Returns whether the batching of entries to followers was ended. */
  public boolean isHurried() {
    return hurried;
  }

  public RaftPeer voter(String peerId) {
    return voters.stream().filter(voter -> voter.getId().toString().equals(peerId)).findFirst().orElseThrow();
  }

  /** Sets the leader that this replica knows, which may be itself or null, and its term. */
  public void setLeader(String peerId, long inTerm) {
    leader = peerId == null ? null : RaftPeerId.valueOf(peerId);
    term = inTerm;
  }

  /** Sets the last entry in the logs of some voters, one letter each. */
  public void setWritten(String peerIds, long index) {
    Stream.of(peerIds.split("")).forEach(peerId -> written.put(peerId, index));
  }

  public void setCommitted(long index) {
    committed = index;
  }

  /** Sets for how long Raft has received nothing from some voters, one letter each. */
  public void setSilentMs(String peerIds, long ms) {
    Stream.of(peerIds.split("")).forEach(peerId -> silentMs.put(peerId, ms));
  }

  /** Makes this leader send nothing to a voter. */
  public void forget(String peerId) {
    written.remove(peerId);
  }

  /** Sets how many requests of its leader this follower has begun and not ended. */
  public void setOpenRequests(int count) {
    openRequests = count;
  }

  public void close() {
    closed = true;
  }

  /** Makes the tasks of the group's executor wait, or lets them run. */
  public void setDiskHangs(boolean hangs) {
    diskHangs = hangs;
    while (!hangs && !blocked.isEmpty()) {
      loop.execute(blocked.remove());
    }
  }

  /** Sets what a voter does when it is asked to stand for election; the result says whether it stands. */
  public void onAsked(Predicate<String> next) {
    stands = next;
  }

  /** Makes a voter win when it is asked to stand, except those given, after whose election this replica leads again. */
  public void electAllBut(String losers) {
    onAsked(voter -> {
      setLeader(losers.contains(voter) ? self.toString() : voter, term + 1);
      return true;
    });
  }

  /** Returns the voters that were asked to stand for election. */
  public List<String> asked() {
    return asked;
  }

  /** Returns the leaders in whose place this replica has stood for election. */
  public List<String> replaced() {
    return replaced;
  }

  /** Returns the terms in which this replica was restarted as a follower. */
  public List<Long> restarts() {
    return restarts;
  }

  /** Returns the elections of a server with this one replica. */
  public Elections elections() {
    RaftServerRpc others = stub(RaftServerRpc.class, Map.of("startLeaderElection", request -> {
      String voter = ((StartLeaderElectionRequestProto) request[0]).getServerRequest().getReplyId().toStringUtf8();
      asked.add(voter);
      return StartLeaderElectionReplyProto.newBuilder()
          .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(stands.test(voter))).build();
    }));
    return new Elections(stub(RaftServer.class, Map.of(
        "getId", none -> self,
        "getServerRpc", none -> others,
        "startLeaderElection", request -> {
          replaced.add(
              ((StartLeaderElectionRequestProto) request[0]).getServerRequest().getRequestorId().toStringUtf8());
          return null;
        },
        "requestVote", request -> {
          RequestVoteRequestProto vote = (RequestVoteRequestProto) request[0];
          if (vote.getServerRequest().getRequestorId().equals(self.toByteString())) { // one comes from each voter
            restarts.add(vote.getCandidateTerm());
          }
          return null;
        })));
  }

  private RaftServer.Division division(ShardStateMachine stateMachine) {
    DivisionInfo info = stub(DivisionInfo.class, Map.of(
        "getCurrentTerm", none -> term,
        "getCurrentRole", none -> role(),
        "isLeaderReady", none -> self.equals(leader),
        "getLeaderId", none -> leader,
        "getLifeCycleState", none -> closed ? LifeCycle.State.CLOSED : LifeCycle.State.RUNNING,
        "getRoleInfoProto", none -> roleInfo(),
        "getFollowerMatchIndices", none -> self.equals(leader) ? followers().mapToLong(written::get).toArray() : null));
    RaftLog log = stub(RaftLog.class, Map.of(
        "getFlushIndex", none -> written.get(self.toString()),
        "getLastCommittedIndex", none -> committed,
        "getLastEntryTermIndex", none -> TermIndex.valueOf(TERM, written.get(self.toString()))));
    RaftConfiguration conf = stub(RaftConfiguration.class, Map.of(
        "getCurrentPeers", none -> voters,
        "getAllPeers", none -> voters,
        "getPreviousPeers", none -> List.of(),
        "getLogEntryIndex", none -> 0L,
        "getPeer", id -> voter(id[0].toString())));
    return stub(RaftServer.Division.class, Map.of(
        "getInfo", none -> info,
        "getStateMachine", none -> stateMachine,
        "getRaftLog", none -> log,
        "getRaftConf", none -> conf,
        "getMemberId", none -> RaftGroupMemberId.valueOf(self, groupId),
        "getGroup", none -> RaftGroup.valueOf(groupId, voters)));
  }

  private RaftPeerRole role() {
    return self.equals(leader) ? RaftPeerRole.LEADER : RaftPeerRole.FOLLOWER;
  }

  private Stream<String> followers() {
    return written.keySet().stream().filter(peerId -> !peerId.equals(self.toString()));
  }

  private RoleInfoProto roleInfo() {
    RoleInfoProto.Builder info = RoleInfoProto.newBuilder().setRole(role()).setRoleElapsedTimeMs(60_000);
    if (self.equals(leader)) {
      info.setLeaderInfo(LeaderInfoProto.newBuilder().addAllFollowerInfo(followers().map(this::lastRpc).toList()));
    } else if (leader != null) {
      info.setFollowerInfo(
          FollowerInfoProto.newBuilder().setOutstandingOp(openRequests).setLeaderInfo(lastRpc(leader.toString())));
    }
    return info.build();
  }

  private ServerRpcProto lastRpc(String peerId) {
    return ServerRpcProto.newBuilder().setId(voter(peerId).getRaftPeerProto())
        .setLastRpcElapsedTimeMs(silentMs.getOrDefault(peerId, 0L)).build();
  }
}
