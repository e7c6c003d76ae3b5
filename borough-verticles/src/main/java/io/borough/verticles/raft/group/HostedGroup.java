package io.borough.verticles.raft.group;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.raft.peer.RaftPeers;
import io.borough.verticles.raft.server.Elections;
import io.borough.verticles.raft.server.RaftFailures;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.ReplicaPurge;
import io.borough.verticles.raft.server.SerialExecutor;
import io.borough.verticles.raft.server.ShardStateMachine;
import io.borough.verticles.raft.server.VoterElection;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.replica.LogApplier;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.RoleSnapshot;
import io.borough.verticles.shard.replica.ShardLog;
import io.borough.verticles.shard.write.InFlightEntry;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * A replica's log as a group of Ratis.
 *
 * <p>Thread: as {@link ShardLog} says. It reads only fields of Ratis that have no lock; every call that may wait goes
 * through {@link #executor}.
 */
public final class HostedGroup implements ShardLog {
  private static final long SNAPSHOT_TIMEOUT_MS = 60_000;

  private final ShardId shard;
  private final RaftServer.Division division;
  private final ShardStateMachine stateMachine;
  private final Host host;
  private final SerialExecutor executor;
  private final LastLogEntry lastEntry;
  private final PreVotes preVotes = new PreVotes();
  private volatile Voters voters = new Voters(null, null);

  /**
   * What the groups of a node share.
   *
   * @param hurry see {@link ShardLog#hurry}
   * @param transferring waits for voters, which may hang, and holds up no write
   */
  record Host(RatisServer server, Elections elections, Runnable hurry, Executor eventLoop, Executor workers,
      Executor transferring, Ticker ticker) {}

  /** The configuration that was converted last. Each round of reads asks for it. */
  private record Voters(RaftConfiguration conf, Quorum quorum) {}

  HostedGroup(ShardId shard, RaftServer.Division division, ShardStateMachine stateMachine, Host host) {
    this.shard = shard;
    this.division = division;
    this.stateMachine = stateMachine;
    this.host = host;
    this.executor = new SerialExecutor(host.workers());
    this.lastEntry = LastLogEntry.of(division, executor, host.eventLoop(), host.ticker());
  }

  /** Returns the group of a replica that {@link HostedGroups} has opened; null for null. */
  public static HostedGroup of(Replica replica) {
    return replica == null ? null : (HostedGroup) replica.log();
  }

  public ShardId shard() {
    return shard;
  }

  public UUID groupId() {
    return division.getMemberId().getGroupId().getUuid();
  }

  public RaftServer.Division division() {
    return division;
  }

  public ShardStateMachine stateMachine() {
    return stateMachine;
  }

  public PreVotes preVotes() {
    return preVotes;
  }

  public LastLogEntry lastEntry() {
    return lastEntry;
  }

  /** Returns the executor for calls to Ratis that may wait; it keeps their order. */
  public SerialExecutor executor() {
    return executor;
  }

  @Override
  public String self() {
    return division.getMemberId().getPeerId().toString();
  }

  @Override
  public LogApplier applier() {
    return stateMachine.applier();
  }

  /**
   * For a leader, role and term belong together without a lock: a replica takes up a term before it becomes the term's
   * leader, and stops leading before it takes up the next term.
   */
  @Override
  public RoleSnapshot role() {
    DivisionInfo info = division.getInfo();
    long term = info.getCurrentTerm();
    boolean ready = info.isLeaderReady();
    RaftPeerId leader = info.getLeaderId();
    RaftPeerRole role = info.getCurrentRole();
    boolean running = info.getLifeCycleState().isRunning();
    boolean leads = running && role == RaftPeerRole.LEADER && info.getCurrentTerm() == term;
    return new RoleSnapshot(roleOf(role), ready && leads, term, leader == null ? null : leader.toString());
  }

  private static RaftRole roleOf(RaftPeerRole role) {
    return role == null ? RaftRole.LEARNER : switch (role) {
      case LEADER -> RaftRole.LEADER;
      case CANDIDATE -> RaftRole.CANDIDATE;
      case FOLLOWER -> RaftRole.FOLLOWER;
      default -> RaftRole.LEARNER; // Ratis's listeners, which Borough does not use
    };
  }

  @Override
  public void readRole(Consumer<RoleSnapshot> then) {
    executor.execute(() -> {
      RoleSnapshot role;
      synchronized (division) { // the lock under which Ratis changes role, term and leader
        role = role();
      }
      host.eventLoop().execute(() -> then.accept(role));
    });
  }

  @Override
  public Quorum quorum() {
    RaftConfiguration conf = division.getRaftConf(); // immutable
    Voters known = voters;
    if (known.conf() != conf) {
      known = new Voters(conf, RaftPeers.quorumOf(conf));
      voters = known;
    }
    return known.quorum();
  }

  @Override
  public boolean isMember() {
    return !isClosed() && division.getInfo().getLifeCycleState().isRunning()
        && division.getRaftConf().getPeer(division.getMemberId().getPeerId()) != null;
  }

  @Override
  public boolean isClosed() {
    return hasFailed() || division.getInfo().getLifeCycleState().isClosingOrClosed();
  }

  @Override
  public long commitIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public OptionalLong commitIndexOf(String voter) {
    return division.getCommitInfos().stream().filter(info -> info.getServer().getId().toStringUtf8().equals(voter))
        .mapToLong(info -> info.getCommitIndex()).findFirst();
  }

  @Override
  public boolean hasReplied(String voter, long withinMs) {
    return RaftPeers.hasReplied(division, RaftPeerId.valueOf(voter), withinMs);
  }

  @Override
  public boolean hasMajority(long withinMs) {
    RoleInfoProto role;
    try {
      role = division.getInfo().getRoleInfoProto();
    } catch (IllegalStateException e) {
      return true; // its term has just changed; LeadershipTracker notices that it stopped leading
    }
    if (role.getRoleElapsedTimeMs() < withinMs) {
      return true; // a majority has just voted for it
    }
    Set<String> replied = new HashSet<>();
    replied.add(self());
    for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
      if (follower.getLastRpcElapsedTimeMs() <= withinMs) {
        replied.add(follower.getId().getId().toStringUtf8());
      }
    }
    return quorum().isMajority(replied::contains);
  }

  @Override
  public void submit(InFlightEntry entry, Proposer proposer) {
    try {
      executor.execute(() -> submitNow(entry, proposer));
    } catch (RejectedExecutionException e) {
      host.eventLoop().execute(() -> proposer.ended(entry, RaftFailures.notDone(e)));
    }
  }

  /** Encodes the entry and passes it to Ratis, which may wait for locks and its log's queue. Runs on the executor. */
  private void submitNow(InFlightEntry entry, Proposer proposer) {
    CompletableFuture<RaftClientReply> reply;
    try {
      reply = ((RaftClientAsynchronousProtocol) division)
          .submitClientRequestAsync(host.server().entry(groupId(), entry, proposer.clockMs()));
    } catch (Exception | Error e) { // an error too, or the shard takes no more writes
      reply = CompletableFuture.failedFuture(e);
    }
    reply.whenComplete((done, thrown) -> host.eventLoop().execute(() -> {
      Throwable failure = RaftFailures.of(done, thrown);
      proposer.ended(entry, failure == null ? null : RaftFailures.ofWrite(failure, entry.isAppended()));
    }));
  }

  @Override
  public void hurry() {
    host.hurry().run();
  }

  @Override
  public Future<Void> transfer(String voter, long timeoutMs) {
    Promise<Void> passed = Promise.promise();
    VoterElection.begin(host.elections(), division, RaftPeerId.valueOf(voter), timeoutMs, host.transferring())
        .whenComplete((leads, failure) -> complete(passed, failure, Failures::of));
    return passed.future();
  }

  @Override
  public Future<Void> stand() {
    Promise<Void> stood = Promise.promise();
    host.transferring().execute(() -> {
      Exception failure = null;
      try {
        host.elections().stand(division);
      } catch (IOException | RuntimeException e) {
        failure = e;
      }
      complete(stood, failure, cause -> ErrorCode.UNAVAILABLE.failure(
          "the replica of shard " + shard + " does not stand for election: " + Failures.messageOf(cause), cause));
    });
    return stood.future();
  }

  @Override
  public Future<Void> changeVoters(Quorum expected, List<RingNode> next) {
    List<RaftPeer> current = List.copyOf(division.getRaftConf().getCurrentPeers());
    if (!RaftPeers.idsOf(current).equals(expected.current())) {
      return Future.failedFuture(ErrorCode.STALE_EPOCH.failure("the voters of shard " + shard + " have just changed"));
    }
    List<RaftPeer> wanted = RaftPeers.of(next);
    Promise<Void> changed = Promise.promise();
    executor.execute(() -> host.server().setConfiguration(groupId(), current, wanted)
        .whenComplete((reply, thrown) -> complete(changed, RaftFailures.of(reply, thrown), RaftFailures::ofChange)));
    return changed.future();
  }

  private void complete(Promise<Void> promise, Throwable failure, Function<Throwable, BoroughException> translate) {
    host.eventLoop().execute(() -> promise.complete(null, failure == null ? null : translate.apply(failure)));
  }

  /** Makes Ratis take a snapshot. After a failure, the state machine requests another one later. */
  void snapshot() {
    executor.execute(() -> host.server().snapshot(groupId(), SNAPSHOT_TIMEOUT_MS).whenComplete((reply, thrown) -> {
      Throwable failure = RaftFailures.of(reply, thrown);
      if (failure != null) {
        stateMachine.snapshotFailed(failure);
      }
    }));
  }

  @Override
  public void begin() {
    executor.execute(() -> host.elections().electAlone(division));
  }

  @Override
  public void fail(String what, Throwable cause) {
    stateMachine.health().fail(what, cause);
  }

  @Override
  public boolean hasFailed() {
    return stateMachine.health().hasFailed();
  }

  @Override
  public boolean isDamaged() {
    return stateMachine.health().isDamaged();
  }

  @Override
  public void stop() {
    executor.execute(division::close);
  }

  @Override
  public boolean linkEntries(long first, long last, Path folder) throws IOException {
    return stateMachine.keptLog().link(first, last, folder);
  }

  @Override
  public ShardStore.Purge purge(Collection<String> partitions, long index) {
    return new ReplicaPurge(division, host.server().folders(), partitions, index, host.ticker());
  }

  @Override
  public long installs() {
    return stateMachine.installs();
  }

  @Override
  public Footprint footprint() {
    return stateMachine.footprint();
  }
}
