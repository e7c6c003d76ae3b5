package io.borough.verticles.simulation.log;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.RingNode;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.raft.server.ReplicaFootprint;
import io.borough.verticles.shard.read.Quorum;
import io.borough.verticles.shard.replica.LogApplier;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.RoleSnapshot;
import io.borough.verticles.shard.replica.ShardLog;
import io.borough.verticles.shard.time.ClockLagProposer;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.shard.write.AppendedEntries;
import io.borough.verticles.shard.write.InFlightEntry;
import io.borough.verticles.simulation.log.RaftDisk.Entry;
import io.borough.verticles.simulation.log.RaftDisk.Snapshot;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.ReloadedState;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * Connects a real replica and its store to a {@link RaftMember}, with the failures that {@code RaftFailures} gives for
 * Ratis. A replica fails only by a fault of the {@link Disks}; any other failure ends the run.
 */
final class MemoryLog implements ShardLog, RaftMember.StateMachine {
  private static final int POLL_MS = 5;
  private static final int ENTRIES_PER_RELOAD = 32;
  private static final int MAX_PRESERVED = 40; // entries before a snapshot

  /** How long damage lasts. Other faults may meanwhile have taken the majority that a rebuild needs. */
  private static final long DAMAGE_MS = 15_000;

  private final MemoryLogVerticle host;
  private final UUID groupId;
  private final Listener listener;
  private final RandomGenerator random;
  private final ReplicaFiles files;
  private final LogApplier applier;
  private final RaftMember member;
  private final LogThread submitting;
  private final LogThread applying;
  private final int entriesPerSnapshot;
  private final AppendedEntries appended = new AppendedEntries();
  private final Queue<Pending> pending = new ArrayDeque<>(); // of the present leadership
  private UnaryOperator<byte[]> misapplied; // null while this replica applies its entries as they are
  private BoroughException failure; // null until this replica fails
  private long failedMs;
  private boolean stopped;

  private record Pending(InFlightEntry entry, long term, long index, Proposer proposer)
      implements AppendedEntries.Appended {}

  MemoryLog(MemoryLogVerticle host, UUID groupId, RaftGroup group, List<String> initialVoters, ReplicaFiles files,
      Listener listener) {
    RaftConfig config = host.config;
    this.host = host;
    this.groupId = groupId;
    this.listener = listener;
    this.random = group.random;
    this.files = files;
    this.entriesPerSnapshot = 100 << random.nextInt(6);
    this.submitting = new LogThread(group, host.life, () -> host.logs.submitDelay(config.nodeId()));
    this.applying = new LogThread(group, host.life, () -> host.logs.applyDelay(config.nodeId()));
    this.applier = new LogApplier(new ReplicaClock(config.clock()), listener);
    applier.continueFrom(files.store);
    this.member = new RaftMember(group, config.peerId(), initialVoters, host.life, config.options(), this);
    applier.setLastOnOpening(member.disk.lastIndex());
    member.trace("opens with its store at entry " + appliedIndex() + " and its log at " + member.disk.lastIndex());
  }

  @Override
  public void submit(InFlightEntry entry, Proposer proposer) {
    submitting.execute(() -> {
      byte[] content = entry.encode(proposer.clockMs());
      BoroughException refusal = member.isReady() && random.nextDouble() < host.logs.refusals()
          ? ErrorCode.OVERLOADED.failure("the log takes no entry now") : refusal();
      if (refusal != null) {
        host.onEventLoop(() -> proposer.ended(entry, refusal));
        return;
      }
      noteIfMisdated(content, proposer);
      Pending next = new Pending(entry, member.disk.term, member.disk.lastIndex() + 1, proposer);
      appended.add(next);
      pending.add(next);
      member.leading().append(content);
    });
  }

  private void noteIfMisdated(byte[] entry, Proposer proposer) {
    if (host.life.isSkewed() && proposer instanceof Replica replica && !replica.shard().isSystem()
        && (LogEntry.of(entry).timeMs() == 0 || LogEntry.isUnknownLag(replica.appliedClockLagMs())
            || EntryDate.of(entry, EntryDate.NONE) != EntryDate.NONE && replica.mayTimersBeBehind()
                && !ClockLagProposer.isUnrecorded(replica))) {
      host.logs.noteMisdatedEntry();
    } else if (proposer instanceof Replica replica && isDatedByLaterClock(entry, replica)) {
      host.logs.noteMisdatedEntry();
    }
  }

  /** Returns whether a leader without a median dates by the later of two clocks, and runs timers by the earlier. */
  private static boolean isDatedByLaterClock(byte[] entry, Replica replica) {
    long lagMs = LogEntry.timersMs(0, replica.appliedClockLagMs());
    return lagMs > 1_000 && !replica.shard().isSystem()
        && LogEntry.of(entry).timeMs() + lagMs - replica.timersMs() > 1_000
        && replica.clockLagMs() != null && Math.abs(replica.clockLagMs() - lagMs) < 1_000;
  }

  /** Returns why this replica cannot act as the leader, or null. */
  private BoroughException refusal() {
    if (isClosed()) {
      return ErrorCode.UNAVAILABLE.failure("the log is closed");
    } else if (member.leading() == null) {
      return ErrorCode.NOT_LEADER.failure("this replica does not lead");
    }
    return member.isReady() ? null : ErrorCode.NO_QUORUM.failure("the leader is not ready");
  }

  @Override
  public void committed() {
    int index = member.commitIndex();
    if (index > appliedIndex()) {
      applying.execute(() -> member.ifRunning(() -> apply(index)));
    }
  }

  private void apply(int index) {
    if (host.logs.disks().refuses(member.node)) {
      failWith(Disks.FAULT, ErrorCode.STORAGE_FAILED.failure(Disks.FAULT));
    }
    if (hasFailed() || index <= appliedIndex()) { // a snapshot may have arrived meanwhile
      return;
    }
    Entry entry = member.disk.entries.get(index);
    if (entry.content() == null) {
      applier.passOver(entry.term(), index);
      listener.changed();
    } else {
      boolean wasUntrimmed = files.store.untrimmed() != null;
      List<OpenErasure> erasures = files.store.erasures();
      byte[] content = misapplied == null ? entry.content() : misapplied.apply(entry.content());
      appended.applied(entry.term(), index, applier.apply(entry.term(), index, content));
      host.logs.erasures().applied(erasures, files.store);
      if (index % ENTRIES_PER_RELOAD == 0 && member.leading() != null) {
        ReloadedState.verify(files.store);
      }
      if (wasUntrimmed && files.store.untrimmed() == null && member.leading() != null) {
        StoreAudit.verifyTrimmed("shard " + member.group.shard, files.store,
            host.config.folder().resolveSibling("audit"));
      }
    }
    applier.wakeReaders();
    if (!pending.isEmpty() && pending.element().index() == index) {
      end(pending.remove(), null);
    }
    if (random.nextInt(entriesPerSnapshot) == 0) {
      files.snapshot(random.nextInt(MAX_PRESERVED));
    }
  }

  @Override
  public void changed() {
    while (member.leading() == null && !pending.isEmpty()) {
      end(pending.remove(), ErrorCode.LEADERSHIP_LOST.failure("the write was logged, and the leadership has ended"));
    }
    if (random.nextInt(10) > 0) { // Ratis reports most changes, and polls find the others
      listener.changed();
    }
  }

  private void end(Pending ended, BoroughException cause) {
    host.onEventLoop(() -> ended.proposer().ended(ended.entry(), cause));
  }

  @Override
  public boolean holdsBack(String peer) {
    return host.shards().fullDisks().isHeldBack(groupId, peer);
  }

  @Override
  public Snapshot install(Snapshot snapshot) {
    Snapshot copy = hasFailed() ? null : files.install(snapshot);
    if (copy != null) {
      applier.continueFrom(files.store);
      applier.wakeReaders();
    }
    return copy;
  }

  @Override
  public Future<Void> changeVoters(Quorum expected, List<RingNode> next) {
    Promise<Void> changed = Promise.promise();
    Completable<Void> done = (none, cause) -> host.onEventLoop(() -> changed.complete(none, cause));
    submitting.execute(() -> {
      if (member.isReady()) {
        member.leading().changeVoters(expected, next.stream().map(RingNode::peerId).toList(), done);
      } else {
        done.fail(refusal());
      }
    });
    return changed.future();
  }

  @Override
  public Future<Void> transfer(String voter, long timeoutMs) {
    Promise<Void> elected = Promise.promise();
    long term = member.disk.term;
    long untilMs = member.nowMs() + timeoutMs;
    AtomicBoolean asked = new AtomicBoolean();
    Vertx vertx = host.life.vertx();
    long polls = vertx.setPeriodic(1, POLL_MS, poll -> {
      String leader = role().leader();
      if (voter.equals(leader)) {
        elected.complete();
      } else if (leader != null && member.disk.term > term || member.nowMs() > untilMs) {
        elected.fail(ErrorCode.UNAVAILABLE.failure(voter + " has not taken the leadership over"));
      } else if (member.isReady() && member.leading().has(voter, member.disk.lastIndex()) && !asked.getAndSet(true)) {
        member.group.request(member, voter, other -> other.disk.term == term && other.stand(false), asked::set);
      }
    });
    return elected.future().andThen(ended -> vertx.cancelTimer(polls));
  }

  @Override
  public Future<Void> stand() {
    Promise<Void> stood = Promise.promise();
    member.after(0, () -> {
      member.follow(null);
      BoroughException refusal = member.stand(false) ? null : ErrorCode.UNAVAILABLE.failure("the replica is no voter");
      host.onEventLoop(() -> stood.complete(null, refusal));
    });
    return stood.future();
  }

  @Override
  public ShardStore.Purge purge(Collection<String> partitions, long index) {
    return new MemoryPurge(host, member, files, partitions, index);
  }

  @Override
  public boolean linkEntries(long first, long last, Path folder) throws IOException {
    boolean hasAll =
        !host.logs.lacksEntries && files.writeEntries((int) first, (int) last, folder, host.logs.keepsPurged);
    host.logs.hasLackedEntries |= !hasAll;
    return hasAll;
  }

  @Override
  public void stop() {
    if (!stopped) {
      stopped = true;
      member.close();
      files.close();
    }
  }

  @Override
  public void fail(String what, Throwable cause) {
    if (misapplied == null) {
      member.group.world.fail(new AssertionError(
          host.life + "'s replica of shard " + member.group.shard + " has failed: " + what, cause));
    }
    failWith(what, Failures.of(cause));
  }

  void failSoon(ErrorCode code) {
    host.life.execute(() -> failWith(Disks.FAULT, code.failure(Disks.FAULT)));
  }

  private void failWith(String what, BoroughException cause) {
    if (!isClosed()) {
      failure = cause;
      failedMs = member.nowMs();
      listener.failed(what, cause);
    }
  }

  void misapply(UnaryOperator<byte[]> change) {
    misapplied = change;
  }

  @Override
  public int appliedIndex() {
    return (int) applier.appliedIndex();
  }

  @Override
  public String self() {
    return member.self;
  }

  @Override
  public LogApplier applier() {
    return applier;
  }

  @Override
  public RoleSnapshot role() {
    return member.role();
  }

  @Override
  public void readRole(Consumer<RoleSnapshot> then) {
    RoleSnapshot role = role();
    host.onEventLoop(() -> then.accept(role));
  }

  @Override
  public Quorum quorum() {
    return member.quorum();
  }

  @Override
  public boolean isMember() {
    return !isClosed() && member.isVoter();
  }

  @Override
  public boolean isClosed() {
    return hasFailed() || !member.isRunning();
  }

  @Override
  public long commitIndex() {
    return member.commitIndex();
  }

  @Override
  public OptionalLong commitIndexOf(String voter) {
    return member.leading() == null ? OptionalLong.empty() : member.leading().commitIndexOf(voter);
  }

  @Override
  public boolean hasReplied(String voter, long withinMs) {
    return member.leading() != null && member.leading().hasReplied(voter, withinMs);
  }

  @Override
  public boolean hasMajority(long withinMs) {
    return member.leading() != null && member.leading().hasMajority(withinMs);
  }

  @Override
  public long installs() {
    return member.disk.installedIndex;
  }

  @Override
  public Footprint footprint() {
    return ReplicaFootprint.UNKNOWN;
  }

  @Override
  public boolean hasFailed() {
    return failure != null;
  }

  @Override
  public boolean isDamaged() {
    return hasFailed() && failure.code() == ErrorCode.CORRUPT_DATA && member.nowMs() - failedMs < DAMAGE_MS;
  }

  @Override
  public void hurry() {}

  @Override
  public void begin() {}
}
