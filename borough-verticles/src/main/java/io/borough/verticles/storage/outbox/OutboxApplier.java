package io.borough.verticles.storage.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.client.outbox.StoredMessage.Refusal;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxCondition;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.probe.Probes;
import io.borough.verticles.entry.CommandResult.Status;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.batch.Journal;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout.Letter;
import io.borough.verticles.storage.outbox.OutboxLayout.Queue;
import io.borough.verticles.storage.rocks.ReadableDb;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/**
 * Applies the {@link OutboxChange}s of one log entry, and checks its {@link OutboxCondition}s. Each sees the changes
 * before it. One thread.
 */
public final class OutboxApplier {
  private static final Buffer NO_FAILURE = Buffer.buffer();

  private final ReadableDb db;
  private final RawWriteBatch batch;
  private final ExpiryIndex delayedIndex;
  private final FloorApplier floors;
  private final long timersMs;
  private final OutboxRecords records;
  private final List<NewMessage> added = new ArrayList<>();
  private final Map<byte[], byte[]> marks = new TreeMap<>(Arrays::compareUnsigned); // that the entry has set
  private final byte[] formerTotals; // null when the shard has none
  private long queued;
  private long delayed;
  private long dead;
  private byte[] prefix; // of the current command
  private long revision;
  private int place; // of the command's next message
  private long countedChange; // by how much the entry has changed the partitions' counts; only assertions keep it

  /**
   * Begins an entry.
   *
   * @param timersMs the time by which timers run
   */
  public OutboxApplier(ReadableDb db, RawWriteBatch batch, OutboxRecords records, ExpiryIndex delayedIndex,
      FloorApplier floors, long timersMs) throws RocksDBException {
    this.formerTotals = records.get(db, OutboxLayout.TOTALS_KEY);
    OutboxTotals before = OutboxLayout.totalsOf(formerTotals);
    this.records = records;
    this.db = db;
    this.batch = batch;
    this.delayedIndex = delayedIndex;
    this.floors = floors;
    this.timersMs = timersMs;
    this.queued = before.queued();
    this.delayed = before.delayed();
    this.dead = before.dead();
  }

  /** Returns the status of a command of a partition whose condition does not hold, or null when it holds. */
  public Status refusal(byte[] partition, OutboxCondition condition) throws RocksDBException {
    return switch (condition) {
      case OutboxCondition.MarkIs mark -> markOf(partition, mark.sender()) == mark.number() ? null : Status.REFUSED;
      case OutboxCondition.HoldsAtMost most ->
          OutboxLayout.numberOf(get(OutboxLayout.count(partition))) <= most.messages() ? null : Status.OUTBOX_FULL;
      case OutboxCondition.HasDeadLetter letter ->
          get(OutboxLayout.deadLetter(partition, letter.number())) != null ? null : Status.REFUSED;
    };
  }

  /**
   * Returns whether a mark is as a turn has read it. All marks below the floor say the same, and a sweep may have
   * removed one since the read.
   */
  public boolean isUnchanged(byte[] partition, OutboxCondition.MarkIs read, long floor) throws RocksDBException {
    long stored = markOf(partition, read.sender());
    Probes.reached("a floor passes a mark that a turn has read",
        stored != read.number() && stored < floor && read.number() < floor - 1);
    return stored == read.number() || stored < floor && read.number() < floor;
  }

  private long markOf(byte[] partition, String sender) throws RocksDBException {
    byte[] key = OutboxLayout.mark(partition, sender);
    byte[] ofEntry = marks.get(key);
    return OutboxLayout.numberOf(ofEntry != null ? ofEntry : db.get(key));
  }

  /** Returns whether the entry has set a mark. */
  public boolean hasMarks() {
    return !marks.isEmpty();
  }

  /** Applies a change of the command that has this partition's prefix and this revision. */
  public void apply(byte[] partition, long ofCommand, OutboxChange change) throws RocksDBException {
    place = ofCommand == revision ? place : 0;
    prefix = partition;
    revision = ofCommand;
    switch (change) {
      case OutboxChange.Send send -> send(send);
      case OutboxChange.SetMark mark -> setMark(mark.sender(), mark.number());
      case OutboxChange.RemoveArrived arrived -> removeArrived(arrived);
      case OutboxChange.SetAside aside -> setAside(aside);
      case OutboxChange.NoteFailure failure -> noteFailure(failure);
      case OutboxChange.Release release -> release(release);
      case OutboxChange.AddDeadLetter letter -> addDeadLetter(letter);
      case OutboxChange.EndDeadLetter end -> endDeadLetter(end);
    }
    assert checkBalance();
  }

  private void setMark(String sender, long number) {
    assert number >= OutboxLayout.numberOf(marks.get(OutboxLayout.mark(prefix, sender)))
        || broken("a sender's mark falls to " + number + " within one entry");
    marks.put(OutboxLayout.mark(prefix, sender), OutboxLayout.numberValue(revision, number));
  }

  private void send(OutboxChange.Send send) throws RocksDBException {
    boolean wasEmpty = count(1) == 1;
    if (send.delayMs() == 0) {
      enqueue(send.receiver(), send.message(), wasEmpty);
      return;
    }
    long dueMs = after(send.delayMs());
    byte[] key = OutboxLayout.message(KeySpace.DELAYED, OutboxLayout.queue(prefix, send.receiver()), nextNumber());
    set(key, OutboxLayout.value(revision, dueMs, send.message()));
    delayedIndex.add(batch, key, dueMs);
    delayed++;
  }

  /**
   * Appends a message to its queue.
   *
   * @param wasEmpty whether the outbox is known to have had no message, and so no queue
   */
  private void enqueue(String receiver, Buffer message, boolean wasEmpty) throws RocksDBException {
    long number = nextNumber();
    byte[] key = OutboxLayout.queue(prefix, receiver);
    records.add(OutboxLayout.message(KeySpace.MESSAGE, key, number), OutboxLayout.value(revision, timersMs, message));
    Queue former = wasEmpty ? null : queue(key);
    assert former == null || number > former.last() || broken("message " + number + " follows " + former.last());
    if (former == null) {
      records.add(key, new Queue(number, number, 0, NO_FAILURE).toValue(revision));
    } else {
      set(key, new Queue(former.first(), number, former.pausedUntilMs(), former.failure()).toValue(revision));
    }
    assert added.isEmpty() || number > added.get(added.size() - 1).message().number()
        || broken("the numbers of an entry's messages do not ascend at " + number);
    queued++;
    added.add(new NewMessage(receiver, new QueuedMessage(KeyLayout.partition(prefix), number, message, null),
        former == null ? 0 : former.last()));
  }

  /** The leader removes only what the store has written, so no message of this entry is among them. */
  private void removeArrived(OutboxChange.RemoveArrived arrived) throws RocksDBException {
    byte[] key = OutboxLayout.queue(prefix, arrived.receiver());
    Queue queue = queue(key);
    if (queue == null || arrived.upTo() < queue.first()) {
      return;
    }
    long upTo = Math.min(arrived.upTo(), queue.last());
    int removed = removeMessages(key, queue.first(), upTo);
    assert upTo < queue.last() || removed > 0 || broken("a queue lacks its last message " + upTo);
    set(key, upTo == queue.last() ? null : new Queue(upTo + 1, queue.last(), 0, NO_FAILURE).toValue(revision));
    queued -= removed;
    count(-removed);
    assert upTo == queue.last() || queued > 0 || broken("a queue outlives the shard's last message");
  }

  private void setAside(OutboxChange.SetAside aside) throws RocksDBException {
    byte[] key = OutboxLayout.queue(prefix, aside.receiver());
    Queue queue = queue(key);
    if (queue == null || aside.upTo() < queue.first()) {
      return; // as the floor says: the leader has delivered a late copy
    }
    for (byte[] message : records.journal().keys(db, OutboxLayout.message(KeySpace.MESSAGE, key, queue.first()),
        OutboxLayout.message(KeySpace.MESSAGE, key, aside.upTo() + 1))) {
      long number = OutboxLayout.number(message);
      addDeadLetter(new OutboxChange.AddDeadLetter(number, aside.receiver(), KeyLayout.userValue(get(message)),
          Refusal.ofUnknownArrival(number).toBuffer()));
    }
    removeArrived(new OutboxChange.RemoveArrived(aside.receiver(), aside.upTo()));
    floors.skipPast(batch, revision, aside.floor());
  }

  private int removeMessages(byte[] queue, long first, long last) throws RocksDBException {
    byte[] from = OutboxLayout.message(KeySpace.MESSAGE, queue, first);
    if (first == last) {
      set(from, null);
      return 1;
    }
    byte[] end = OutboxLayout.message(KeySpace.MESSAGE, queue, last + 1);
    Journal journal = records.journal();
    Collection<byte[]> keys = journal.isNew(queue) ? journal.newKeys(from, end) : journal.keys(db, from, end);
    keys.forEach(key -> set(key, null));
    return keys.size();
  }

  private void noteFailure(OutboxChange.NoteFailure failure) throws RocksDBException {
    byte[] key = OutboxLayout.queue(prefix, failure.receiver());
    Queue queue = queue(key);
    if (queue != null && failure.number() >= queue.first()) {
      set(key, new Queue(queue.first(), queue.last(), after(failure.pauseMs()), failure.failure()).toValue(revision));
    }
  }

  private void release(OutboxChange.Release release) throws RocksDBException {
    byte[] queue = OutboxLayout.queue(prefix, release.receiver());
    byte[] key = OutboxLayout.message(KeySpace.DELAYED, queue, release.number());
    byte[] stored = get(key);
    delayedIndex.removePointer(batch, key, release.dueMs());
    if (stored != null) {
      set(key, null);
      delayed--;
      enqueue(release.receiver(), KeyLayout.userValue(stored), false);
    }
  }

  private void addDeadLetter(OutboxChange.AddDeadLetter letter) throws RocksDBException {
    byte[] key = OutboxLayout.deadLetter(prefix, letter.number());
    if (get(key) == null) {
      count(1);
      dead++;
    }
    set(key, new Letter(letter.receiver(), letter.message(), letter.refusal()).toValue(revision, timersMs));
  }

  private void endDeadLetter(OutboxChange.EndDeadLetter end) throws RocksDBException {
    byte[] key = OutboxLayout.deadLetter(prefix, end.number());
    byte[] stored = get(key);
    if (stored == null) {
      return;
    }
    set(key, null);
    dead--;
    if (end.retry()) {
      Letter letter = Letter.of(stored);
      enqueue(letter.receiver(), letter.message(), false);
    } else {
      count(-1);
    }
  }

  /** Removes the dead letters of a partition that the command with this revision erases. */
  public void erase(byte[] partition, long ofCommand) throws RocksDBException {
    prefix = partition;
    revision = ofCommand;
    Set<byte[]> letters = keysOf(KeySpace.DEAD_LETTER.key(prefix));
    if (!letters.isEmpty()) {
      letters.forEach(key -> set(key, null));
      dead -= letters.size();
      count(-letters.size());
    }
  }

  /**
   * Removes the messages that the partition of the last {@link #erase} has sent to itself. The leader may be delivering
   * one of them, so the partition's mark passes them all.
   */
  public void eraseOwnMessages() throws RocksDBException {
    String name = KeyLayout.partition(prefix);
    byte[] key = OutboxLayout.queue(prefix, name);
    Set<byte[]> waiting = keysOf(KeySpace.DELAYED.key(key));
    for (byte[] each : waiting) {
      delayedIndex.removePointer(batch, each, KeyLayout.expiresMs(get(each)));
      set(each, null);
    }
    delayed -= waiting.size();
    int removed = 0;
    Queue queue = queue(key);
    if (queue != null) {
      added.removeIf(each -> each.receiver().equals(name) && each.message().sender().equals(name));
      removed = removeMessages(key, queue.first(), queue.last());
      queued -= removed;
      set(key, null);
      setMark(name, queue.last());
    }
    count(-removed - waiting.size());
  }

  /** Returns the keys of the dead letters or delayed messages that begin with some bytes, with this entry's changes. */
  private Set<byte[]> keysOf(byte[] first) throws RocksDBException {
    return records.journal().keys(db, first, KeyLayout.afterAll(first));
  }

  /** Removes a message or a dead letter of a partition that has left the shard. Its other records stay. */
  public void forget(KeySpace space, byte[] key) {
    batch.delete(key);
    assert checkCount(0, -1); // the partition's count is deleted with its range
    switch (space) {
      case MESSAGE -> queued--;
      case DELAYED -> delayed--;
      case DEAD_LETTER -> dead--;
      default -> throw new IllegalArgumentException("the totals do not count " + space);
    }
  }

  private long nextNumber() {
    assert place < OutboxChange.MAX_MESSAGES || broken("a message takes a number of the revision after " + revision);
    return (revision + floors.skipped()) * OutboxChange.MAX_MESSAGES + place++;
  }

  private long after(long delayMs) {
    return timersMs + Math.min(delayMs, KeyLayout.MAX_TTL_MS);
  }

  private Queue queue(byte[] key) throws RocksDBException {
    byte[] stored = get(key);
    return stored == null ? null : Queue.of(stored);
  }

  /** Changes the number of the partition's messages, and returns the new one. */
  private long count(int change) throws RocksDBException {
    byte[] key = OutboxLayout.count(prefix);
    byte[] former = get(key);
    long count = OutboxLayout.numberOf(former) + change;
    assert checkCount(count, change);
    byte[] value = count == 0 ? null : OutboxLayout.numberValue(revision, count);
    if (former == null) {
      records.add(key, value);
    } else {
      set(key, value);
    }
    return count;
  }

  private byte[] get(byte[] key) throws RocksDBException {
    return records.get(db, key);
  }

  private void set(byte[] key, byte[] value) {
    assert key[0] != KeySpace.QUEUE.id() || value == null || Queue.of(value).first() <= Queue.of(value).last()
        || broken("a queue without messages is stored");
    records.set(key, value);
  }

  /** Adds the marks, the changed records and the shard's totals to the batch. See {@link Journal#finish}. */
  public void finish(boolean mayDefer) {
    assert checkBalance();
    marks.forEach(batch::put);
    byte[] totals = OutboxLayout.totalsValue(totals());
    if (!Arrays.equals(totals, formerTotals)) {
      set(OutboxLayout.TOTALS_KEY, totals);
    }
    records.finish(batch, mayDefer);
  }

  public OutboxTotals totals() {
    return new OutboxTotals(queued, delayed, dead);
  }

  /** Returns the messages that the entry has queued, in their order. */
  public List<NewMessage> added() {
    return added;
  }

  /** Notes a change of a partition's count, and asserts that the new count is a part of the shard's. */
  private boolean checkCount(long count, long change) {
    countedChange += change;
    return count >= 0 && count <= sumOfCounts() || broken("an outbox has " + count + " messages of " + sumOfCounts());
  }

  /** Asserts that the shard's totals have changed by as much as the partitions' own counts. */
  private boolean checkBalance() {
    return queued >= 0 && delayed >= 0 && dead >= 0 && queued + delayed + dead == sumOfCounts()
        || broken("the shard has " + totals() + ", but its partitions count " + sumOfCounts() + " messages");
  }

  private long sumOfCounts() {
    OutboxTotals former = OutboxLayout.totalsOf(formerTotals);
    return former.queued() + former.delayed() + former.dead() + countedChange;
  }
}
