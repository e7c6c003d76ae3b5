package io.borough.verticles.raft.server;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.ShardId;
import io.borough.options.RaftOptions;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.folder.ReplicaContinuity;
import io.borough.verticles.raft.log.CopyRoom;
import io.borough.verticles.raft.log.KeptLog;
import io.borough.verticles.raft.log.LogFiles;
import io.borough.verticles.raft.snapshot.PartialSnapshots;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.borough.verticles.shard.replica.LogApplier;
import io.borough.verticles.shard.replica.ShardLog;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.shard.write.AppendedEntries;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;

/**
 * The Ratis state machine of one shard: applies committed entries to the shard's store, in log order.
 *
 * <p>Threads: the group's updater thread applies entries, and takes and installs snapshots. {@link #pause} runs on the
 * thread that receives a snapshot, and waits for the entry that is being applied. {@link #trim} runs on a worker.
 * The lock guards the store and the snapshots against all three.
 *
 * <p>When an entry cannot be applied, this replica fails and its listener closes it. Until then nothing more is
 * applied: a replica that skipped an entry would differ from the others for ever. The failure is not thrown to Ratis,
 * whose updater would close the group, too, and would loop for ever if the listener's close came first. A refused
 * command is no failure but a result like any other.
 */
public final class ShardStateMachine extends GroupStateMachine {
  private static final Logger LOG = EscapingLogger.of(ShardStateMachine.class);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);
  /** The log before the snapshot takes at most this part of the snapshot's size: sending the snapshot replaces it. */
  private static final int PRESERVED_SHARE = 8;
  /** It may take this part for any follower that catches up, and the {@link CopyRoom} for one that got a snapshot. */
  private static final int NEEDED_SHARE = 2;

  private final AppendedEntries appended = new AppendedEntries();
  private final ShardId shard;
  private final ShardStores stores;
  private final SnapshotSchedule schedule;
  private final int preserveLogEntries;
  private final long snapshotLogBytes;
  private final LogApplier applier;
  private final Runnable snapshotDue; // never waits
  private final Ticker ticker;
  private final SnapshotStore snapshots = new SnapshotStore();
  private final Object lock = new Object();

  private volatile ShardStore store; // null before it is opened; changed under the lock
  private long passed = -1; // the last index that Ratis has passed to this instance
  private long pausedNanos; // when this state machine was paused, if it is
  private volatile long installs; // changed under the lock
  private boolean snapshotAsked;
  private boolean closed;
  private Path logFolder;
  private volatile KeptLog kept;
  private long snapshotNanos; // when the last snapshot was taken
  private volatile ReplicaFootprint footprint = ReplicaFootprint.UNKNOWN;
  private volatile CopyRoom copyRoom = CopyRoom.ANY;

  public ShardStateMachine(ShardId shard, ShardStores stores, RaftOptions options, ReplicaClock clock,
      ShardLog.Listener listener, Runnable snapshotDue, Ticker ticker) {
    super(listener);
    this.shard = shard;
    this.stores = stores;
    this.snapshotDue = snapshotDue;
    this.ticker = ticker;
    this.snapshotNanos = ticker.nanos();
    this.schedule = new SnapshotSchedule(options.getSnapshotLogBytes(), MemoryPlan.of(ticker).heapBytes());
    this.preserveLogEntries = options.getPreserveLogEntries();
    this.snapshotLogBytes = options.getSnapshotLogBytes();
    this.applier = new LogApplier(clock, listener);
  }

  @Override
  public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
    super.initialize(server, groupId, storage);
    getLifeCycle().startAndTransition(() -> open(storage), IOException.class);
  }

  private void open(RaftStorage storage) throws IOException {
    synchronized (lock) {
      snapshots.init(storage);
      long snapshotIndex = snapshots.newestIndex();
      Path log = storage.getStorageDir().getCurrentDir().toPath();
      logFolder = log;
      kept = new KeptLog(log);
      store = ReplicaContinuity.open(
          shard, stores, storage.getStorageDir().getRoot().toPath(), snapshots.newestFolder(), log);
      ReplicaContinuity.check(shard, store, snapshotIndex, log);
      store.onWriteFailure(cause -> health().fail("its store could not be written", cause));
      snapshots.refresh(); // a damaged one was deleted
      if (store.appliedIndex() > snapshots.newestIndex()) {
        snapshotOnOpening(log);
      }
      applier.continueFrom(store);
      store.onReadFailure(health()::readFailed);
      passed = snapshots.newestIndex(); // Ratis continues after the snapshot, even when the store is ahead
      setLastAppliedTermIndex(storeIndex());
      assert checkIndices();
    }
  }

  /**
   * Takes a snapshot at the store's applied index, so that Ratis continues from there: it replays no entries, and
   * misses none if its log begins later.
   */
  private void snapshotOnOpening(Path log) throws IOException {
    try {
      snapshots.add(storeIndex(), folder -> checkpoint(folder));
    } catch (IOException e) {
      ReplicaContinuity.requireReplay(shard, snapshots.newestIndex(), log, e);
      LOG.warn("shard {}: no snapshot on opening, entries from {} are replayed", shard, snapshots.newestIndex() + 1, e);
    }
  }

  private TermIndex storeIndex() {
    return store.appliedIndex() < 0 ? TermIndex.INITIAL_VALUE
        : TermIndex.valueOf(store.appliedTerm(), store.appliedIndex());
  }

  /** Refuses a request that was not made by this process: only the process itself may write to the log. */
  @Override
  public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
    TransactionContext transaction = super.startTransaction(request);
    if (!(request.getMessage() instanceof EntryMessage)) {
      transaction.setException(new IOException("only the node itself writes to its log"));
    }
    return transaction;
  }

  @Override
  public TransactionContext preAppendTransaction(TransactionContext transaction) {
    if (transaction.getClientRequest().getMessage() instanceof EntryMessage entry) {
      entry.setTransaction(transaction);
      appended.add(entry);
    }
    return transaction;
  }

  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    List<CommandResult> outcomes = apply(entry.getTerm(), entry.getIndex(),
        entry.getStateMachineLogEntry().getLogData());
    applier.wakeReaders();
    if (health().hasFailed()) {
      return CompletableFuture.failedFuture(new IOException("the replica of shard " + shard + " has failed"));
    }
    appended.applied(entry.getTerm(), entry.getIndex(), outcomes);
    return CompletableFuture.completedFuture(Message.EMPTY);
  }

  private List<CommandResult> apply(long term, long index, ByteString entry) {
    synchronized (lock) {
      if (health().hasFailed() || isPaused()) {
        return List.of();
      }
      try {
        List<CommandResult> outcomes = applier.apply(term, index, EntryBytes.of(entry));
        advance(term, index);
        countBytes(entry.size());
        return outcomes;
      } catch (RuntimeException e) {
        health().fail("entry " + index + " was not applied", e);
        return List.of();
      }
    }
  }

  @Override
  public void notifyTermIndexUpdated(long term, long index) {
    synchronized (lock) {
      if (health().hasFailed() || isPaused()) {
        return;
      }
      try {
        applier.passOver(term, index);
        advance(term, index);
      } catch (RuntimeException e) {
        health().fail("entry " + index + " was not noted", e);
      }
    }
    applier.wakeReaders();
  }

  private void advance(long term, long index) {
    assert index <= passed + 1 || broken("shard " + shard + " gets entry " + index + " after entry " + passed);
    passed = Math.max(passed, index);
    if (index > getLastAppliedTermIndex().getIndex()) { // a lower index is a replay
      setLastAppliedTermIndex(TermIndex.valueOf(term, index));
    }
    assert index <= passed || broken("entry " + index + " is not noted as passed");
    assert checkIndices();
  }

  /**
   * Returns whether a snapshot is being installed. Entries are then skipped, because the snapshot contains them. If the
   * installation never ended, the skipped entries would be lost, so this replica fails after a while.
   */
  private boolean isPaused() {
    if (getLifeCycleState() != LifeCycle.State.PAUSED) {
      return false;
    }
    if (ticker.nanos() - pausedNanos > MAX_PAUSE_NANOS) {
      throw new IllegalStateException("shard " + shard + ": a snapshot was received but not installed");
    }
    return true;
  }

  private void countBytes(int bytes) {
    if (schedule.add(bytes) && !snapshotAsked) {
      snapshotAsked = true;
      snapshotDue.run();
    }
  }

  /** Notes that a requested snapshot has failed. It is requested again when as many bytes again have been applied. */
  public void snapshotFailed(Throwable cause) {
    LOG.warn("shard {}: no snapshot was taken, the log stays: {}", shard, Failures.messageOf(cause));
    synchronized (lock) {
      snapshotAsked = false;
      schedule.reset();
    }
  }

  /**
   * Takes a snapshot and purges the log. Returns no index to Ratis, which would purge by the number of entries alone.
   */
  @Override
  public long takeSnapshot() throws IOException {
    synchronized (lock) {
      snapshotAsked = false;
      if (isSteady() && store.appliedIndex() > snapshots.newestIndex()) {
        snapshot();
      }
    }
    purge();
    return RaftLog.INVALID_LOG_INDEX;
  }

  /** Returns whether snapshots may be changed. In a replay the store is ahead of what Ratis knows to be applied. */
  private boolean isSteady() {
    return !closed && !health().hasFailed() && getLifeCycleState() != LifeCycle.State.PAUSED
        && store.appliedIndex() <= passed;
  }

  private boolean snapshot() throws IOException {
    assert !closed && store.appliedIndex() == passed || broken("shard " + shard + " takes a snapshot in a replay");
    assert checkIndices();
    boolean taken = snapshots.add(storeIndex(), folder -> checkpoint(folder));
    schedule.reset();
    snapshotNanos = ticker.nanos();
    return taken;
  }

  /** Takes a snapshot, even of the same entry as the last one. Returns its index, or -1 when none can be taken now. */
  long renewSnapshot() throws IOException {
    synchronized (lock) {
      return isSteady() && snapshot() ? snapshots.newestIndex() : -1;
    }
  }

  /** Returns a number that changes when the installation of a snapshot begins, and when it ends. Any thread. */
  public long installs() {
    return installs;
  }

  /**
   * Frees the disk of what only the log and the snapshots hold. Takes a snapshot when that frees enough, even of the
   * same entry as the last one. Blocks.
   *
   * @param urgent whether a disk is full, so that smaller gains count
   * @param minAgeNanos no snapshot is taken when the last one is younger
   */
  public void trim(boolean urgent, long minAgeNanos) throws IOException {
    purge(); // first, because that needs no space
    Map<String, Long> tables = store.tableBytes();
    long storeBytes = sum(tables.values());
    LogFiles files = LogFiles.read(logFolder);
    long nextIndex = log().getNextIndex();
    long freedBytes = snapshots.bytesBesides(tables.keySet())
        + files.bytesAfter(purgeIndex(files, snapshots.newestIndex(), nextIndex, storeBytes))
        - files.bytesAfter(purgeIndex(files, appliedIndex(), nextIndex, storeBytes));
    if (SnapshotSchedule.freesEnough(freedBytes, storeBytes, urgent)) {
      synchronized (lock) {
        if (isSteady() && ticker.nanos() - snapshotNanos >= minAgeNanos) {
          snapshot();
        }
      }
      purge();
    }
    footprint =
        new ReplicaFootprint(sum(store.tableBytes().values()), snapshots.newestBytes(), LogFiles.read(logFolder));
  }

  private static long sum(Collection<Long> bytes) {
    return bytes.stream().mapToLong(Long::longValue).sum();
  }

  /** Deletes old snapshots, and files of the log that the newest one holds: the store has flushed their entries. */
  void purge() throws IOException {
    long snapshotIndex;
    synchronized (lock) {
      if (!isSteady()) {
        return; // a snapshot that is being installed may not be on the disk yet
      }
      snapshots.deleteOld();
      snapshotIndex = snapshots.newestIndex();
    }
    RaftLog log = log(); // used without the lock: threads of Ratis wait for that while they hold locks of Ratis
    if (log != null && log.isOpened()) {
      long index = purgeIndex(LogFiles.read(logFolder), snapshotIndex, log.getNextIndex(), snapshots.newestBytes());
      if (index >= 0) {
        assert index < snapshotIndex || broken("entry " + index + " is purged, and the snapshot has " + snapshotIndex);
        purgeLog(index);
      }
    }
  }

  /** Begins to delete the log's files up to an entry before the newest snapshot's last. Not under the lock. */
  void purgeLog(long index) {
    kept.keep(index);
    log().purge(index);
  }

  private long purgeIndex(LogFiles files, long snapshotIndex, long nextIndex, long snapshotBytes) {
    long neededBytes = snapshots.followers().copies().map(first -> copyRoom.bytesFor(files, first, nextIndex))
        .reduce(Math.max(snapshotLogBytes, snapshotBytes / NEEDED_SHARE), Math::max);
    return files.purgeIndex(snapshotIndex, nextIndex - preserveLogEntries, snapshotBytes / PRESERVED_SHARE,
        snapshots.followers().firstIndex(), neededBytes);
  }

  /** Returns whether a follower gets a snapshot from this replica, or catches up after one. Any thread. */
  public boolean isBeingCopied() {
    return snapshots.followers().copies().findAny().isPresent();
  }

  /** Sets how much of the log the next purges keep for such a follower. Any thread. */
  public void setCopyRoom(CopyRoom room) {
    copyRoom = room;
  }

  /** Returns what this replica had on its disk after the last {@link #trim}. Any thread. */
  public ReplicaFootprint footprint() {
    return footprint;
  }

  private void checkpoint(Path folder) throws IOException {
    try {
      store.checkpoint(folder);
    } catch (BoroughException e) {
      throw new IOException(e.getMessage(), e); // the log stays as it is; the replica goes on
    }
  }

  /** Prepares for installing a snapshot. If this fails, the log stays, and the leader sends the snapshot again. */
  @Override
  public void pause() {
    snapshots.received().sync();
    synchronized (lock) {
      if (getLifeCycleState() == LifeCycle.State.PAUSED) {
        return;
      }
      getLifeCycle().transition(LifeCycle.State.PAUSING);
      getLifeCycle().transition(LifeCycle.State.PAUSED);
      installs++;
      pausedNanos = ticker.nanos();
    }
  }

  @Override
  public void reinitialize() throws IOException {
    synchronized (lock) {
      snapshots.refresh();
      snapshots.dropChecksums();
      snapshots.syncNewest();
      SnapshotInfo received = snapshots.getLatestSnapshot();
      if (received == null) {
        throw new IOException("shard " + shard + ": the received snapshot is missing");
      }
      try {
        store.install(snapshots.newestFolder());
      } catch (BoroughException e) {
        health().fail("the snapshot " + received.getTermIndex() + " was not installed", e);
        return;
      }
      if (store.appliedIndex() != received.getIndex()) {
        throw new IOException("shard " + shard + ": the snapshot of " + received.getTermIndex() + " holds the state of "
            + store.appliedIndex());
      }
      applier.continueFrom(store);
      installs++;
      snapshots.received().forget(true);
      passed = store.appliedIndex();
      schedule.reset();
      setLastAppliedTermIndex(storeIndex());
      assert checkIndices();
      getLifeCycle().transition(LifeCycle.State.STARTING);
      getLifeCycle().transition(LifeCycle.State.RUNNING);
    }
    applier.wakeReaders();
  }

  @Override
  public void close() {
    failIfClosedBeforeConfiguration();
    stopCacheEviction();
    synchronized (lock) {
      closed = true;
      if (store != null) {
        store.close();
      }
    }
    listener().changed();
  }

  /**
   * Fails this replica if it is closed before a committed configuration. Ratis closes a replica that cannot store one,
   * and reports nothing. Only a failed replica is counted, and waits for its disk before it is reopened. May block.
   */
  private void failIfClosedBeforeConfiguration() {
    RaftLog log = log();
    long next = getLastAppliedTermIndex().getIndex() + 1;
    if (log == null || health().hasFailed() || next > log.getLastCommittedIndex()) {
      return;
    }
    try {
      LogEntryProto entry = log.get(next);
      if (entry != null && entry.hasConfigurationEntry()) {
        health().fail("its configuration could not be stored", new IOException("Ratis has stopped at entry " + next));
      }
    } catch (IOException | IllegalStateException e) { // the log is closed already
      LOG.debug("{}: entry {} cannot be read", getId(), next, e);
    }
  }

  /**
   * Fails this replica when its log has another entry at the index that its store has applied last. Called once, when
   * the group is open.
   */
  public void compareWith(RaftLog log) {
    applier.setLastOnOpening(log.getNextIndex() - 1);
    BoroughException difference = ReplicaContinuity.difference(shard, store, log);
    if (difference != null) {
      health().fail("its store is ahead of its log", difference);
    }
  }

  /** Returns the last applied index, or -1 when there is none. Any thread. */
  public long appliedIndex() {
    return getLastAppliedTermIndex().getIndex();
  }

  /** Returns the store, of which any thread may ask what {@link ShardStore} says; null before it is open. */
  public ShardStore store() {
    return store;
  }

  /** Returns the log that is kept for its backup; null before the replica is open. Any thread. */
  public KeptLog keptLog() {
    return kept;
  }

  /** Returns the received files of snapshots that are not installed. */
  public PartialSnapshots received() {
    return snapshots.received();
  }

  public LogApplier applier() {
    return applier;
  }

  @Override
  public StateMachineStorage getStateMachineStorage() {
    return snapshots;
  }

  @Override
  public SnapshotInfo getLatestSnapshot() {
    return snapshots.getLatestSnapshot();
  }

  /** The store, Ratis and the readers must know the same last entry, and no snapshot may be ahead or half installed. */
  private boolean checkIndices() {
    assert Thread.holdsLock(lock) && installs % 2 == 0 || broken("shard " + shard + " changes during an installation");
    return storeIndex().equals(getLastAppliedTermIndex()) && applier.appliedIndex() == appliedIndex()
        && snapshots.newestIndex() <= passed && passed <= appliedIndex()
        || broken("shard " + shard + ": the store is at " + storeIndex() + ", Ratis at " + getLastAppliedTermIndex()
            + " after " + passed + ", readers at " + applier.appliedIndex() + ", the snapshot at "
            + snapshots.newestIndex());
  }
}
