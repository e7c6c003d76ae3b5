package io.borough.verticles.raft.group;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.raft.peer.RaftPeers;
import io.borough.verticles.raft.server.RaftFailures;
import io.borough.verticles.raft.server.RatisServer;
import io.borough.verticles.raft.server.ReplicaHealth;
import io.borough.verticles.raft.server.SerialExecutor;
import io.borough.verticles.raft.server.ShardStateMachine;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.read.RaftReplica;
import io.borough.verticles.shard.replica.LeadershipTracker;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.RoleSnapshot;
import io.borough.verticles.shard.replica.VoterClocks;
import io.borough.verticles.shard.time.ClockLagProposer;
import io.borough.verticles.shard.time.InitialExpiry;
import io.borough.verticles.shard.time.LedShard;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.shard.time.TermClock;
import io.borough.verticles.shard.write.CommandBatcher;
import io.borough.verticles.shard.write.EntryGathering;
import io.borough.verticles.shard.write.InFlightEntry;
import java.util.Collection;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * One shard's open group on this node, with the writes that wait for it.
 *
 * <p>Thread: the event loop, except where a method says otherwise. There it reads only fields of Ratis that have no
 * lock; every call that may wait goes through {@link #executor}.
 */
public class HostedGroup implements RaftReplica, LedShard {
  /** Stands for the term of a replica that does not lead. */
  public static final long NO_TERM = -1;

  private static final long MAY_LACK = 100; // entries that a follower gets in a moment

  private final ShardId shard;
  private final UUID groupId;
  private final RatisServer server;
  private final RaftServer.Division division;
  private final ShardStateMachine stateMachine;
  private final LeadershipTracker leadership;
  private final Executor eventLoop;
  private final SerialExecutor executor;
  private final CommandBatcher batcher;
  private final TermClock clock;
  private final LastLogEntry lastEntry;
  private final Ticker ticker;
  private final PreVotes preVotes = new PreVotes();
  private final InitialExpiry initialExpiry;
  private boolean retiring;
  private boolean writable; // whether timers and tasks may write while this replica leads
  private boolean cutOff; // this replica leads, but no majority has replied for a while

  HostedGroup(ShardId shard, UUID groupId, RatisServer server, RaftServer.Division division,
      ShardStateMachine stateMachine, ReplicaClock heard, LeadershipTracker leadership, RaftConfig setup,
      VoterClocks clocks, EntryGathering gathering, Executor eventLoop, Executor workers) {
    this.shard = shard;
    this.groupId = groupId;
    this.server = server;
    this.division = division;
    this.stateMachine = stateMachine;
    this.leadership = leadership;
    this.eventLoop = eventLoop;
    this.ticker = setup.ticker();
    this.initialExpiry = new InitialExpiry(this, ticker);
    this.executor = new SerialExecutor(workers);
    this.lastEntry = LastLogEntry.of(division, executor, eventLoop, ticker);
    this.clock = new TermClock(setup.clock(), heard, this::appliedClockLagMs, () -> clocks.median(peers(), self()));
    this.batcher = new CommandBatcher(setup.options(), setup.features(), level -> clock.isSet(role().term())
        && (level < FeatureLevel.TIMERS || !ClockLagProposer.isUnrecorded(this)), this::enqueue, gathering, ticker);
  }

  @Override
  public ShardId shard() {
    return shard;
  }

  @Override
  public UUID groupId() {
    return groupId;
  }

  public RaftServer.Division division() {
    return division;
  }

  public ShardStateMachine stateMachine() {
    return stateMachine;
  }

  public ReplicaHealth health() {
    return stateMachine.health();
  }

  public CommandBatcher batcher() {
    return batcher;
  }

  @Override
  public boolean mayPropose() {
    return !retiring && role().ready();
  }

  @Override
  public boolean mayWrite() {
    return writable && mayPropose() && !isExpiring();
  }

  @Override
  public boolean isExpiring() {
    RoleSnapshot role = role();
    return role.ready() && initialExpiry.isPending(role.term());
  }

  public void setWritable(boolean next) {
    writable = next;
  }

  @Override
  public long nextExpiryMs() {
    return stateMachine.store().nextExpiryMs();
  }

  @Override
  public long nextTimerMs() {
    return stateMachine.store().nextTimerMs();
  }

  @Override
  public long appliedMs() {
    return stateMachine.store().timeMs();
  }

  @Override
  public long appliedClockLagMs() {
    return stateMachine.store().clockLagMs();
  }

  /** Returns the time that an entry gets which is proposed now. Any thread. */
  @Override
  public long clockMs() {
    return clock.nowMs(role().term());
  }

  public PreVotes preVotes() {
    return preVotes;
  }

  public LastLogEntry lastEntry() {
    return lastEntry;
  }

  @Override
  public Long clockLagMs() {
    return clock.lagMs(role().term());
  }

  @Override
  public void propose(LongFunction<byte[]> encoder, Runnable ended) {
    batcher.propose(encoder, ended);
  }

  /** Returns the executor for calls to Ratis that may wait; it keeps their order. */
  public SerialExecutor executor() {
    return executor;
  }

  public RoleSnapshot role() {
    return RoleSnapshot.now(division);
  }

  @Override
  public RaftPeerId self() {
    return division.getMemberId().getPeerId();
  }

  /** Returns whether the replica has stopped: because of its disk, or because it was removed from its group. */
  @Override
  public boolean isClosed() {
    return health().hasFailed() || division.getInfo().getLifeCycleState().isClosingOrClosed();
  }

  /** Returns whether the replica runs and its configuration names it, so that it votes. */
  public boolean isMember() {
    return !isClosed() && division.getInfo().getLifeCycleState().isRunning()
        && division.getRaftConf().getPeer(self()) != null;
  }

  public boolean isCutOff() {
    return cutOff;
  }

  /**
   * Notes whether this replica leads without replies from a majority for two election timeouts. Checks this only while
   * an entry has been in flight for longer than one election timeout, or when the replica is cut off already.
   */
  public void checkMajority(long electionTimeoutMs) {
    long inFlightNanos = ticker.nanos() - batcher.oldestFlightNanos();
    if (cutOff || inFlightNanos > TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs)) {
      cutOff = division.getInfo().isLeader() && !Quorum.repliedWithin(division, 2 * electionTimeoutMs);
    }
  }

  /** Returns whether a voter is this leader, or has replied to it within two election timeouts. */
  public boolean isLive(RaftPeerId voter, long electionTimeoutMs) {
    return voter.equals(self()) || Quorum.hasReplied(division, voter, 2 * electionTimeoutMs);
  }

  /** Returns whether a voter is live and has nearly all that is committed, so that it can log the next entries now. */
  public boolean keepsUp(RaftPeerId voter, long electionTimeoutMs) {
    long needed = commitIndex() - MAY_LACK;
    return voter.equals(self()) || isLive(voter, electionTimeoutMs) && division.getCommitInfos().stream().anyMatch(
        info -> info.getCommitIndex() >= needed && info.getServer().getId().equals(voter.toByteString()));
  }

  /**
   * Returns by how many entries the commit index that a voter has last reported is behind this leader's, or -1 when the
   * voter is not live. Any thread; does not wait.
   */
  public long lagOf(RaftPeerId voter, long electionTimeoutMs) {
    if (voter.equals(self())) {
      return 0;
    } else if (!isLive(voter, electionTimeoutMs)) {
      return -1;
    }
    long committed = commitIndex();
    return division.getCommitInfos().stream().filter(info -> info.getServer().getId().equals(voter.toByteString()))
        .mapToLong(info -> Math.max(0, committed - info.getCommitIndex())).findFirst().orElse(-1);
  }

  public boolean isRetiring() {
    return retiring;
  }

  /** Notes whether a transfer of leadership is under way, during which no writes are taken. */
  public void setRetiring(boolean next) {
    retiring = next;
  }

  @Override
  public long servingTerm() {
    RoleSnapshot role = role();
    return role.ready() && !initialExpiry.isPending(role.term()) ? role.term() : NO_TERM;
  }

  @Override
  public long commitIndex() {
    return division.getRaftLog().getLastCommittedIndex();
  }

  @Override
  public long appliedIndex() {
    return stateMachine.appliedIndex();
  }

  @Override
  public void awaitApplied(long index) {
    stateMachine.awaitApplied(index);
  }

  @Override
  public Quorum quorum() {
    return Quorum.of(division.getRaftConf());
  }

  @Override
  public void refuse(Inbound<?> message) {
    if (isExpiring()) {
      message.fail(ErrorCode.NO_QUORUM.failure("shard " + shard + "'s new leader is removing what has expired"));
    } else {
      leadership.refuse(this, message);
    }
  }

  public Collection<RaftPeer> peers() {
    return division.getRaftConf().getCurrentPeers();
  }

  public GroupState state() {
    RoleSnapshot role = role();
    RaftConfiguration conf = division.getRaftConf();
    boolean closed = isClosed();
    long commitIndex = closed ? -1 : commitIndex();
    return new GroupState(
        shard,
        groupId,
        closed ? RaftRole.CLOSED : roleOf(role, conf),
        role.ready(),
        role.term(),
        role.leader() == null ? null : RaftPeers.nodeIdOf(role.leader()),
        RaftPeers.nodeIdsOf(conf.getAllPeers()),
        conf.getPreviousPeers().isEmpty() && conf.getLogEntryIndex() >= 0 && conf.getLogEntryIndex() <= commitIndex,
        stateMachine.appliedIndex(),
        commitIndex);
  }

  private RaftRole roleOf(RoleSnapshot role, RaftConfiguration conf) {
    if (role.role() == null) {
      return RaftRole.LEARNER;
    }
    return switch (role.role()) {
      case LEADER -> RaftRole.LEADER;
      case CANDIDATE -> RaftRole.CANDIDATE;
      case FOLLOWER -> conf.getPeer(self()) == null ? RaftRole.LEARNER : RaftRole.FOLLOWER;
      default -> RaftRole.LEARNER; // Ratis's listeners, which Borough does not use
    };
  }

  private void enqueue(InFlightEntry entry) {
    try {
      executor.execute(() -> submit(entry));
    } catch (RejectedExecutionException e) { // later: failed() calls flush(), which is running
      eventLoop.execute(() -> batcher.failed(entry, RaftFailures.notDone(e)));
    }
  }

  /** Encodes the entry and passes it to Ratis, which may wait for locks and its log's queue. Runs on the executor. */
  private void submit(InFlightEntry entry) {
    CompletableFuture<RaftClientReply> reply;
    try {
      entry.encode(clockMs());
      reply = ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(server.entry(groupId, entry));
    } catch (Exception | Error e) { // an error too, or the shard takes no more writes
      reply = CompletableFuture.failedFuture(e);
    }
    reply.whenComplete((done, thrown) -> eventLoop.execute(() -> finish(entry, RaftFailures.of(done, thrown))));
  }

  private void finish(InFlightEntry entry, Throwable failure) {
    if (failure != null) {
      batcher.failed(entry, RaftFailures.ofWrite(failure, entry.isAppended()));
    } else {
      batcher.applied(entry);
    }
  }
}
