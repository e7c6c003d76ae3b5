package io.borough.verticles.storage.apply;

import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.MessageHold;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.statemachine.NewMessage;
import io.borough.verticles.statemachine.OutboxTotals;
import io.borough.verticles.statemachine.QueueChanges;
import io.borough.verticles.statemachine.TaskTotals;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.feed.FeedWindow;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.OutboxLayout;
import io.borough.verticles.storage.format.RunningDigest;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;

/**
 * Applies log entries to one database, and holds in memory what the database says of itself: how far it has applied the
 * log, the partitions that the shard holds, the error of the log's clock, the sessions, what expires, and the timers.
 *
 * <p>Threads: one at a time changes it; {@link #applied}, {@link #arc}, {@link #clockLagMs}, {@link #digests},
 * {@link #nextExpiryMs} and the times of {@link #timers} may be asked from any thread.
 */
public final class EntryApplier {
  private static final Logger LOG = EscapingLogger.of(EntryApplier.class);
  private static final List<CommandResult> APPLIED = only(Status.APPLIED);

  private final WriteOptions writes;
  private final SessionTable sessions;
  private final ReplyTable replies;
  private final ErasureTable erasures;
  private final RunningDigest digests = new RunningDigest();
  private final ExpiryIndex.All indexes;
  private final OutboxRecords outboxRecords;
  private final Journal taskRecords;
  private final ArcApplier arcs;
  private int format; // of the database
  private volatile AppliedState applied;
  private volatile long clockLagMs;
  private volatile long rangeDeletions;
  private volatile OutboxTotals outboxTotals;
  private volatile Map<String, TaskTotals> taskTotals;
  private volatile MessageHold.State hold = MessageHold.State.NONE;
  private volatile MessageHold.Position heldAt;
  private long changedIndex; // the entries after it were steps of holds
  private long lastChange;
  private boolean passedOver; // whether the field applied is ahead of the one on the disk

  private EntryApplier(WriteOptions writes, int format, AppliedState applied, ArcApplier arcs, long clockLagMs,
      SessionTable sessions, ReplyTable replies, ErasureTable erasures, ExpiryIndex.All indexes,
      OutboxRecords outboxRecords, Journal taskRecords) {
    this.writes = writes;
    this.format = format;
    this.applied = applied;
    this.changedIndex = applied.index();
    this.arcs = arcs;
    this.clockLagMs = clockLagMs;
    this.sessions = sessions;
    this.replies = replies;
    this.erasures = erasures;
    this.indexes = indexes;
    this.outboxRecords = outboxRecords;
    this.taskRecords = taskRecords;
  }

  /** Reads what a database says of itself. */
  public static EntryApplier of(GuardedRocksDb database, RocksSettings settings, SessionTable.Bounds bounds) {
    long timeMs = database.applied().timeMs();
    ReplyTable replies = database.use("read the replies in sessions", db -> ReplyTable.load(db, timeMs));
    ArcApplier arcs = new ArcApplier(database.arc(),
        Untrimmed.read(database.use("read the state of the split", db -> db.get(KeyLayout.UNTRIMMED_KEY))));
    EntryApplier loaded = new EntryApplier(settings.writes(), database.format(), database.applied(), arcs,
        database.clockLagMs(),
        database.use("read the sessions", db -> SessionTable.load(db, bounds)),
        replies, database.use("read the erasures", db -> ErasureTable.load(db, replies)),
        database.use("read what expires", db -> ExpiryIndex.All.load(db, settings.uncached())),
        new OutboxRecords(database.use("read a journal", db -> Journal.load(db, JournalLayout.OUTBOXES))),
        database.use("read a journal", db -> Journal.load(db, JournalLayout.TASKS)));
    loaded.outboxTotals = OutboxLayout.totalsOf(
        database.use("count messages", db -> loaded.outboxRecords.get(db, OutboxLayout.TOTALS_KEY)));
    loaded.taskTotals = database.use("count tasks", db -> TaskApplier.readTotals(db, loaded.taskRecords));
    loaded.hold = holdOf(database.use("read the hold of messages", db -> db.get(KeyLayout.HOLD_KEY)));
    byte[] unchanged = database.use("read the last change", db -> db.get(KeyLayout.UNCHANGED_KEY));
    long revision = loaded.applied.revision();
    loaded.lastChange = unchanged != null && ByteBuffer.wrap(unchanged).getLong(Long.BYTES) == revision
        ? ByteBuffer.wrap(unchanged).getLong() : revision;
    return loaded;
  }

  /**
   * Reads the value of {@link KeyLayout#HOLD_KEY}, which may be null.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static MessageHold.State holdOf(byte[] stored) {
    try {
      return stored == null ? MessageHold.State.NONE
          : RecordCodec.of(MessageHold.State.class).read(new WireReader(stored));
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the hold of messages is unreadable: " + e.getMessage(), e);
    }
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
      if (decoded instanceof LogEntry.Malformed || decoded.commands().stream().anyMatch(EncodedCommand::isMalformed)) {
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

  public AppliedState applied() {
    return applied;
  }

  /** Returns a revision after which feeds have no change. */
  public long lastChange() {
    return lastChange;
  }

  /** Returns the partitions that the shard holds; null when no entry has said it yet. */
  public Arc arc() {
    return arcs.arc();
  }

  /** Returns the state of a split while the store has records outside its arc; otherwise null. Any thread. */
  public Untrimmed untrimmed() {
    return arcs.untrimmed();
  }

  /** Returns how far the log's clock was behind the voters' when an entry last said it, in milliseconds. */
  public long clockLagMs() {
    return clockLagMs;
  }

  /** Returns the digests at the latest indexes at which replicas are compared, by ascending index. */
  public List<Digest> digests() {
    return digests.latest();
  }

  /** Returns how many ranges were deleted since the database was opened. Any thread. */
  public long rangeDeletions() {
    return rangeDeletions;
  }

  /** Returns the last step of a hold of messages. Any thread. */
  public MessageHold.State hold() {
    return hold;
  }

  /** Returns where the store was after the last step of a hold since it was opened, or null. Any thread. */
  public MessageHold.Position heldAt() {
    return heldAt;
  }

  public SessionTable sessions() {
    return sessions;
  }

  /** Returns the replies in sessions. Any thread. */
  public ReplyTable replies() {
    return replies;
  }

  /** Returns the erasures. Any thread. */
  public ErasureTable erasures() {
    return erasures;
  }

  /** Returns when the next entry or stored reply expires, by the log's clock, or {@link ExpiryIndex#NEVER}. */
  public long nextExpiryMs() {
    return Math.min(Math.min(indexes.entries().nextMs(), indexes.replies().nextMs()), replies.nextExpiryMs());
  }

  /** Returns the timers by the time at which they run next. */
  public ExpiryIndex timers() {
    return indexes.timers();
  }

  /** Returns the delayed messages by the time at which they are due. */
  public ExpiryIndex delayedMessages() {
    return indexes.messages();
  }

  /** Returns what the outboxes hold. Any thread. */
  public OutboxTotals outboxTotals() {
    return outboxTotals;
  }

  /** Returns how many tasks each queue has. Any thread. */
  public Map<String, TaskTotals> taskTotals() {
    return taskTotals;
  }

  /** See {@link Journal#isSettled}. Any thread. */
  public boolean isSettled(JournalLayout journal) {
    return journal(journal).isSettled();
  }

  /** Writes the changes of some journals to their own records. Changes nothing if that fails. */
  public void settle(RocksDB db, JournalLayout... journals) throws RocksDBException {
    for (JournalLayout each : journals) {
      if (!isSettled(each)) {
        RawWriteBatch changes = new RawWriteBatch(0);
        journal(each).settle(changes);
        changes.writeTo(db, writes);
      }
    }
  }

  private Journal journal(JournalLayout journal) {
    return journal == JournalLayout.OUTBOXES ? outboxRecords.journal() : taskRecords;
  }

  /**
   * Applies the entry after the last one: writes its changes, its results that are kept, and its index in one batch.
   *
   * @param entry the bytes of {@code decoded}
   * @param history gets the entry's record after the write, if the entry has taken a revision
   * @param onMessages called after the write, if the entry has added messages, with those that it has queued
   * @param onTasks called after the write, if the entry has changed tasks
   * @param runsTasks whether this replica reads each task soon, so that a journal of tasks would only add writes
   */
  public List<CommandResult> apply(RocksDB db, byte[] entry, LogEntry decoded, long term, long index,
      FeedWindow history, Consumer<List<NewMessage>> onMessages, Consumer<QueueChanges> onTasks,
      boolean runsTasks) throws RocksDBException {
    if (decoded instanceof LogEntry.Trim) { // it walks over the records in the database
      settle(db, JournalLayout.values());
    }
    long timeMs = Math.max(applied.timeMs(), decoded.timeMs()); // the log's clock never goes back
    sessions.begin(index, timeMs);
    replies.begin(index, timeMs);
    erasures.begin(index, dateMs(entry, timeMs));
    indexes.begin();
    List<EncodedCommand> commands = decoded.commands();
    CommandApplier applier = CommandApplier.begin(db, entry, commands, term, timeMs,
        LogEntry.timersMs(timeMs, clockLagMs), applied.revision(), sessions, replies, erasures, indexes,
        outboxRecords, taskRecords, taskTotals, arcs.arc());
    long before = applied.revision();
    FeedRecord.Builder recorded = history.isRecording() ? new FeedRecord.Builder(before, commands.size()) : null;
    applier.recordIn(recorded);
    RawWriteBatch changes = applier.batch();
    long changedBefore = changedIndex;
    changedIndex = index;
    List<CommandResult> outcomes = switch (decoded.kind()) {
      case COMMANDS -> applyCommands(applier, commands, timeMs);
      case EXPIRE -> List.of(applier.expire(((LogEntry.Expire) decoded).limit(), decoded.level()));
      case SPLIT -> appliedIf(arcs.split(changes, ((LogEntry.Split) decoded).split(), term, index));
      case SET_ARC -> {
        Arc arc = ((LogEntry.SetArc) decoded).arc();
        if (arcs.arc() == null && decoded.level() >= FeatureLevel.LEVEL_12) { // no split has copied this store
          erasures.setSearchArc(changes, arc);
        }
        arcs.set(changes, arc);
        yield APPLIED;
      }
      case SET_CLOCK_LAG -> {
        clockLagMs = ((LogEntry.SetClockLag) decoded).lagMs();
        changes.put(KeyLayout.CLOCK_LAG_KEY, KeyLayout.int64(clockLagMs));
        yield APPLIED;
      }
      case HOLD -> {
        changedIndex = changedBefore; // a step of a hold changes no data
        yield applyHold(changes, entry, ((LogEntry.Hold) decoded).step(), term, index, timeMs);
      }
      case TRIM -> applyTrim(db, applier, (LogEntry.Trim) decoded, term, index);
      case ERASURE -> {
        erasures.apply(db, changes, indexes, ((LogEntry.Erasure) decoded).step());
        yield APPLIED;
      }
      case SET_SEARCH_ARC -> {
        erasures.setSearchArc(changes, ((LogEntry.SetSearchArc) decoded).arc());
        yield APPLIED;
      }
      case UNSUPPORTED -> only(Status.UNSUPPORTED);
      case MALFORMED -> only(Status.MALFORMED);
    };
    long digest = RunningDigest.next(applied.digest(), index, entry, outcomes);
    AppliedState next = new AppliedState(term, index, applier.revision(), timeMs, digest,
        decoded.level() >= FeatureLevel.LEVEL_13 ? EntryDate.of(entry, EntryDate.NONE) : EntryDate.NONE);
    boolean mayDefer = decoded.level() >= FeatureLevel.LEVEL_12 && !(decoded instanceof LogEntry.Trim);
    replies.finish(changes, decoded.level() >= FeatureLevel.LEVEL_12);
    applier.finish(mayDefer, mayDefer && !runsTasks);
    changes.put(KeyLayout.APPLIED_KEY, next.toBytes());
    if (next.revision() > before) {
      noteRevision(applier, decoded.level());
    }
    if (format < KeyLayout.FORMAT && decoded.level() >= FeatureLevel.ENTRY_KINDS) {
      changes.put(KeyLayout.FORMAT_KEY, KeyLayout.format(KeyLayout.FORMAT));
      format = KeyLayout.FORMAT;
    }
    changes.writeTo(db, writes);
    rangeDeletions += changes.rangeDeletions();
    timers().written(db);
    if (decoded instanceof LogEntry.Trim) { // it removes pointers and records that are also kept in memory
      indexes.entries().written(db);
      delayedMessages().written(db);
      outboxRecords.clear();
    }
    digests.applied(applied, next);
    applied = next;
    passedOver = false;
    if (erasures.written()) {
      history.hide(erasures.open());
    }
    if (recorded != null && next.revision() > before) {
      history.append(recorded.build(entry, next, dateMs(entry, timeMs)));
    }
    if (applier.changedOutboxes() != null) {
      outboxesWritten(db, applier.changedOutboxes(), onMessages);
    }
    TaskApplier tasks = applier.changedTasks();
    if (tasks != null) {
      taskTotals = tasks.totals();
      onTasks.accept(tasks.changes());
    }
    arcs.written();
    return outcomes;
  }

  private long dateMs(byte[] entry, long timeMs) {
    return EntryDate.of(entry, LogEntry.timersMs(timeMs, clockLagMs));
  }

  /**
   * Records revisions without a change, so that a cursor before them outlives a crash. That of an idle view always has
   * one behind it: the write that has stored the cursor.
   */
  private void noteRevision(CommandApplier applier, int level) {
    if (applier.hasChanges() || level < FeatureLevel.LEVEL_12) {
      lastChange = applier.revision();
    } else {
      applier.batch().put(KeyLayout.UNCHANGED_KEY,
          ByteBuffer.allocate(2 * Long.BYTES).putLong(lastChange).putLong(applier.revision()).array());
    }
  }

  private List<CommandResult> applyCommands(CommandApplier applier, List<EncodedCommand> commands, long timeMs)
      throws RocksDBException {
    List<CommandResult> outcomes = new ArrayList<>(commands.size());
    for (EncodedCommand command : commands) {
      outcomes.add(applier.add(command, timeMs < hold.untilMs()));
    }
    return outcomes;
  }

  private List<CommandResult> applyHold(RawWriteBatch changes, byte[] entry, MessageHold step, long term, long index,
      long timeMs) {
    if (!hold.admits(step, timeMs)) {
      return only(Status.REFUSED);
    }
    long digest = RunningDigest.next(applied.digest(), index, entry, APPLIED);
    heldAt = new MessageHold.Position(term, index, applied.revision(), digest, dateMs(entry, timeMs), changedIndex);
    hold = new MessageHold.State(step.token(), step.step(), timeMs + step.forMs(), index);
    changes.put(KeyLayout.HOLD_KEY, WireWriter.bytesOf(hold));
    return APPLIED;
  }

  private List<CommandResult> applyTrim(RocksDB db, CommandApplier applier, LogEntry.Trim trim, long term, long index)
      throws RocksDBException {
    boolean counts = arcs.trim(applier.batch(), trim, term, index, new TrimApplier(db, applier, indexes));
    if (arcs.ends()) {
      erasures.trimmed(applier.batch(), arcs.arc());
    }
    return appliedIf(counts);
  }

  private static List<CommandResult> appliedIf(boolean counts) {
    return counts ? APPLIED : only(Status.REFUSED);
  }

  /** Returns the results of an entry that has no commands and takes no revision. */
  private static List<CommandResult> only(Status status) {
    return List.of(new CommandResult(status, 0));
  }

  private void outboxesWritten(RocksDB db, OutboxApplier changes, Consumer<List<NewMessage>> onMessages)
      throws RocksDBException {
    boolean hasMoreDelayed = changes.totals().delayed() > outboxTotals.delayed();
    delayedMessages().written(db);
    outboxTotals = changes.totals();
    if (hasMoreDelayed || !changes.added().isEmpty()) {
      onMessages.accept(changes.added());
    }
  }

  /** Notes, in memory only, that an entry without content was committed. */
  public void passOver(long term, long index) {
    applied = new AppliedState(term, index, applied.revision(), applied.timeMs(), applied.digest(), applied.dateMs());
    passedOver = true;
  }

  /**
   * Skips so many revisions, and forgets the hold of messages. No log entry records that, so it is only for the store
   * that all replicas of a new group copy.
   */
  public void leap(RocksDB db, long revisions) throws RocksDBException {
    applied = new AppliedState(applied.term(), applied.index(), Math.addExact(applied.revision(), revisions),
        applied.timeMs(), applied.digest(), applied.dateMs());
    db.put(writes, KeyLayout.APPLIED_KEY, applied.toBytes());
    lastChange = applied.revision();
    db.delete(writes, KeyLayout.UNCHANGED_KEY);
    db.delete(writes, KeyLayout.HOLD_KEY);
    hold = MessageHold.State.NONE;
  }

  /** Opens the purge that follows a split once more. Like {@link #leap}, it is only for the store of a new group. */
  public void reopenSplitPurge(RocksDB db) throws RocksDBException {
    RawWriteBatch changes = new RawWriteBatch(0);
    erasures.begin(applied.index(), LogEntry.timersMs(applied.timeMs(), clockLagMs));
    erasures.trimmed(changes, arcs.arc());
    changes.writeTo(db, writes);
    erasures.written();
  }

  /** Writes the index of entries that were passed over since the last write. */
  public void writePassedOver(RocksDB db) throws RocksDBException {
    if (passedOver) {
      db.put(writes, KeyLayout.APPLIED_KEY, applied.toBytes());
      passedOver = false;
    }
  }
}
