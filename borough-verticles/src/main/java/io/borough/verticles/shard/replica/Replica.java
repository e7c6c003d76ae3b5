package io.borough.verticles.shard.replica;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.read.RaftReplica;
import io.borough.verticles.shard.time.ClockLagProposer;
import io.borough.verticles.shard.time.InitialExpiry;
import io.borough.verticles.shard.time.LedShard;
import io.borough.verticles.shard.time.TermClock;
import io.borough.verticles.shard.write.CommandBatcher;
import io.borough.verticles.shard.write.EntryGathering;
import io.borough.verticles.shard.write.EntryOverlap;
import io.borough.verticles.shard.write.InFlightEntry;
import io.borough.verticles.statemachine.ShardStore;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * One shard's open replica on this node: its log, its store and clock, and the writes that wait for it.
 *
 * <p>Thread: the event loop, except where a method says otherwise. No method waits.
 */
public class Replica implements RaftReplica, LedShard, ShardLog.Proposer {
  /** Stands for the term of a replica that does not lead. */
  public static final long NO_TERM = -1;

  private static final long MAY_LACK = 100; // entries that a follower gets in a moment
  private static final long TIMELY_NANOS = TimeUnit.MILLISECONDS.toNanos(10); // as often as the clock is adjusted

  private final ShardId shard;
  private final UUID groupId;
  private final ShardLog log;
  private final LeadershipTracker leadership;
  private final CommandBatcher batcher;
  private final TermClock clock;
  private final Ticker ticker;
  private final InitialExpiry initialExpiry;
  private long timelyTerm = NO_TERM; // in which the last check found that writes need not await the time
  private long lastMistimedTurn;
  private long timelyNanos; // when that check was
  private boolean retiring;
  private boolean writable; // whether timers and tasks may write while this replica leads
  private boolean cutOff; // this replica leads, but no majority has replied for a while

  @SuppressWarnings("this-escape") // the parts only keep the reference; the one subclass is a test's
  protected Replica(ShardId shard, UUID groupId, ShardLog log, LeadershipTracker leadership, RaftConfig setup,
      VoterClocks clocks, EntryGathering gathering) {
    this.shard = shard;
    this.groupId = groupId;
    this.log = log;
    this.leadership = leadership;
    this.ticker = setup.ticker();
    this.initialExpiry = new InitialExpiry(this, ticker);
    this.clock = new TermClock(setup.clock(), log.applier().clock(), this::appliedClockLagMs, this::nextExpiryMs,
        new VoterClocks.OfReplica(clocks, this));
    this.batcher = new CommandBatcher(setup.options(), setup.features(), this::clockAllows, this::awaitsTime,
        partition -> store().isImporting(partition),
        entry -> log.submit(redacted(entry).dated(clock.dateMs(readyTerm())), this), gathering,
        new EntryOverlap(() -> clocks.roundTripNanos(peers())), ticker);
  }

  /**
   * Has an entry leave out the keys and values that cannot take effect. An arc that may still widen does not tell that,
   * and neither does a store that has not applied the earlier terms, whose entries may register a session.
   */
  protected InFlightEntry redacted(InFlightEntry entry) {
    ShardStore store = store();
    return entry.within(isUntrimmed() ? null : store.arc())
        .without(store.appliedTerm() >= role().term() ? store::isSettled : id -> false);
  }

  /** Returns whether this leader knows the time well enough for commands of a feature level. */
  public boolean clockAllows(int level) {
    long term = readyTerm();
    return clock.isSet(term) && !ClockLagProposer.isUnrecorded(this)
        && (level < FeatureLevel.TIMERS || !clock.doubtsLag(term));
  }

  /** See {@link TermClock#turnMs}. Any thread. */
  public long turnMs() {
    return clock.turnMs(readyTerm());
  }

  /**
   * Returns whether a delay could be wrong, because the log's time may jump, or the turn may have seen a wrong one.
   *
   * @param turn the number of the turn that writes; 0 or less for another write
   */
  public boolean mayMistimeDelay(long turn) {
    long term = readyTerm();
    if (clock.takeWrongGuess(term)) {
      lastMistimedTurn = batcher.lastTurn();
    }
    return turn > 0 && turn <= lastMistimedTurn || clock.mayMissOutage(term);
  }

  @Override
  public long timersMs() {
    return Math.min(LedShard.super.timersMs(), clock.earliestMs(readyTerm()));
  }

  /**
   * Returns whether this leader's writes must wait, because their delays or dates would be early: until the log has
   * the clock's lag, and briefly for the voters' clocks. The system shard never waits: nobody reads its dates, and
   * nodes find one another by it.
   *
   * <p>The check takes the voters' median several times, so a no holds for {@link #TIMELY_NANOS} within its term. A yes
   * is never kept, so that writes go on as soon as the lag is recorded.
   */
  public boolean awaitsTime() {
    long term = readyTerm();
    if (term == NO_TERM || shard.isSystem()) {
      return false;
    }
    long nanos = ticker.nanos();
    if (term == timelyTerm && nanos - timelyNanos < TIMELY_NANOS) {
      return false;
    }
    boolean awaits = ClockLagProposer.isUnrecorded(this) || clock.awaitsVoters(term);
    timelyTerm = awaits ? NO_TERM : term;
    timelyNanos = nanos;
    return awaits;
  }

  /** Returns the term for the clock, which must not be set from a store that lacks entries of former terms. */
  private long readyTerm() {
    RoleSnapshot role = role();
    return role.ready() ? role.term() : NO_TERM;
  }

  @Override
  public ShardId shard() {
    return shard;
  }

  @Override
  public UUID groupId() {
    return groupId;
  }

  public ShardLog log() {
    return log;
  }

  /** Returns the store, of which any thread may ask what {@link ShardStore} says. */
  public ShardStore store() {
    return log.applier().store();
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
    return writable && mayPropose() && !isExpiring() && !isUntrimmed();
  }

  /** Returns whether the store has records of another shard's partitions, so that timers, messages and tasks rest. */
  public boolean isUntrimmed() {
    return store().untrimmed() != null;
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
    return store().nextExpiryMs();
  }

  @Override
  public long nextTimerMs() {
    return store().nextTimerMs();
  }

  @Override
  public long appliedMs() {
    return store().timeMs();
  }

  @Override
  public long appliedClockLagMs() {
    return store().clockLagMs();
  }

  /** Returns the time that an entry gets which is proposed now. Any thread. */
  @Override
  public long clockMs() {
    return clock.nowMs(readyTerm());
  }

  @Override
  public long withheldMs() {
    return clock.withheldMs();
  }

  @Override
  public Long clockLagMs() {
    return clock.lagMs(readyTerm());
  }

  /** Returns the lag by which an import converts expiries, so that none is early. */
  public long importLagMs() {
    return LogEntry.isUnknownLag(appliedClockLagMs()) ? clock.leastLagMs(readyTerm())
        : ClockLagProposer.safeLagMs(this);
  }

  @Override
  public boolean mayTimersBeBehind() {
    return !clock.hasHadMedian(readyTerm()) || ClockLagProposer.isUnrecorded(this);
  }

  @Override
  public void propose(LongFunction<byte[]> encoder, Runnable ended) {
    batcher.propose(encoder, ended);
  }

  public RoleSnapshot role() {
    return log.role();
  }

  @Override
  public String self() {
    return log.self();
  }

  /** Returns whether the replica has stopped: because of its disk, or because it was removed from its group. */
  @Override
  public boolean isClosed() {
    return log.isClosed();
  }

  /** Names the failure of a worker's task on this replica's files, which may have been closed while the task waited. */
  public BoroughException failureOfTask(Throwable cause) {
    BoroughException failure = Failures.of(cause);
    return failure.code() == ErrorCode.STORAGE_FAILED && isClosed() && !log.hasFailed()
        ? ErrorCode.UNAVAILABLE.failure("the replica has stopped: " + Failures.messageOf(failure), failure) : failure;
  }

  /** Returns whether the replica runs and its configuration names it, so that it votes. */
  public boolean isMember() {
    return log.isMember();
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
      cutOff = role().leads() && !log.hasMajority(2 * electionTimeoutMs);
    }
  }

  /** Returns whether a voter is this leader, or has replied to it within two election timeouts. */
  public boolean isLive(String voter, long electionTimeoutMs) {
    return voter.equals(self()) || log.hasReplied(voter, 2 * electionTimeoutMs);
  }

  /** Returns whether a voter is live and has nearly all that is committed, so that it can log the next entries now. */
  public boolean keepsUp(String voter, long electionTimeoutMs) {
    long lag = lagOf(voter, electionTimeoutMs);
    return lag >= 0 && lag <= MAY_LACK;
  }

  /**
   * Returns by how many entries the commit index that a voter has last reported is behind this leader's, or -1 when the
   * voter is not live. Any thread; does not wait.
   */
  public long lagOf(String voter, long electionTimeoutMs) {
    if (voter.equals(self())) {
      return 0;
    } else if (!isLive(voter, electionTimeoutMs)) {
      return -1;
    }
    long committed = commitIndex();
    OptionalLong reported = log.commitIndexOf(voter);
    return reported.isEmpty() ? -1 : Math.max(0, committed - reported.getAsLong());
  }

  public boolean isRetiring() {
    return retiring;
  }

  /** Notes whether a transfer of leadership is under way, during which no writes are taken. */
  void setRetiring(boolean next) {
    retiring = next;
  }

  @Override
  public long servingTerm() {
    RoleSnapshot role = role();
    return role.ready() && !initialExpiry.isPending(role.term()) ? role.term() : NO_TERM;
  }

  @Override
  public long commitIndex() {
    return log.commitIndex();
  }

  @Override
  public long appliedIndex() {
    return log.applier().appliedIndex();
  }

  @Override
  public void awaitApplied(long index) {
    log.applier().awaitApplied(index);
  }

  @Override
  public Quorum quorum() {
    return log.quorum();
  }

  @Override
  public void refuse(Inbound<?> message) {
    if (isExpiring()) {
      message.fail(ErrorCode.NO_QUORUM.failure("shard " + shard + "'s new leader is removing what has expired"));
    } else {
      leadership.refuse(this, message);
    }
  }

  /** Returns the peer ids of the present voters. */
  public List<String> peers() {
    return quorum().current();
  }

  public GroupState state() {
    RoleSnapshot role = role();
    Quorum conf = quorum();
    Set<String> voters = conf.all();
    boolean closed = isClosed();
    boolean learns = role.role() == RaftRole.FOLLOWER && !voters.contains(self());
    long commitIndex = closed ? -1 : commitIndex();
    return new GroupState(shard, groupId, closed ? RaftRole.CLOSED : learns ? RaftRole.LEARNER : role.role(),
        role.ready(), role.term(), role.leader() == null ? null : PeerDirectory.nodeIdOf(role.leader()),
        PeerDirectory.nodeIdsOf(voters), conf.isSettled(commitIndex), appliedIndex(), commitIndex);
  }

  @Override
  public void ended(InFlightEntry entry, BoroughException failure) {
    if (failure != null) {
      batcher.failed(entry, failure);
    } else {
      batcher.applied(entry);
    }
  }
}
