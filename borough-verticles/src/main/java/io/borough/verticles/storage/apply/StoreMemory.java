package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.RaftMessages.Digest;
import io.borough.impl.topology.Arc;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.batch.CommittedEntry;
import io.borough.verticles.storage.batch.EmptyRanges;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.batch.Journal;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.erasure.ErasureTable;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.RunningDigest;
import io.borough.verticles.storage.outbox.FloorApplier;
import io.borough.verticles.storage.outbox.HoldApplier;
import io.borough.verticles.storage.outbox.MessageFloors;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.outbox.OutboxRecords;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import io.borough.verticles.storage.task.TaskApplier;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDBException;

/**
 * What a store keeps in memory about one database, so that neither an entry nor the leader has to read it from disk:
 * how far the log is applied, the shard's arc, the sessions, what expires next, and the totals of messages and tasks.
 * It is loaded when the database is opened, and the {@link EntryApplier} changes the two together.
 *
 * <p>Threads: any may call the public methods. The other methods belong to the thread that applies.
 */
public final class StoreMemory {
  /** Assertions recount a table only while it has at most so many items, so that an entry's cost stays bounded. */
  static final int MAX_RECOUNTED = 16;

  private final SessionTable sessions;
  private final ReplyTable replies;
  private final ErasureTable erasures;
  private final OpenImports imports;
  private final ExpiryIndex.All indexes;
  private final OutboxRecords outboxRecords;
  private final Journal taskRecords;
  private final ArcApplier arcs;
  private final HoldApplier hold;
  private final FloorApplier floors;
  private final RunningDigest digests = new RunningDigest();
  private final EmptyRanges emptyRanges = new EmptyRanges();
  private volatile AppliedState applied;
  private volatile long clockLagMs;
  private volatile long rangeDeletions;
  private volatile OutboxTotals outboxTotals;
  private volatile Map<String, TaskTotals> taskTotals;

  StoreMemory(GuardedRocksDb database, RocksSettings settings, SessionTable.Bounds bounds) {
    applied = database.applied();
    clockLagMs = database.clockLagMs();
    replies = database.use("read the replies in sessions", db -> ReplyTable.load(db, applied.timeMs()));
    arcs = new ArcApplier(database.arc(),
        Untrimmed.read(database.use("read the state of the split", db -> db.get(KeyLayout.UNTRIMMED_KEY))));
    sessions = database.use("read the sessions", db -> SessionTable.load(db, bounds));
    erasures = database.use("read the erasures", db -> ErasureTable.load(db, replies::oldestIndex));
    imports = database.use("read the open imports", OpenImports::load);
    indexes = database.use("read what expires", db -> ExpiryIndex.All.load(db, settings.uncached()));
    outboxRecords = new OutboxRecords(database.use("read a journal", db -> Journal.load(db, JournalLayout.OUTBOXES)));
    taskRecords = database.use("read a journal", db -> Journal.load(db, JournalLayout.TASKS));
    outboxTotals =
        OutboxLayout.totalsOf(database.use("count messages", db -> outboxRecords.get(db, OutboxLayout.TOTALS_KEY)));
    taskTotals = database.use("count tasks", db -> TaskApplier.readTotals(db, taskRecords));
    byte[] storedHold = database.use("read the hold of messages", db -> db.get(KeyLayout.HOLD_KEY));
    hold = new HoldApplier(HoldApplier.stateOf(storedHold), applied.index());
    byte[] storedFloors = database.use("read the floors of messages", db -> db.get(OutboxLayout.FLOORS_KEY));
    byte[] storedSkipped = database.use("read the skipped numbers", db -> db.get(OutboxLayout.SKIPPED_KEY));
    floors = new FloorApplier(MessageFloors.of(storedFloors), OutboxLayout.numberOf(storedSkipped), applied.revision());
  }

  public AppliedState applied() {
    return applied;
  }

  /** Returns the partitions that the shard holds; null when no entry has said it yet. */
  public Arc arc() {
    return arcs.arc();
  }

  /** Returns the state of a split while the store has records outside its arc; otherwise null. */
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

  /** Returns how many ranges were deleted since the database was opened. */
  public long rangeDeletions() {
    return rangeDeletions;
  }

  public HoldApplier hold() {
    return hold;
  }

  public FloorApplier floors() {
    return floors;
  }

  public SessionTable sessions() {
    return sessions;
  }

  /** Returns the replies in sessions. */
  public ReplyTable replies() {
    return replies;
  }

  public ErasureTable erasures() {
    return erasures;
  }

  public OpenImports imports() {
    return imports;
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

  /** Returns what the outboxes hold. */
  public OutboxTotals outboxTotals() {
    return outboxTotals;
  }

  /** Returns how many tasks each queue has. */
  public Map<String, TaskTotals> taskTotals() {
    return taskTotals;
  }

  /** See {@link Journal#isSettled}. */
  public boolean isSettled(JournalLayout journal) {
    return journal(journal).isSettled();
  }

  Journal journal(JournalLayout journal) {
    return journal == JournalLayout.OUTBOXES ? outboxRecords.journal() : taskRecords;
  }

  OutboxRecords outboxRecords() {
    return outboxRecords;
  }

  ExpiryIndex.All indexes() {
    return indexes;
  }

  EmptyRanges emptyRanges() {
    return emptyRanges;
  }

  ArcApplier arcs() {
    return arcs;
  }

  /** Begins an entry in every table. The sessions and replies whose time has passed are removed. */
  void begin(CommittedEntry entry) {
    sessions.begin(entry.index(), entry.timeMs());
    replies.begin(entry.index(), entry.timeMs());
    erasures.begin(entry.index(), entry.dateMs());
    indexes.begin();
    hold.begin(entry);
  }

  /** Brings the indexes up to date after an entry's batch was written, and then shows readers the entry's state. */
  void written(ReadableDb db, CommittedEntry entry, RawWriteBatch batch, AppliedState next) throws RocksDBException {
    rangeDeletions += batch.rangeDeletions();
    timers().written(db);
    imports.written(db, entry);
    if (entry.isTrim()) { // a trim removes pointers and records that are also kept in memory
      indexes.entries().written(db);
      delayedMessages().written(db);
      outboxRecords.clear();
    }
    digests.applied(applied, next);
    advanceTo(next);
  }

  void advanceTo(AppliedState next) {
    assert next.index() >= applied.index() && next.revision() >= applied.revision() && next.timeMs() >= applied.timeMs()
        || broken("the store goes back from " + applied + " to " + next);
    applied = next;
  }

  void setClockLag(RawWriteBatch batch, long lagMs) {
    clockLagMs = lagMs;
    batch.put(KeyLayout.CLOCK_LAG_KEY, KeyLayout.int64(lagMs));
  }

  void setOutboxTotals(OutboxTotals next) {
    assert next.delayed() == outboxTotals.delayed() && next.dead() == outboxTotals.dead()
        || isSettled(JournalLayout.OUTBOXES) || broken("a delayed message or a dead letter is only in the journal");
    assert next.delayed() == 0 || delayedMessages().nextMs() != ExpiryIndex.NEVER
        || broken("none of " + next.delayed() + " delayed messages is ever due");
    outboxTotals = next;
  }

  void setTaskTotals(Map<String, TaskTotals> next) {
    taskTotals = next;
  }

  /** Asserts that each table is consistent, and has kept nothing that belongs to the entry which has just ended. */
  boolean checkAtRest() {
    return sessions.checkAtRest() && replies.checkAtRest() && erasures.checkAtRest() && indexes.checkAtRest()
        && outboxRecords.checkAtRest() && taskRecords.checkAtRest() && arcs.checkAtRest();
  }
}
