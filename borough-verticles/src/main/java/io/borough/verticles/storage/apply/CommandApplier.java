package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.client.blob.BlobHead;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.GeneratedId;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.command.RangeCondition;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.batch.CommittedEntry;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.batch.RangeClearer;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.blob.ReplacedBlobs;
import io.borough.verticles.storage.erasure.ErasureTable;
import io.borough.verticles.storage.feed.FeedRecord;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Effect;
import io.borough.verticles.storage.format.ReplyRecord;
import io.borough.verticles.storage.outbox.OutboxApplier;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.borough.verticles.storage.task.TaskApplier;
import io.borough.verticles.storage.timer.ChangedTimers;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/**
 * Collects the changes of one log entry in one batch. Each command sees the changes of the commands before it.
 *
 * <p>Only keys with a condition are looked up: their revisions are read first, and then followed through the entry's
 * changes. A put without conditions reads nothing, and its bytes are copied from the entry into the batch. Only a put
 * that expires, and a deletion while anything expires, looks for a former expiry of its key. A {@link RangeClearer}
 * reads the beginning of each cleared range. For {@link ReplacedBlobs} a deletion reads the former value. One thread.
 */
final class CommandApplier implements EncodedCommand.Visitor<RocksDBException> {
  static final long MAX_TTL_MS = KeyLayout.MAX_TTL_MS;

  private static final int METADATA_BYTES = 256;
  private static final int GROWTH_DIVISOR = 64; // records gain prefixes and revisions, which would double a large batch
  private static final List<KeySpace> CLEARED_BY_DROP = KeySpace.where(space -> space.onDrop() == Effect.CLEARED);

  private final ReadableDb db;
  private final long term;
  private final long timeMs;
  private final long timersMs;
  private final boolean mayStoreRuns;
  private final StoreMemory memory;
  private final SessionTable sessions;
  private final ReplyTable sessionReplies;
  private final ErasureTable erasures;
  private final ExpiryIndex expiries;
  private final ExpiryIndex replies;
  private final ExpiryIndex timers;
  private final Arc arc; // null when the shard does not know its partitions yet
  private final long formerRevision; // the last one before the entry
  private final NavigableMap<byte[], Long> watched = new TreeMap<>(Arrays::compareUnsigned); // revisions so far
  private Set<ByteBuffer> storedReplies; // the keys of the entry's own; null when no command depends on a reply
  private RangeChecks ranges; // null when no command of the entry has a condition on a range
  private OutboxApplier outboxes; // null when no command of the entry concerns messages
  private TaskApplier tasks; // null when no command of the entry concerns tasks
  private ChangedTimers changedTimers; // null when no command of the entry sets a timer by cron
  private final FeedRecord.Builder recorded; // null when the node keeps no history
  private final RawWriteBatch batch;
  private final RangeClearer clearer;
  private final ReplacedBlobs blobs; // null below feature level 15
  private long revision;
  private boolean hasChanges;
  private EncodedCommand current;
  private byte[] prefix; // of the last command's partition: many commands have the same
  private int nameAt;
  private int nameLength = -1;
  private boolean isOurs; // whether the shard holds that partition
  private long checkedChanges; // the revisions and records of the entry so far; only assertions count them

  private CommandApplier(ReadableDb db, CommittedEntry entry, StoreMemory memory, boolean keepsHistory) {
    this.db = db;
    this.term = entry.term();
    this.timeMs = entry.timeMs();
    this.timersMs = entry.timersMs();
    this.mayStoreRuns = entry.hasLevel(FeatureLevel.LEVEL_14);
    this.memory = memory;
    this.sessions = memory.sessions();
    this.sessionReplies = memory.replies();
    this.erasures = memory.erasures();
    this.expiries = memory.indexes().entries();
    this.replies = memory.indexes().replies();
    this.timers = memory.timers();
    this.arc = memory.arc();
    this.formerRevision = memory.applied().revision();
    this.revision = formerRevision;
    this.recorded = keepsHistory ? new FeedRecord.Builder(revision, entry.decoded().commands().size()) : null;
    this.batch = new RawWriteBatch(entry.bytes().length + entry.bytes().length / GROWTH_DIVISOR + METADATA_BYTES);
    this.clearer = new RangeClearer(db, batch, memory.emptyRanges());
    this.blobs = entry.hasLevel(FeatureLevel.LEVEL_15) ? new ReplacedBlobs(db) : null;
  }

  /**
   * Begins an entry that the memory has begun, and reads the revisions of the keys that have conditions.
   *
   * @param keepsHistory whether the changes are also noted in a record for feeds
   */
  static CommandApplier begin(ReadableDb db, CommittedEntry entry, StoreMemory memory, boolean keepsHistory)
      throws RocksDBException {
    CommandApplier stage = new CommandApplier(db, entry, memory, keepsHistory);
    for (EncodedCommand command : entry.decoded().commands()) {
      if (!command.conditions().isEmpty()) {
        stage.watch(command);
      }
      if (command.setsCron() && stage.changedTimers == null) {
        stage.changedTimers = new ChangedTimers();
      }
    }
    return stage;
  }

  private void watch(EncodedCommand command) throws RocksDBException {
    for (Condition condition : command.conditions()) {
      if (condition.revision() == Condition.UNCHANGED) {
        ranges = ranges == null ? new RangeChecks() : ranges;
        continue;
      } else if (condition.revision() == Condition.REPLIED) {
        storedReplies = storedReplies == null ? new HashSet<>() : storedReplies;
        continue;
      } else if (OutboxCondition.isOne(condition) || TaskCondition.isOne(condition)
          || condition.equals(ImportFlag.NO_OPEN_ERASURE)) {
        continue;
      }
      usePrefixOf(command);
      byte[] key = keyOf(condition);
      if (!watched.containsKey(key)) {
        byte[] header = new byte[KeyLayout.EXPIRING_HEADER_BYTES]; // the whole value may be large
        watched.put(key, db.get(key, header) == ReadableDb.NOT_FOUND ? Condition.ABSENT : KeyLayout.revision(header));
      }
    }
  }

  private boolean isUnchanged(RangeCondition range) throws RocksDBException {
    return ranges.isUnchanged(db, KeyLayout.key(prefix, range.from()), KeyLayout.end(prefix, range.to()), range);
  }

  private byte[] keyOf(Condition condition) {
    return ImportFlag.isCondition(condition) ? KeyLayout.importFlag(prefix) : KeyLayout.key(prefix, condition.key());
  }

  private boolean hasReply(Buffer requestId) throws RocksDBException {
    GeneratedId generated = GeneratedId.of(requestId);
    if (generated != null && sessionReplies.has(generated)) {
      return true;
    }
    byte[] key = KeyLayout.reply(prefix, requestId);
    return storedReplies.contains(ByteBuffer.wrap(key))
        || db.get(key, new byte[KeyLayout.EXPIRING_HEADER_BYTES]) != ReadableDb.NOT_FOUND;
  }

  private void usePrefixOf(EncodedCommand command) {
    byte[] bytes = command.bytes();
    int at = command.nameAt();
    int length = command.nameLength();
    if (!Arrays.equals(bytes, nameAt, nameAt + Math.max(0, nameLength), bytes, at, at + length) || nameLength < 0) {
      prefix = KeyLayout.prefix(Arrays.copyOfRange(bytes, at, at + length));
      nameAt = at;
      nameLength = length;
      isOurs = arc == null || KeyLayout.isWithin(arc, prefix);
    }
    assert Arrays.equals(prefix, KeyLayout.prefix(Arrays.copyOfRange(bytes, at, at + length)))
        || broken("a command gets the prefix of another partition");
  }

  /**
   * Adds a command's changes if its term and its conditions allow. A write whose result the sessions know is not added:
   * that result is returned.
   *
   * @param held whether a backup holds the shard's messages
   */
  CommandResult add(EncodedCommand command, boolean held) throws RocksDBException {
    CommandResult before = command.id() == null ? null : sessions.answer(command.id());
    if (before != null) {
      Probes.reached("a repeated write gets its first result", before.revision() > 0);
      return before;
    }
    CommandResult outcome = held && command.setsMark() ? new CommandResult(CommandResult.Status.REFUSED, 0)
        : addNew(command);
    if (command.id() != null) {
      sessions.add(command.id(), outcome); // refusals too: the same write must not be accepted later
    }
    assert checkChanges(outcome.status());
    assert command.id() == null || sessions.isSettled(command.id())
        || broken("a write that is " + outcome.status() + " could be applied when it is sent again");
    return outcome;
  }

  private CommandResult addNew(EncodedCommand command) throws RocksDBException {
    if (command.isMalformed()) {
      return new CommandResult(CommandResult.Status.MALFORMED, 0);
    }
    if (command.term() != 0 && command.term() != term) {
      return new CommandResult(CommandResult.Status.FENCED, 0);
    }
    if (!command.isSupported()) {
      return new CommandResult(CommandResult.Status.UNSUPPORTED, 0);
    }
    usePrefixOf(command);
    if (!isOurs) {
      return new CommandResult(CommandResult.Status.MOVED, 0);
    }
    if (command.answered() != null && sessionReplies.find(command.answered()) != ReplyTable.NONE) {
      return new CommandResult(CommandResult.Status.REFUSED, 0); // another copy of the request may have taken effect
    }
    String marked = command.setsMark() ? command.mark().sender() : null; // until a condition has checked its mark
    long floor = marked == null ? 0 : memory.floors().floors().numberOf(marked, command.partition());
    if (marked != null && command.mark().number() < floor) {
      return new CommandResult(CommandResult.Status.REFUSED, 0); // a late copy, whose mark may have been swept
    }
    for (Condition condition : command.conditions()) {
      if (condition.revision() == OutboxCondition.MARK_IS
          && OutboxCondition.of(condition) instanceof OutboxCondition.MarkIs read && read.sender().equals(marked)) {
        if (!outboxes().isUnchanged(prefix, read, floor)) {
          return new CommandResult(CommandResult.Status.REFUSED, 0);
        }
        marked = null; // a second condition is a link, which no floor may satisfy
        continue;
      } else if (condition.revision() == Condition.UNCHANGED) {
        if (!isUnchanged(RangeCondition.of(condition))) {
          return new CommandResult(CommandResult.Status.REFUSED, 0);
        }
        continue;
      } else if (condition.revision() == Condition.REPLIED) {
        if (!hasReply(condition.key())) {
          return new CommandResult(CommandResult.Status.REFUSED, 0);
        }
        continue;
      } else if (condition.equals(ImportFlag.NO_OPEN_ERASURE)) {
        if (erasures.isOpen(command.partition())) {
          return new CommandResult(CommandResult.Status.REFUSED, 0);
        }
        continue;
      } else if (OutboxCondition.isOne(condition) || TaskCondition.isOne(condition)) {
        CommandResult.Status refusal = OutboxCondition.isOne(condition)
            ? outboxes().refusal(prefix, OutboxCondition.of(condition))
            : tasks().refusal(prefix, TaskCondition.of(condition));
        if (refusal != null) {
          return new CommandResult(refusal, 0);
        }
        continue;
      }
      long now = watched.get(keyOf(condition));
      if (ImportFlag.isCondition(condition) ? now != ImportFlag.revisionOf(condition) : !condition.isMetBy(now)) {
        return new CommandResult(CommandResult.Status.REFUSED, now);
      }
    }
    if (command.purges()) {
      if (!erasures.hasRoom(command.erases())) {
        return new CommandResult(CommandResult.Status.REFUSED, 0);
      }
      erasures.add(batch, command.partition(), command.erases(), revision + 1);
    }
    revision++;
    current = command;
    command.forEach(this);
    removeReplacedParts();
    assert command.purges() == erasures.isOpenAt(revision) || broken("an erasure is not at its revision " + revision);
    hasChanges = hasChanges || FeedRecord.Builder.hasChanges(command);
    if (recorded != null) { // not from the results, in which a repeated write is APPLIED a second time
      recorded.applied(command, revision);
    }
    return new CommandResult(CommandResult.Status.APPLIED, revision);
  }

  private void removeReplacedParts() throws RocksDBException {
    for (byte[] parts : blobs == null ? List.<byte[]>of() : blobs.endCommand()) {
      clear(parts, KeyLayout.afterAll(parts));
      if (recorded != null && FeedRecord.Builder.hasChanges(current)) {
        recorded.removed(parts, revision);
      }
    }
  }

  /** Notes a put of what may be a blob's head or first chunk, since a deletion cannot read it from the batch. */
  private void notePut(int key, int keyLength, int value, int valueLength) {
    if (blobs == null) {
      return;
    }
    byte[] suffix = BlobHead.suffixOfChunks(current.bytes(), value, valueLength);
    if (suffix != null) {
      blobs.putHead(stored(key, keyLength), suffix);
    }
    if (BlobHead.mayBeFirstChunk(current.bytes(), key, keyLength)) {
      blobs.putFirstChunk(stored(key, keyLength));
    }
  }

  /**
   * Removes expired entries, under one revision, and stored replies. Returns that revision, or 0 when no entry was
   * removed.
   *
   * @param level the feature level of the log entry
   */
  CommandResult expire(int limit, int level) throws RocksDBException {
    // A request with a stored reply gets no second turn, so a reply is never replaced and its pointer never stale.
    replies.remove(db, batch, clearer, timeMs, limit, level < FeatureLevel.UNREAD_REPLIES, null);
    boolean removed = expiries.remove(db, batch, clearer, timeMs, limit, true, recorded) > 0;
    revision += removed ? 1 : 0;
    hasChanges = removed;
    return new CommandResult(CommandResult.Status.APPLIED, removed ? revision : 0);
  }

  /** Returns the last revision given. */
  long revision() {
    return revision;
  }

  boolean tookRevision() {
    return revision > formerRevision;
  }

  /** Returns the entry's changes for feeds, or null when the node keeps no history. */
  FeedRecord.Builder recorded() {
    return recorded;
  }

  /** Returns whether a feed can have a change from the entry. */
  boolean hasChanges() {
    return hasChanges;
  }

  /** Returns the changes so far. */
  RawWriteBatch batch() {
    return batch;
  }

  /** Adds the changed sessions, outboxes and tasks to the {@link #batch}; the latter two perhaps in their journals. */
  void finish(boolean mayDeferOutboxes, boolean mayDeferTasks) {
    clearer.finish();
    sessions.finish(batch, mayStoreRuns);
    if (outboxes != null) {
      outboxes.finish(mayDeferOutboxes);
    }
    if (tasks != null) {
      tasks.finish(mayDeferTasks);
      assert tasks.checkBalance(memory.taskTotals());
    }
  }

  /** Returns what the entry has done to outboxes, or null when it does not concern them. */
  OutboxApplier changedOutboxes() {
    return outboxes;
  }

  OutboxApplier outboxes() throws RocksDBException {
    if (outboxes == null) {
      outboxes = new OutboxApplier(db, batch, memory.outboxRecords(), memory.delayedMessages(), memory.floors(),
          timersMs);
      assert outboxes.totals().equals(memory.outboxTotals())
          || broken("the store has " + outboxes.totals() + ", but the leader sees " + memory.outboxTotals());
    }
    return outboxes;
  }

  @Override
  public void outbox(OutboxChange change) throws RocksDBException {
    assert checkMarkRises(change);
    outboxes().apply(prefix, revision, change);
  }

  /** Returns what the entry has done to tasks, or null when it does not concern them. */
  TaskApplier changedTasks() {
    return tasks;
  }

  TaskApplier tasks() {
    if (tasks == null) {
      tasks = new TaskApplier(db, batch, memory.journal(JournalLayout.TASKS), memory.taskTotals(), timersMs);
    }
    return tasks;
  }

  @Override
  public void task(TaskChange change) throws RocksDBException {
    tasks().apply(prefix, revision, change);
  }

  /** Adds a put of the current command to the batch. */
  @Override
  public void put(int key, int keyLength, int value, int valueLength) {
    notePut(key, keyLength, value, valueLength);
    batch.beginPut();
    key(key, keyLength);
    int at = batch.keyOrValue(KeyLayout.VALUE_HEADER_BYTES + valueLength);
    KeyLayout.valueHeader(revision, batch.array(), at);
    System.arraycopy(current.bytes(), value, batch.array(), at + KeyLayout.VALUE_HEADER_BYTES, valueLength);
    follow(key, keyLength, revision);
  }

  @Override
  public void putExpiring(int key, int keyLength, int value, int valueLength, long ttlMs) throws RocksDBException {
    putExpiring(key, keyLength, value, valueLength, KeyLayout.expiryAfter(timeMs, ttlMs), false);
  }

  @Override
  public void putAnchor(int key, int keyLength, int value, int valueLength, long ttlMs) throws RocksDBException {
    putExpiring(key, keyLength, value, valueLength, KeyLayout.expiryAfter(timeMs, ttlMs), true);
  }

  @Override
  public void putUntil(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isAnchor)
      throws RocksDBException {
    if (expiresMs > timeMs) {
      putExpiring(key, keyLength, value, valueLength, expiresMs, isAnchor);
    } else if (isAnchor) {
      byte[] first = stored(key, keyLength);
      clear(first, KeyLayout.afterAll(first));
    } else {
      delete(key, keyLength);
    }
  }

  private void putExpiring(int key, int keyLength, int value, int valueLength, long expiresMs, boolean isAnchor)
      throws RocksDBException {
    notePut(key, keyLength, value, valueLength);
    byte[] stored = stored(key, keyLength);
    expiries.removePointer(db, batch, stored); // so that a key that is written again and again has one pointer
    expiries.add(batch, stored, expiresMs, isAnchor);
    batch.beginPut();
    key(key, keyLength);
    int at = batch.keyOrValue(KeyLayout.EXPIRING_HEADER_BYTES + valueLength);
    KeyLayout.valueHeader(revision, expiresMs, batch.array(), at);
    System.arraycopy(current.bytes(), value, batch.array(), at + KeyLayout.EXPIRING_HEADER_BYTES, valueLength);
    follow(key, keyLength, revision);
  }

  @Override
  public void storeReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs) {
    long expiresMs = timeMs + Math.min(keepMs, MAX_TTL_MS);
    byte[] stored = KeyLayout.reply(prefix, part(requestId, requestIdLength));
    replies.add(batch, stored, expiresMs);
    put(stored, expiresMs, current.bytes(), reply, replyLength);
    if (storedReplies != null) {
      storedReplies.add(ByteBuffer.wrap(stored));
    }
  }

  @Override
  public void storeSessionReply(int requestId, int requestIdLength, int reply, int replyLength, long keepMs,
      long firstOpen) {
    GeneratedId request = GeneratedId.of(current.bytes(), requestId, requestIdLength);
    ReplyRecord.Reply kept = new ReplyRecord.Reply(request.sequence(), revision, current.bytes(), reply, replyLength);
    if (!sessionReplies.add(request.session(), kept, firstOpen, timeMs + Math.min(keepMs, MAX_TTL_MS))) {
      storeReply(requestId, requestIdLength, reply, replyLength, keepMs);
    }
  }

  @Override
  public void setTimer(int id, int idLength, int timer, int timerLength, long atMs) throws RocksDBException {
    long dueMs = atMs < 0 ? timersMs - Math.max(atMs, -MAX_TTL_MS) : atMs;
    byte[] stored = KeyLayout.timer(prefix, part(id, idLength));
    timers.removePointer(db, batch, stored);
    timers.add(batch, stored, dueMs);
    if (dueMs == ImportFlag.AT_MS && ImportFlag.is(part(id, idLength), dueMs)) {
      memory.imports().add(current.partition());
    }
    put(stored, dueMs, current.bytes(), timer, timerLength);
    watched.replace(stored, revision);
    if (changedTimers != null) {
      changedTimers.set(stored, part(timer, timerLength), dueMs);
    }
  }

  @Override
  public void setCron(int id, int idLength, int timer, int timerLength, long atMs) throws RocksDBException {
    byte[] stored = KeyLayout.timer(prefix, part(id, idLength));
    ChangedTimers.Found former = changedTimers.find(db, stored);
    Buffer continued = former == null ? null : StoredTimer.continued(former.timer(), part(timer, timerLength));
    if (continued == null) {
      setTimer(id, idLength, timer, timerLength, atMs);
    } else { // its pointer stays
      put(stored, former.atMs(), continued.getBytes(), 0, continued.length());
      watched.replace(stored, revision);
      changedTimers.set(stored, continued, former.atMs());
    }
  }

  @Override
  public void removeTimer(int id, int idLength, long atMs) throws RocksDBException {
    byte[] stored = KeyLayout.timer(prefix, part(id, idLength));
    if (atMs == 0) {
      timers.removePointer(db, batch, stored);
      batch.delete(stored);
      watched.replace(stored, Condition.ABSENT);
    } else if (!timers.remove(db, batch, stored, atMs)) {
      return;
    }
    if (changedTimers != null) {
      changedTimers.removed(stored);
    }
  }

  private Buffer part(int from, int length) {
    return Buffer.buffer(Arrays.copyOfRange(current.bytes(), from, from + length));
  }

  /** Adds a put of a record with a time to the batch. */
  private void put(byte[] stored, long expiresMs, byte[] from, int value, int valueLength) {
    batch.beginPut();
    int at = batch.keyOrValue(stored.length);
    System.arraycopy(stored, 0, batch.array(), at, stored.length);
    at = batch.keyOrValue(KeyLayout.EXPIRING_HEADER_BYTES + valueLength);
    KeyLayout.valueHeader(revision, expiresMs, batch.array(), at);
    System.arraycopy(from, value, batch.array(), at + KeyLayout.EXPIRING_HEADER_BYTES, valueLength);
  }

  @Override
  public void delete(int key, int keyLength) throws RocksDBException {
    if (expiries.nextMs() != ExpiryIndex.NEVER) {
      expiries.removePointer(db, batch, stored(key, keyLength));
    }
    if (blobs != null) {
      blobs.delete(stored(key, keyLength));
    }
    batch.beginDelete();
    key(key, keyLength);
    follow(key, keyLength, Condition.ABSENT);
  }

  @Override
  public void clear(int from, int fromLength, int to, int toLength) throws RocksDBException {
    byte[] first = stored(from, fromLength);
    byte[] end = toLength < 0 ? KeyLayout.end(prefix, null) : stored(to, toLength);
    if (blobs != null) {
      blobs.clear(first, end);
    }
    clear(first, end);
  }

  private void clear(byte[] first, byte[] end) throws RocksDBException {
    if (Arrays.compareUnsigned(first, end) >= 0) {
      return; // crossed ends are an empty range, which RocksDB would refuse
    }
    clearer.clear(first, end);
    noteCleared(first, end);
    for (Map.Entry<byte[], Long> entry : watched.subMap(first, end).entrySet()) {
      entry.setValue(Condition.ABSENT);
    }
  }

  @Override
  public void drop() throws RocksDBException {
    if (tasks != null || !memory.taskTotals().isEmpty()) {
      tasks().drop(prefix, revision);
    }
    if (current.entryLevel() >= FeatureLevel.LEVEL_13 && !current.erases()) { // an erasure's sweep removes them all
      timers.removePointersOf(db, batch, KeySpace.TIMER.key(prefix));
    }
    for (KeySpace space : CLEARED_BY_DROP) {
      byte[] first = space.key(prefix);
      byte[] end = KeyLayout.afterAll(first);
      if (current.erases()) {
        batch.deleteRange(first, end); // a tombstone for each key would write the erased keys once more
      } else {
        clearer.clear(first, end);
      }
      watched.subMap(first, end).replaceAll((key, now) -> Condition.ABSENT);
      noteCleared(first, end);
      if (changedTimers != null) {
        changedTimers.dropped(first, end);
      }
    }
  }

  @Override
  public void erase() throws RocksDBException {
    drop();
    outboxes().erase(prefix, revision);
    if (current.entryLevel() >= FeatureLevel.LEVEL_12) {
      outboxes().eraseOwnMessages();
    }
  }

  private void noteCleared(byte[] first, byte[] end) {
    if (ranges != null) {
      ranges.cleared(first, end);
    }
  }

  private void key(int from, int length) {
    int at = batch.keyOrValue(prefix.length + length);
    System.arraycopy(prefix, 0, batch.array(), at, prefix.length);
    System.arraycopy(current.bytes(), from, batch.array(), at + prefix.length, length);
  }

  private byte[] stored(int from, int length) {
    byte[] stored = Arrays.copyOf(prefix, prefix.length + length);
    System.arraycopy(current.bytes(), from, stored, prefix.length, length);
    return stored;
  }

  private void follow(int key, int keyLength, long now) {
    if (!watched.isEmpty()) {
      watched.replace(stored(key, keyLength), now);
    }
    if (ranges != null) {
      ranges.written(stored(key, keyLength));
    }
  }

  /** Asserts that the staged changes agree with the entry's results. */
  boolean checkBatch(LogEntry.Kind kind, List<CommandResult> results) {
    return new EntryAudit(formerRevision, revision, arc, watched, ranges).check(kind, results, batch);
  }

  /** Asserts that a sender's mark rises. The command's conditions have held, so they tell the stored mark. */
  private boolean checkMarkRises(OutboxChange change) {
    if (!(change instanceof OutboxChange.SetMark next)) {
      return true;
    }
    for (Condition condition : current.conditions()) {
      if (OutboxCondition.isOne(condition) && OutboxCondition.of(condition) instanceof OutboxCondition.MarkIs stored
          && stored.sender().equals(next.sender()) && stored.number() >= next.number()) {
        return broken("a sender's mark goes from " + stored.number() + " to " + next.number());
      }
    }
    return true;
  }

  /** Asserts that the last command has taken a revision or staged a record if, and only if, it was applied. */
  private boolean checkChanges(CommandResult.Status status) {
    long before = checkedChanges;
    checkedChanges = revision - formerRevision + batch.count() + memory.journal(JournalLayout.OUTBOXES).changesOfEntry()
        + memory.journal(JournalLayout.TASKS).changesOfEntry();
    return (status == CommandResult.Status.APPLIED) == (checkedChanges > before)
        || broken("a command is " + status + " with " + (checkedChanges - before) + " changes");
  }
}
