package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.command.outbox.OutboxSweep;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireFormatException;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.storage.batch.CommittedEntry;
import io.borough.verticles.storage.batch.Journal;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.erasure.ErasureTable;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.feed.FeedWindow;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.outbox.OutboxApplier;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;

/**
 * Applies the committed entries of a shard's log to one database.
 *
 * <p>Every replica must reach the same state, and a crash must neither lose a part of an entry nor apply one twice. So
 * only the entry and the store decide what happens, and the entry's changes are written in one batch with its index.
 * {@link #apply} takes four steps:
 *
 * <ol>
 *   <li><b>Begin.</b> The entry gets its time, and the tables of the {@link StoreMemory} prepare for it.
 *   <li><b>Stage.</b> The applier for the entry's kind decides the results, and adds the changes to the batch.
 *   <li><b>Write.</b> The tables add their own records and the new applied state, and RocksDB takes the batch.
 *   <li><b>Publish.</b> Readers, feeds and the leader learn of the changes, which they can now find in the database.
 * </ol>
 *
 * <p>Changes of messages and tasks may be written to a {@link Journal} first. <i>Settling</i> a journal moves them to
 * their own records. A <i>trim</i> is an entry that deletes the other half's records after a split.
 *
 * <p>A refusal is a result, the same on every replica. An exception is a failure of this replica. It may leave a part
 * of the entry in memory, so the store applies nothing more.
 *
 * <p>Threads: any that holds the store's monitor. Raft's thread or an offline tool applies entries, while readers and
 * checkpoints settle the journals on their own threads. {@link #memory} needs no monitor.
 */
public final class EntryApplier {
  private static final Logger LOG = EscapingLogger.of(EntryApplier.class);
  private static final List<CommandResult> APPLIED = only(Status.APPLIED);

  /**
   * Those who learn of an entry after it is written.
   *
   * @param history gets the entry's record for feeds, if the entry has taken a revision
   * @param onMessages gets the messages that the entry has queued, if the entry has queued or delayed any
   * @param onTasks gets the changes of tasks, if the entry concerns tasks
   */
  public record Listeners(FeedWindow history, Consumer<List<NewMessage>> onMessages, Consumer<QueueChanges> onTasks) {}

  private final ShardStore store; // its monitor guards this applier
  private final WriteOptions writes;
  private final StoreMemory memory;
  private final LastChange lastChange;
  private int format; // the version of the database's layout
  private boolean passedOver; // whether the applied index in memory is ahead of the one in the database

  /** Loads the memory of a store's database. */
  public EntryApplier(ShardStore store, GuardedRocksDb database, RocksSettings settings, SessionTable.Bounds bounds) {
    this.store = store;
    this.writes = settings.writes();
    this.format = database.format();
    this.memory = new StoreMemory(database, settings, bounds);
    this.lastChange = new LastChange(database.use("read the last change", db -> db.get(KeyLayout.UNCHANGED_KEY)),
        memory.applied().revision());
  }

  public StoreMemory memory() {
    return memory;
  }

  /** Returns a revision after which feeds have no change. */
  public long lastChange() {
    return lastChange.revision();
  }

  /**
   * Decodes an entry of the log.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when it is damaged; {@code STORAGE_FAILED} when a
   *     later version has written it
   */
  public static LogEntry decode(ShardId shard, long index, byte[] entry) {
    try {
      LogEntry decoded = LogEntry.of(entry);
      if (hasMalformedPart(decoded)) {
        LOG.warn("shard {}: entry {} is undamaged, but its leader wrote something into it that no replica can read; "
            + "every replica refuses that and goes on", shard, index);
      }
      return decoded;
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("entry " + index + " of shard " + shard + ": " + e.getMessage(), e);
    } catch (RejectedException e) { // a later version reads it, and the store is intact until then
      throw ErrorCode.STORAGE_FAILED.failure("entry " + index + " of shard " + shard + ": " + e.getMessage(), e);
    }
  }

  private static boolean hasMalformedPart(LogEntry entry) {
    for (EncodedCommand command : entry.commands()) {
      if (command.isMalformed()) {
        return true;
      }
    }
    return entry instanceof LogEntry.Malformed;
  }

  /**
   * Applies the next entry. Returns a result for each of its commands, or a single result for an entry of another kind.
   *
   * @param runsTasks whether this replica reads each task soon, so that a journal of tasks would only add writes
   */
  public List<CommandResult> apply(OverlaidRocksDb db, long term, long index, byte[] bytes, LogEntry decoded,
      Listeners listeners, boolean runsTasks) throws RocksDBException {
    assert checkNext(index);
    CommittedEntry entry = begin(db, term, index, bytes, decoded);
    CommandApplier staged = CommandApplier.begin(db, entry, memory, listeners.history().isRecording());
    List<CommandResult> results = stage(db, entry, staged);
    assert staged.checkBatch(decoded.kind(), results);

    AppliedState next = entry.stateAfter(memory.applied(), staged.revision(), results);
    write(db, entry, staged, next, runsTasks);
    publish(db, entry, staged, next, listeners);
    assert memory.checkAtRest();
    return results;
  }

  private CommittedEntry begin(OverlaidRocksDb db, long term, long index, byte[] bytes, LogEntry decoded)
      throws RocksDBException {
    long timeMs = Math.max(memory.applied().timeMs(), decoded.timeMs());
    CommittedEntry entry =
        new CommittedEntry(term, index, bytes, decoded, timeMs, LogEntry.timersMs(timeMs, memory.clockLagMs()));
    if (entry.isTrim()) { // a trim walks over the database, and would miss the records that only a journal has
      settle(db, JournalLayout.values());
    }
    memory.begin(entry);
    return entry;
  }

  private List<CommandResult> stage(OverlaidRocksDb db, CommittedEntry entry, CommandApplier staged)
      throws RocksDBException {
    LogEntry decoded = entry.decoded();
    RawWriteBatch batch = staged.batch();
    return switch (decoded.kind()) {
      case COMMANDS -> stageCommands(staged, decoded.commands(), memory.hold().lastsAt(entry.timeMs()));
      case EXPIRE -> List.of(staged.expire(((LogEntry.Expire) decoded).limit(), decoded.level()));
      case HOLD -> stageHold(batch, entry, ((LogEntry.Hold) decoded).step());
      case SET_ARC -> stageArc(batch, entry, ((LogEntry.SetArc) decoded).arc());
      case SPLIT ->
          appliedIf(memory.arcs().split(batch, ((LogEntry.Split) decoded).split(), entry.term(), entry.index()));
      case TRIM -> stageTrim(db, staged, entry, (LogEntry.Trim) decoded);
      case SET_CLOCK_LAG -> {
        memory.setClockLag(batch, ((LogEntry.SetClockLag) decoded).lagMs());
        yield APPLIED;
      }
      case ERASURE -> {
        memory.erasures().apply(db, batch, memory.indexes(), ((LogEntry.Erasure) decoded).step());
        yield APPLIED;
      }
      case SET_SEARCH_ARC -> {
        memory.erasures().setSearchArc(batch, ((LogEntry.SetSearchArc) decoded).arc());
        yield APPLIED;
      }
      case SWEEP -> stageSweep(db, batch, entry, ((LogEntry.Sweep) decoded).step());
      case UNSUPPORTED -> only(Status.UNSUPPORTED);
      case MALFORMED -> only(Status.MALFORMED);
    };
  }

  private static List<CommandResult> stageCommands(CommandApplier staged, List<EncodedCommand> commands,
      boolean holdsMessages) throws RocksDBException {
    List<CommandResult> results = new ArrayList<>(commands.size());
    for (EncodedCommand command : commands) {
      results.add(staged.add(command, holdsMessages));
    }
    return results;
  }

  private List<CommandResult> stageHold(RawWriteBatch batch, CommittedEntry entry, MessageHold step) {
    AppliedState before = memory.applied();
    return appliedIf(memory.hold().apply(batch, entry, step, entry.stateAfter(before, before.revision(), APPLIED)));
  }

  /** No floor rises during a hold: it could pass a message that is still in the checkpoint of its sender. */
  private List<CommandResult> stageSweep(OverlaidRocksDb db, RawWriteBatch batch, CommittedEntry entry,
      OutboxSweep step) throws RocksDBException {
    return appliedIf(!memory.hold().lastsAt(entry.timeMs())
        && memory.floors().apply(db, batch, step, memory.untrimmed() == null ? memory.arc() : null));
  }

  private List<CommandResult> stageArc(RawWriteBatch batch, CommittedEntry entry, Arc arc) {
    // No split has copied a store that gets its first arc, so erasures need not search other shards for its bytes.
    if (memory.arc() == null && entry.hasLevel(FeatureLevel.LEVEL_12)) {
      memory.erasures().setSearchArc(batch, arc);
    }
    memory.arcs().set(batch, arc);
    return APPLIED;
  }

  private List<CommandResult> stageTrim(OverlaidRocksDb db, CommandApplier staged, CommittedEntry entry,
      LogEntry.Trim trim) throws RocksDBException {
    assert journalsAreSettled() || broken("a journal hides records from a trim");
    TrimApplier records = new TrimApplier(db, staged, memory.indexes());
    boolean isAccepted = memory.arcs().trim(staged.batch(), trim, entry.term(), entry.index(), records);
    if (memory.arcs().ends()) { // the other half's records are deleted, but the files still have their bytes
      memory.erasures().trimmed(staged.batch(), memory.arc());
    }
    return appliedIf(isAccepted);
  }

  private static List<CommandResult> appliedIf(boolean isAccepted) {
    return isAccepted ? APPLIED : only(Status.REFUSED);
  }

  /** Returns the results of an entry that has no commands and takes no revision. */
  private static List<CommandResult> only(Status status) {
    return List.of(new CommandResult(status, 0));
  }

  private void write(OverlaidRocksDb db, CommittedEntry entry, CommandApplier staged, AppliedState next,
      boolean runsTasks) throws RocksDBException {
    RawWriteBatch batch = staged.batch();
    boolean mayShareReplies = entry.hasLevel(FeatureLevel.LEVEL_12);
    boolean mayJournalMessages = entry.hasLevel(FeatureLevel.LEVEL_12) && !entry.isTrim();
    boolean mayJournalTasks = mayJournalMessages && !runsTasks;
    memory.replies().finish(batch, mayShareReplies);
    staged.finish(mayJournalMessages, mayJournalTasks);
    batch.put(KeyLayout.APPLIED_KEY, next.toBytes());
    if (staged.tookRevision()) {
      lastChange.note(batch, entry, next.revision(), staged.hasChanges());
    }
    if (format < KeyLayout.FORMAT && entry.hasLevel(FeatureLevel.ENTRY_KINDS)) {
      batch.put(KeyLayout.FORMAT_KEY, KeyLayout.format(KeyLayout.FORMAT));
      format = KeyLayout.FORMAT;
    }
    batch.writeTo(db, writes);
    passedOver = false;
    assert !entry.isTrim() || journalsAreSettled() || broken("a trim has left changes in a journal");
  }

  private void publish(OverlaidRocksDb db, CommittedEntry entry, CommandApplier staged, AppliedState next,
      Listeners listeners) throws RocksDBException {
    memory.written(db, entry, staged.batch(), next);
    publishToFeeds(entry, staged, next, listeners.history());
    if (staged.changedOutboxes() != null) {
      publishMessages(db, staged.changedOutboxes(), listeners.onMessages());
    }
    if (staged.changedTasks() != null) {
      memory.setTaskTotals(staged.changedTasks().totals());
      listeners.onTasks().accept(staged.changedTasks().changes());
    }
    memory.arcs().written(); // this comes last, because the leader reads the totals as soon as a trim has ended
  }

  private void publishToFeeds(CommittedEntry entry, CommandApplier staged, AppliedState next, FeedWindow history) {
    boolean erasuresChanged = memory.erasures().written();
    if (erasuresChanged) {
      history.hide(memory.erasures().open());
    }
    if (staged.recorded() != null && staged.tookRevision()) {
      FeedRecord record = staged.recorded().build(entry.bytes(), next, entry.dateMs());
      assert record.hasChanges() == staged.hasChanges() && (!record.hasChanges() || lastChange() == next.revision())
          || broken("the history and the store disagree on whether entry " + entry.index() + " has a change");
      history.append(record);
    }
  }

  private void publishMessages(OverlaidRocksDb db, OutboxApplier outboxes, Consumer<List<NewMessage>> onMessages)
      throws RocksDBException {
    boolean hasMoreDelayed = outboxes.totals().delayed() > memory.outboxTotals().delayed();
    memory.delayedMessages().written(db);
    memory.setOutboxTotals(outboxes.totals());
    if (outboxes.hasMarks()) {
      memory.floors().marksWritten(memory.applied().revision());
    }
    if (hasMoreDelayed || !outboxes.added().isEmpty()) {
      onMessages.accept(outboxes.added());
    }
  }

  /** Notes, in memory only, that one of Raft's own entries was committed. Such an entry has nothing to apply. */
  public void passOver(long term, long index) {
    assert checkNext(index);
    AppliedState last = memory.applied();
    memory.advanceTo(new AppliedState(term, index, last.revision(), last.timeMs(), last.digest(), last.dateMs()));
    passedOver = true;
  }

  /** Writes the index of the entries that were passed over since the last write, so that a checkpoint has it. */
  public void writePassedOver(OverlaidRocksDb db) throws RocksDBException {
    assert checkMonitor();
    if (passedOver) {
      db.put(writes, KeyLayout.APPLIED_KEY, memory.applied().toBytes());
      passedOver = false;
    }
  }

  /** Writes the changes of some {@link Journal}s to their own records. Changes nothing if that fails. */
  public void settle(OverlaidRocksDb db, JournalLayout... journals) throws RocksDBException {
    assert checkMonitor();
    for (JournalLayout layout : journals) {
      Journal journal = memory.journal(layout);
      if (!journal.isSettled()) {
        RawWriteBatch batch = new RawWriteBatch(0);
        journal.settle(batch);
        batch.writeTo(db, writes);
      }
      assert journal.checkAtRest();
    }
  }

  /**
   * Skips a number of revisions, and forgets the hold of messages. No log entry records that, so it is only for the
   * store that all replicas of a new group copy.
   */
  public void leap(OverlaidRocksDb db, long revisions) throws RocksDBException {
    assert checkMonitor();
    AppliedState last = memory.applied();
    long revision = Math.addExact(last.revision(), revisions);
    memory.advanceTo(
        new AppliedState(last.term(), last.index(), revision, last.timeMs(), last.digest(), last.dateMs()));
    db.put(writes, KeyLayout.APPLIED_KEY, memory.applied().toBytes());
    lastChange.leapTo(db, writes, revision);
    memory.hold().forget(db, writes);
  }

  /** Opens the purge that follows a split once more. Like {@link #leap}, it is only for the store of a new group. */
  public void reopenSplitPurge(OverlaidRocksDb db) throws RocksDBException {
    assert checkMonitor();
    ErasureTable erasures = memory.erasures();
    RawWriteBatch batch = new RawWriteBatch(0);
    erasures.begin(memory.applied().index(), LogEntry.timersMs(memory.applied().timeMs(), memory.clockLagMs()));
    erasures.trimmed(batch, memory.arc());
    batch.writeTo(db, writes);
    erasures.written();
  }

  private boolean checkMonitor() {
    return Thread.holdsLock(store) || broken(Thread.currentThread().getName() + " changes a store without its monitor");
  }

  private boolean checkNext(long index) {
    assert checkMonitor();
    return index > memory.applied().index() || broken("entry " + index + " follows " + memory.applied());
  }

  private boolean journalsAreSettled() {
    return memory.isSettled(JournalLayout.OUTBOXES) && memory.isSettled(JournalLayout.TASKS);
  }
}
