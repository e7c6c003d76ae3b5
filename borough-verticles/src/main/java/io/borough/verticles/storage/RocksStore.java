package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Deadline;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.WriteId;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.message.StorageMessages.ExportOpen;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.statemachine.SeedFolder;
import io.borough.verticles.statemachine.ShardStore.Reclaimed;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.apply.EntryApplier;
import io.borough.verticles.storage.apply.OpenImports;
import io.borough.verticles.storage.apply.SessionTable;
import io.borough.verticles.storage.apply.StoreMemory;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.compaction.StoreCompactor;
import io.borough.verticles.storage.compaction.TablePurge;
import io.borough.verticles.storage.feed.FeedQueries;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.feed.FeedSnapshotCursor;
import io.borough.verticles.storage.feed.FeedWindow;
import io.borough.verticles.storage.feed.FeedWindows;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.inventory.ExportCursor;
import io.borough.verticles.storage.outbox.FloorApplier;
import io.borough.verticles.storage.outbox.OutboxStore;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RocksFailures;
import io.borough.verticles.storage.rocks.RocksSettings;
import io.borough.verticles.storage.rocks.StoreFolder;
import io.borough.verticles.storage.rocks.StoreRecovery;
import io.borough.verticles.storage.timer.TimerQueries;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.FlushOptions;
import org.rocksdb.LiveFileMetaData;
import org.slf4j.Logger;

/**
 * Keeps one shard's data in RocksDB: applies the entries of the shard's log in order. {@link StoreReads} reads the
 * result.
 *
 * <p>Threads: changes exclude each other; reads come from any thread and run beside them. A read during an {@link
 * #install} is answered from the old or the new state, never from both.
 */
public final class RocksStore implements OutboxStore, TimerQueries.Store, FeedQueries.Store {
  private static final Logger LOG = EscapingLogger.of(RocksStore.class);

  private final ShardId shard;
  private final StoreReads reads;
  private final StoreFolder folder;
  private final RocksSettings settings;
  private final SessionTable.Bounds sessionBounds;
  private final ScanRegistry scans;
  private final WriteBuffers buffers;
  private final FeedWindow history;
  private final EntryApplier.Listeners listeners;
  private final Runnable onClose;
  private volatile GuardedRocksDb database; // replaced by an install
  private volatile long applierThread;
  private volatile EntryApplier entries; // of the database
  private volatile StoreCompactor compactor; // of the database
  private volatile BoroughException failure; // once set, nothing is applied or read any more
  private volatile Predicate<StorageException> stopsReplica = failed -> false;
  private volatile Consumer<BoroughException> onWriteFailure = failed -> { };
  private volatile Consumer<List<NewMessage>> onMessages; // null for none
  private volatile Consumer<QueueChanges> onTasks; // null for none
  private volatile Deadline holdEnd; // null until a hold is applied
  private volatile Runnable beforeClose = () -> { };
  private boolean closed;

  private RocksStore(ShardId shard, StoreFolder folder, RocksSettings settings, SessionTable.Bounds sessionBounds,
      ScanRegistry scans, WriteBuffers buffers, FeedWindows windows, Runnable onClose, GuardedRocksDb database) {
    this.shard = shard;
    this.reads = new StoreReads(shard, this);
    this.folder = folder;
    this.settings = settings;
    this.sessionBounds = sessionBounds;
    this.scans = scans;
    this.buffers = buffers;
    this.onClose = onClose;
    this.database = database;
    this.entries = load(database);
    this.compactor = new StoreCompactor(database, settings, memory()::rangeDeletions);
    this.history = windows.open(shard, folder.root(), revision(), this::arc, erasures(), entries.lastChange());
    this.listeners = new EntryApplier.Listeners(history, this::messagesAdded, this::tasksChanged);
    database.onWriteFailure(e -> writeFailed(database, e));
  }

  EntryApplier load(GuardedRocksDb from) {
    return new EntryApplier(this, from, settings, sessionBounds);
  }

  /** Returns the applier, whose fields may be read only while nothing is applied. */
  EntryApplier entries() {
    return entries;
  }

  public StoreMemory memory() {
    return entries.memory();
  }

  /** Returns the sessions. */
  SessionTable sessions() {
    return memory().sessions();
  }

  /**
   * Opens a shard's store as {@link io.borough.verticles.statemachine.ShardStores#open} says.
   *
   * @param sessionBounds must be the same on every replica, or the replicas would differ
   * @param scans the node's scans; those of this store end when it closes
   * @param onClose called once when the store has closed
   */
  static RocksStore open(ShardId shard, Path root, Path snapshot, RocksSettings settings,
      SessionTable.Bounds sessionBounds, ScanRegistry scans, WriteBuffers buffers, FeedWindows windows,
      Runnable onClose) {
    StoreFolder folder = StoreFolder.open(root);
    GuardedRocksDb database = new StoreRecovery(folder, settings).open(snapshot);
    try {
      return new RocksStore(shard, folder, settings, sessionBounds, scans, buffers, windows, onClose, database);
    } catch (BoroughException e) {
      database.close();
      throw e;
    }
  }

  @Override
  public synchronized List<CommandResult> apply(long term, long index, byte[] entry) {
    checkUsable();
    applierThread = Thread.currentThread().threadId();
    boolean done = false;
    try {
      if (memory().applied().covers(shard, term, index)) { // replayed after a restart
        done = true;
        return List.of();
      }
      LogEntry decoded = EntryApplier.decode(shard, index, entry); // before any command is applied: one may be damaged
      Arc before = arc();
      List<CommandResult> outcomes = database.use("apply entry " + index,
          db -> entries.apply(db, term, index, entry, decoded, listeners, onTasks != null));
      done = true;
      if (!Objects.equals(before, arc())) {
        history.arcChanged();
      }
      if (decoded instanceof LogEntry.Hold) {
        holdEnd = Deadline.after(settings.ticker(), Math.max(0, hold().untilMs() - timeMs()));
      }
      buffers.applied(entry.length);
      settings.applied().addEntry(decoded.commands().size(), database.countNewRecords());
      return outcomes;
    } catch (BoroughException e) {
      failure = RocksFailures.ofApply(e);
      throw failure;
    } finally {
      if (!done && failure == null) { // a replica that skips an entry would differ from the others for ever
        failure = ErrorCode.STORAGE_FAILED.failure("entry " + index + " of shard " + shard + " was not applied");
      }
    }
  }

  /** Returns the id of the thread that has applied the last entry, or 0. */
  long applierThread() {
    return applierThread;
  }

  @Override
  public synchronized void passOver(long term, long index) {
    if (!memory().applied().covers(shard, term, index)) {
      entries.passOver(term, index);
    }
  }

  @Override
  public void settle(JournalLayout... journals) {
    if (!Stream.of(journals).allMatch(memory()::isSettled)) {
      synchronized (this) {
        if (failure == null && !closed) { // otherwise the read fails, and memory may have a part of an entry
          database.use("write the journals of shard " + shard, db -> {
            entries.settle(db, journals);
            return null;
          });
        }
      }
    }
  }

  @Override
  public synchronized long settledRevision(JournalLayout journal) { // the monitor excludes an install
    settle(journal);
    return revision();
  }

  /** Rewrites all tables, and their list, which names keys. Only for a store that nothing else uses. */
  public synchronized void rewriteAll() {
    reopenPaused().rewrite(new byte[1], new byte[] {-1}); // paused, since it would skip another compaction's tables
    reopenPaused();
  }

  public long appliedDigest() {
    return memory().applied().digest();
  }

  /** See {@link FeedWindow#divertTo}. */
  public void divertHistory(Consumer<FeedRecord> consumer) {
    history.divertTo(consumer);
  }

  /** See {@link EntryApplier#reopenSplitPurge}. */
  public synchronized void reopenSplitPurge() {
    database.use("open a purge of shard " + shard, db -> {
      entries.reopenSplitPurge(db);
      return null;
    });
  }

  /** See {@link EntryApplier#leap}. */
  public synchronized void leap(long revisions) {
    database.use("skip revisions of shard " + shard, db -> {
      entries.leap(db, revisions);
      return null;
    });
    history.continueAt(revision());
  }

  @Override
  public long appliedIndex() {
    return memory().applied().index();
  }

  @Override
  public long appliedTerm() {
    return memory().applied().term();
  }

  @Override
  public long revision() {
    return memory().applied().revision();
  }

  @Override
  public long timeMs() {
    return memory().applied().timeMs();
  }

  @Override
  public List<Digest> digests() {
    return memory().digests();
  }

  @Override
  public long clockLagMs() {
    return memory().clockLagMs();
  }

  /** Returns the date that the store has kept of its last entry, or none. */
  public long dateMs() {
    return memory().applied().dateMs();
  }

  @Override
  public MessageHold.Position heldAt() {
    return memory().hold().position();
  }

  @Override
  public MessageHold.State hold() {
    return memory().hold().state();
  }

  @Override
  public boolean holdsMessages() {
    Deadline end = holdEnd;
    return end != null && !end.hasPassed();
  }

  @Override
  public Arc arc() {
    return memory().arc();
  }

  @Override
  public Untrimmed untrimmed() {
    return memory().untrimmed();
  }

  @Override
  public synchronized void seed() {
    Untrimmed split = untrimmed();
    SeedFolder seed = new SeedFolder(folder.root().toAbsolutePath().getParent(), split.number(), split.child());
    Path snapshot = seed.snapshot(split.term(), split.index());
    history.noteSplit();
    if (Files.exists(snapshot)) {
      return; // the entry was applied again after a crash, and the ring may count on this seed
    }
    Path unfinished = snapshot.resolveSibling("unfinished");
    try {
      DurableFiles.delete(seed.path());
      DurableFiles.createFolders(snapshot.getParent());
      writeCheckpoint(unfinished);
      history.seedFiles(seed.path());
      DurableFiles.move(unfinished, snapshot);
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("cannot write " + seed.path() + ": " + e, e);
    }
  }

  @Override
  public void ensureHeld(byte[] stored) {
    Arc held = memory().arc();
    if (held != null && !KeyLayout.isWithin(held, stored)) {
      throw ErrorCode.PARTITION_MOVED.failure("the partition does not belong to shard " + shard);
    }
  }

  @Override
  public void ensureHeld(FeedScope scope) {
    history.ensureHolds(scope);
  }

  @Override
  public long nextExpiryMs() {
    return memory().nextExpiryMs();
  }

  @Override
  public long nextTimerMs() {
    return memory().timers().nextMs();
  }

  @Override
  public ExpiryIndex timers() {
    return memory().timers();
  }

  @Override
  public List<OpenErasure> erasures() {
    return memory().erasures().open();
  }

  long erasedAt(String partition) {
    return memory().erasures().erasedAt(partition);
  }

  Arc searchArc() {
    return memory().erasures().searchArc();
  }

  @Override
  public boolean isImporting(String partition) {
    return memory().imports().has(partition);
  }

  /**
   * Throws if a read that has just ended may have met a part of an import.
   *
   * @param since the moment before the read, which is of the former database if a snapshot was installed meanwhile
   */
  void ensureWhole(String partition, OpenImports.Since since) {
    if (since.includes(partition) || isImporting(partition)) {
      throw ImportFlag.unfinished(partition);
    }
  }

  @Override
  public boolean isSettled(WriteId id) {
    return sessions().isSettled(id);
  }

  boolean isSweepDue() {
    return memory().erasures().isSweepDue();
  }

  @Override
  public long nextMessageMs() {
    return delayedMessages().nextMs();
  }

  @Override
  public ExpiryIndex delayedMessages() {
    return memory().delayedMessages();
  }

  @Override
  public OutboxTotals outboxTotals() {
    return memory().outboxTotals();
  }

  @Override
  public FloorApplier floors() {
    return memory().floors();
  }

  @Override
  public long markRevision() {
    return floors().markRevision();
  }

  @Override
  public void onMessages(Consumer<List<NewMessage>> listener) {
    onMessages = listener;
  }

  private void messagesAdded(List<NewMessage> added) {
    Consumer<List<NewMessage>> listener = onMessages;
    if (listener != null) {
      listener.accept(added);
    }
  }

  @Override
  public Map<String, TaskTotals> taskTotals() {
    return memory().taskTotals();
  }

  @Override
  public void onTasks(Consumer<QueueChanges> listener) {
    onTasks = listener;
  }

  private void tasksChanged(QueueChanges changes) {
    Consumer<QueueChanges> listener = onTasks;
    if (listener != null) {
      listener.accept(changes);
    }
  }

  @Override
  public synchronized void checkpoint(Path target) {
    writeCheckpoint(target);
    database.resumeCompactionsIfRoom(settings); // under load, snapshots may be far more frequent than reclaiming
  }

  private void writeCheckpoint(Path target) {
    checkUsable();
    database.use("make a checkpoint of shard " + shard, db -> {
      entries.settle(db, JournalLayout.values());
      entries.writePassedOver(db);
      db.createCheckpoint(target);
      return null;
    });
    try {
      StoreFolder.syncCheckpoint(target);
    } catch (IOException e) {
      throw ErrorCode.STORAGE_FAILED.failure("cannot sync " + target + ": " + e, e);
    }
  }

  /** Returns the bytes that a flush would free; 0 when the store has closed. Any thread. */
  long bufferedBytes() {
    try {
      return Math.max(0, database.use("measure the write buffer of shard " + shard,
          db -> db.getLongProperty("rocksdb.cur-size-active-mem-table")) - settings.emptyBufferBytes());
    } catch (BoroughException e) {
      return 0;
    }
  }

  /** Begins to write the write buffer to a table. Any thread: a failure is not that of the caller's store. */
  void beginFlush() {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
      database.use("flush shard " + shard, db -> {
        db.flush(flush);
        return null;
      });
    } catch (BoroughException e) { // the store has closed, or its next entry meets the same failure
      LOG.debug("A write buffer is not flushed: {}", e.getMessage());
    }
  }

  @Override
  public Reclaimed reclaim(long roomBytes, boolean urgent) {
    if (urgent) {
      history.yieldSpace();
    }
    if (failure != null) {
      return Reclaimed.NOTHING;
    }
    database.resumeCompactionsIfRoom(settings);
    return compactor.step(roomBytes, urgent, table -> rewrite(table.first(), table.last()));
  }

  @Override
  public Purge purge(Collection<String> partitions) throws IOException {
    Arc kept;
    synchronized (this) {
      checkUsable();
      settle(JournalLayout.values()); // a journal also has the messages and tasks that were removed
      folder.clean(); // what a failed installation has left
      history.deleteSaved(folder.root());
      kept = partitions.contains(OpenErasure.FOREIGN) ? storedArc() : null;
    }
    TablePurge tables = new TablePurge(database, settings, partitions, kept, this::rewrite);
    history.scrub(kept); // after the flush, or a restart would record the erased entries again
    return tables::advance;
  }

  /** Returns the shard's arc with the half of a split that is not trimmed, and may yet be abandoned. */
  private Arc storedArc() {
    Untrimmed split = untrimmed();
    return split == null ? arc() : new Arc(split.first(), split.last(), 0, List.of(), List.of());
  }

  /**
   * Compacts a range of stored keys. A database that has met a full disk refuses every compaction without space for
   * twice its input, however little of that is live, until it is opened again.
   */
  private void rewrite(byte[] first, byte[] last) {
    try {
      database.rewrite(first, last);
    } catch (StorageException e) {
      if (!RocksFailures.isCompactionTooLarge(e)) {
        throw e;
      }
      LOG.info("shard {}: the store has met a full disk, and is opened again to be compacted", shard);
      reopenPaused().rewrite(first, last); // paused, or the compaction that did not fit comes first
    }
  }

  /** Replaces the database by a checkpoint of itself. After a failure the database stays in use. */
  private synchronized GuardedRocksDb reopenPaused() {
    checkUsable();
    folder.clean(); // what an earlier attempt has left
    Path copy = folder.next();
    writeCheckpoint(copy);
    GuardedRocksDb next = GuardedRocksDb.openPaused(settings, copy);
    replaceBy(next);
    return next;
  }

  @Override
  public Map<String, Long> tableBytes() {
    return database.use("list the tables of shard " + shard, OverlaidRocksDb::getLiveFilesMetaData).stream()
        .collect(Collectors.toMap(GuardedRocksDb::nameOf, LiveFileMetaData::size));
  }

  @Override
  public long approximateBytes() {
    return onCurrent(current -> current.approximateBytes("measure shard " + shard));
  }

  @Override
  public synchronized void install(Path checkpoint) {
    if (closed) {
      throw ErrorCode.STORAGE_FAILED.failure("the store of shard " + shard + " is closed");
    }
    settings.tables().ensureWhole(checkpoint); // before it is opened, since an open database replaces its tables
    replaceBy(new StoreRecovery(folder, settings).openCopy(checkpoint));
  }

  private void replaceBy(GuardedRocksDb next) {
    EntryApplier installed;
    try {
      installed = load(next);
      folder.activate(next.folder());
    } catch (BoroughException e) {
      next.close();
      throw e; // the next open removes the folder
    }
    next.onWriteFailure(e -> writeFailed(next, e));
    GuardedRocksDb old = database;
    entries = installed; // before the database, so that a read of the new state is checked with the new arc
    database = next;
    compactor = new StoreCompactor(next, settings, installed.memory()::rangeDeletions);
    failure = null; // it was a failure of the replaced state
    history.continueAt(revision());
    old.close();
    scans.drop(old);
    try {
      folder.delete(old.folder());
    } catch (StorageException e) { // the new state is in use, and the next start removes the old one
      LOG.warn("The replaced database is not deleted yet: {}", e.getMessage());
    }
  }

  /** Sets what is called when the store has applied its last entry and can still be read. */
  void beforeClose(Runnable listener) {
    beforeClose = listener;
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      try {
        settle(JournalLayout.values()); // so that `borough verify` checks all messages and tasks
      } catch (StorageException e) { // the journals stay, and are read at the next start
        LOG.debug("The journals are not written: {}", e.getMessage());
      }
      beforeClose.run();
      closed = true;
      try {
        if (failure == null) {
          history.save(folder.root(), storedArc());
        }
        history.close();
        database.close();
        scans.drop(database);
      } finally {
        onClose.run();
      }
    }
  }

  private void checkUsable() {
    if (closed) {
      throw ErrorCode.STORAGE_FAILED.failure("the store of shard " + shard + " is closed");
    }
    if (failure != null) {
      throw ErrorCode.STORAGE_FAILED.failure(
          "shard " + shard + " stopped after an earlier failure: " + failure.getMessage(), failure);
    }
  }

  /** Returns the reads of this store, which stay valid across an {@link #install}. */
  public StoreReads reads() {
    return reads;
  }

  /** Opens an export of the current state. */
  public synchronized ExportCursor export(ExportOpen request, int pageBytes, BusId owner) {
    settle(JournalLayout.values()); // no entry is applied from here to the snapshot, so the counts belong to it
    return onCurrent(current -> new ExportCursor(current, request, pageBytes, owner, e -> failed(current, e)));
  }

  @Override
  public FeedSnapshotCursor feedSnapshot(FeedSnapshotOpen request, int pageBytes, BusId owner) {
    return onCurrent(current -> new FeedSnapshotCursor(current, request, pageBytes, owner, e -> failed(current, e)));
  }

  /** Compacts a range. May take hours, and ends early when the store closes. */
  void compact(String partition, Buffer from, Buffer to) {
    byte[] prefix = KeyLayout.prefix(partition);
    byte[] first = KeyLayout.key(prefix, from);
    byte[] end = KeyLayout.end(prefix, to);
    onCurrent(current -> {
      current.compact(first, end);
      return null;
    });
  }

  void cancelCompactions() {
    database.cancelCompactions();
  }

  @Override
  public <T> T onCurrent(Function<GuardedRocksDb, T> reading) {
    while (true) {
      BoroughException broken = failure;
      if (broken != null) {
        throw stopped(broken);
      }
      GuardedRocksDb current = database;
      try {
        return reading.apply(current);
      } catch (UnavailableException e) {
        if (e.code() != ErrorCode.NOT_LEADER || current == database) {
          throw e;
        }
      } catch (StorageException e) {
        throw failed(current, e);
      }
    }
  }

  /** Returns the exception for the caller of a read that failed in the storage. */
  BoroughException failed(GuardedRocksDb current, StorageException e) {
    if (current != database || !RocksFailures.isOfDisk(e) || !stopsReplica.test(e)) {
      return e;
    }
    failure = e;
    return stopped(e);
  }

  private BoroughException stopped(BoroughException cause) {
    return ErrorCode.NOT_LEADER.failure(
        "this node's replica of shard " + shard + " has stopped: " + cause.getMessage(), cause);
  }

  @Override
  public void onReadFailure(Predicate<StorageException> next) {
    stopsReplica = next;
  }

  /** Without this stop, every scan and compaction would fail until another entry comes, which a full disk prevents. */
  private void writeFailed(GuardedRocksDb current, BoroughException e) {
    if (current == database) {
      failure = e;
      onWriteFailure.accept(e);
    }
  }

  @Override
  public void onWriteFailure(Consumer<BoroughException> listener) {
    onWriteFailure = listener;
  }
}
