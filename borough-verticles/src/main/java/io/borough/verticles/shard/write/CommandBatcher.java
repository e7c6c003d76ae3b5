package io.borough.verticles.shard.write;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.command.WriteId;
import io.borough.impl.invariant.Invariants;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.HeldResultRequest;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.transport.Inbound;
import io.borough.options.RaftOptions;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.shard.read.RaftReplica;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Combines one shard's writes into log entries.
 *
 * <p>A log costs time per entry. So writes that arrive while an entry is in flight wait for the next entry, unless they
 * are large together or the network is slow: then further entries are sent beside it, up to the allowed number. When no
 * entry is in flight, a write is sent at once, unless the node is busy and more writes are about to come: see {@link
 * EntryGathering}. Writes keep their order. Every write to a shard's log passes through here and is checked, so that
 * only what replicas can apply is proposed. Thread: the event loop. Bounds: waiting commands and bytes, commands and
 * bytes of an entry, entries in flight.
 *
 * <p>{@linkplain WriteRequest#rider Riders} alone begin no entry until the second call of {@link #expire}.
 *
 * <p>The parts of uploads may wait in the {@link UploadYield} before they are queued.
 *
 * <p>One partition may take all the capacity for waiting writes while no other needs any. When there is none, a write
 * takes the place of the last write of a partition that has more: see {@link WriteShares}.
 *
 * @see "docs/internals/decisions/0003-group-commit.md"
 */
public final class CommandBatcher {
  private static final long LARGE_ENTRY_BYTES = 256 * 1024;
  /** A write that is this close to its deadline does not wait for others. */
  private static final long URGENT_MS = 500;
  private static final int RIDER_SWEEPS = 2; // the first may come at once
  /** How many times larger than the largest entry the store's write batch of an entry may be. */
  private static final int MAX_GROWTH = 8;
  private static final int READ_ENTRY_BYTES = 64; // so that an entry of the log has some 65,000 of them read at most
  /** The bytes of a change in the store's batch besides the partition's name, the key and the value. */
  private static final int STORED_CHANGE_BYTES = 32;

  private final long largeEntryBytes = Probes.limit("the bytes of a large log entry", LARGE_ENTRY_BYTES, 100);
  private final int maxEntryBytes;
  private final int maxEntryCommands;
  private final int maxQueuedCommands;
  private final long maxQueuedBytes;
  private final int maxEntriesInFlight;
  private final FeatureLevel features;
  private final IntPredicate clockAllows;
  private final BooleanSupplier awaitsTime;
  private final Consumer<InFlightEntry> proposer;
  private final EntryGathering gathering;
  private final EntryOverlap overlap;
  private final Ticker ticker;
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
  private final Set<InFlightEntry> openEntries = new LinkedHashSet<>();
  private final WriteShares shares;
  private final PartitionGates gates;
  private final ImportGate imports;
  private final TurnOutcomes outcomes = new TurnOutcomes();
  private final UploadYield uploads = new UploadYield();
  private final OwnerThread owner = new OwnerThread();
  private Consumer<String> refused = partition -> { };
  private int allowedLevel = FeatureLevel.BASE; // by the clock, which is asked once for the writes of one flush
  private long queuedBytes;
  private long queuedWrites; // so far: the number of the last write
  private int riders; // among the queued writes
  private int riderSweeps; // the calls of expire since there were none
  private boolean hurried;
  private boolean overlapTimed; // a timer will flush

  /**
   * Makes a batcher without writes.
   *
   * @param features tells which formats the entries may have
   * @param clockAllows tells whether commands of a feature level may be applied now: not while the time by which what
   *     they set will end is about to jump ahead
   * @param awaitsTime tells whether an entry would be dated early. Writes stay queued meanwhile, and {@link #expire}
   *     asks again
   * @param isImporting tells whether the store has a part of an import into a partition
   * @param proposer submits an entry and then calls {@link #applied} or {@link #failed} on the event loop, once
   */
  public CommandBatcher(RaftOptions options, FeatureLevel features, IntPredicate clockAllows,
      BooleanSupplier awaitsTime, Predicate<String> isImporting, Consumer<InFlightEntry> proposer,
      EntryGathering gathering, EntryOverlap overlap, Ticker ticker) {
    this.gathering = gathering;
    this.overlap = overlap;
    this.ticker = ticker;
    maxEntryBytes = options.getMaxEntryBytes();
    maxEntryCommands = options.getMaxEntryCommands();
    maxQueuedCommands = options.getMaxQueuedCommands();
    maxQueuedBytes = Math.min(options.getMaxQueuedBytes(),
        Math.max(options.getMaxEntryBytes(), MemoryPlan.of(ticker).queuedWriteBytes()));
    maxEntriesInFlight = options.getMaxEntriesInFlight();
    shares = new WriteShares(maxQueuedCommands, maxQueuedBytes);
    gates = new PartitionGates(shares, overlap::isNetworkSlow, this::hasUnappliedChange, ticker);
    imports = new ImportGate(isImporting, this::oldestWrite);
    this.features = features;
    this.clockAllows = clockAllows;
    this.awaitsTime = awaitsTime;
    this.proposer = proposer;
  }

  /**
   * Queues a write for the next {@link #flush}, or fails it. A write that is no readable command, or that replicas
   * could not apply, fails as {@link EncodedCommand#checked} says. A direct write to a partition with an open turn
   * waits for the turn's end.
   *
   * @return the write's partition; null when the write was refused
   */
  public String add(Inbound<WriteRequest> write) {
    return add(write, false);
  }

  /**
   * Does as {@link #add(Inbound)}.
   *
   * @param isCrowded whether the node lacks the memory for more direct writes of this shard than wait now
   */
  public String add(Inbound<WriteRequest> write, boolean isCrowded) {
    return add(write, isCrowded, true);
  }

  private String add(Inbound<WriteRequest> write, boolean isCrowded, boolean mayYield) {
    assert owner.isCurrent();
    try {
      WriteId id = write.message().id();
      byte[] command = write.message().command();
      boolean direct = write.message().turn() == 0;
      checkSize(CommandBatch.lengthOf(id, command.length)); // first, because reading the command costs more
      EncodedCommand checked = EncodedCommand.checked(command);
      int bytes = sizeOf(checked, id, command.length);
      checkSize(bytes);
      if (direct) {
        DirectWriteCheck.check(checked, maxEntryBytes);
      }
      String partition = checked.partition();
      if (direct && imports.isClosed(partition) && !write.message().isOfLeader() && !ImportFlag.admits(checked)) {
        throw ImportFlag.unfinished(partition);
      }
      if (mayYield && uploads.holds(write, maxQueuedBytes / 2 - queuedBytes - gates.heldBytes())) {
        return partition;
      }
      if (!makeRoom(partition, bytes, direct, direct && isCrowded ? waiting() : maxQueuedCommands)) {
        throw overloaded();
      }
      if (write.message().isOfLeader()) {
        enqueue(write, partition, bytes);
      } else if (gates.admits(write, checked)) {
        assert gates.checkPassage(write.message(), checked);
        enqueue(write, partition, bytes);
        gates.queued(checked, queuedWrites, direct);
        if (direct) {
          imports.queued(checked, partition, queuedWrites);
        } else {
          gates.written(partition, write.message().nextMs()).forEach(this::resume);
        }
      }
      return partition;
    } catch (BoroughException e) {
      write.fail(e);
      return null;
    }
  }

  /** Adds a write that has waited. It yields no more, or it could alternate between turns and parts until it fails. */
  private void resume(Inbound<WriteRequest> write) {
    add(write, false, false);
  }

  private void enqueue(Inbound<WriteRequest> write, String partition, int bytes) {
    Waiting waiting = new Waiting(write, partition, bytes, ++queuedWrites);
    queue.add(waiting);
    count(waiting, 1);
    uploads.queued(write.message(), queuedWrites);
    assert queue.size() <= maxQueuedCommands && queuedBytes <= maxQueuedBytes
        || broken("the queue exceeds its bounds with " + queue.size() + " writes of " + queuedBytes + " bytes");
    if (gathering.isOpen() && waiting.isUrgent()) {
      gathering.end();
    } else if (gathering.isOpen()) {
      gathering.arrived();
    }
  }

  private int sizeOf(EncodedCommand checked, WriteId id, int length) {
    FeatureLevel.requireForWrite(checked.level(), features.level());
    if (checked.level() > allowedLevel) {
      if (!clockAllows.test(checked.level())) {
        throw ErrorCode.UNAVAILABLE.failure("the shard's new leader does not know the time of a majority yet");
      }
      allowedLevel = checked.level();
    }
    return CommandBatch.lengthOf(id, bytesOf(checked, length));
  }

  /**
   * Begins a turn: direct writes to its partition wait from now on, and the turn for those that came before. The
   * shard's time and revision are read when the turn has waited, and on any thread for the turns of its permit.
   */
  public void begin(Inbound<BeginTurn> turn, TurnReadings readings) {
    assert owner.isCurrent();
    if (imports.isClosed(turn.message().partition())) {
      turn.fail(ImportFlag.unfinished(turn.message().partition()));
      return;
    } else if (!makeRoom(turn.message().partition(), 0, false, maxQueuedCommands)) {
      turn.fail(overloaded());
      return;
    }
    gates.begin(turn, oldestWrite(), readings);
  }

  /**
   * Ends a turn that has written nothing.
   *
   * @param term the term in which this node leads
   */
  public void end(Inbound<EndTurn> turn, long term) {
    assert owner.isCurrent();
    gates.end(turn, term).forEach(this::resume);
  }

  /** Makes the next turn of every partition ask, so that it can be refused before its code runs. */
  public void revokePermits() {
    assert owner.isCurrent();
    gates.revokePermits();
  }

  /** Returns the highest number of a turn that may have begun. */
  public long lastTurn() {
    return gates.lastTurn();
  }

  /** Refuses to begin turns that take messages for some time; 0 ends the pause. */
  public void pauseMessages(long forMs) {
    assert owner.isCurrent();
    gates.pauseMessages(forMs);
  }

  /** Returns whether the turn of a message may be open, or its write is not applied. */
  public boolean hasMessageTurns() {
    boolean any = gates.hasMessageTurns(oldestWrite());
    assert any || someUnappliedCommands().map(EncodedCommand::checked).noneMatch(EncodedCommand::setsMark)
        || broken("a backup would not wait for the write of a message's turn");
    return any;
  }

  /** Tells whether a direct write waits for a turn, and fails it when the request withdraws it. */
  public void findHeld(Inbound<HeldWriteRequest> request) {
    assert owner.isCurrent();
    gates.find(request);
  }

  /** Answers with the result of a bundled write that waits for a turn. */
  public void awaitHeld(Inbound<HeldResultRequest> question) {
    assert owner.isCurrent();
    gates.awaitHeld(question);
  }

  /** Answers when this replica has applied a turn's write that had failed with an unknown outcome. */
  public void outcome(Inbound<TurnOutcomeRequest> question) {
    assert owner.isCurrent();
    if (!outcomes.has(question.message())) { // its deadline may have passed in an entry that is still in flight
      long turn = question.message().turn();
      openEntries.forEach(flight -> flight.noteTurns(write -> write.message().turn() == turn, outcomes));
    }
    outcomes.answer(question);
  }

  /** Returns the number of the last direct write to each partition that was queued, as {@link PartitionGates} does. */
  public List<Long> directWrites(List<String> partitions) {
    assert owner.isCurrent();
    return partitions.stream().map(gates::directWrite).toList();
  }

  /** Ends every turn, and passes on the writes that waited for them. */
  public void endTurns(Consumer<Inbound<WriteRequest>> refusal) {
    assert owner.isCurrent();
    gates.clear().forEach(refusal);
  }

  /** Returns the number of the oldest write that is not applied; {@link Long#MAX_VALUE} when all are. */
  private long oldestWrite() {
    long oldest = queue.isEmpty() ? Long.MAX_VALUE : queue.peek().number();
    for (InFlightEntry flight : openEntries) {
      oldest = Math.min(oldest, flight.firstWrite());
    }
    return oldest;
  }

  /**
   * Returns the size that a command counts as in an entry: its own bytes or, if that is more, its share of the store's
   * batch. In the batch each key follows the partition's name, so many small changes of a partition with a long name
   * are large. Each entry that the replicas read counts too, except the only one of a compare-and-put.
   */
  private static int bytesOf(EncodedCommand command, int length) {
    int changes = command.level() == FeatureLevel.BASE ? 1 : 2; // what expires is found by its time too
    long stored = length + (long) changes * command.mutations() * (command.nameLength() + STORED_CHANGE_BYTES);
    long read = (Math.max(1L, command.conditions().size()) - 1 + command.rangeEntries()) * READ_ENTRY_BYTES;
    return (int) Math.min(Integer.MAX_VALUE / 2, Math.max(length, stored / MAX_GROWTH) + read);
  }

  private void checkSize(int bytes) {
    if (CommandBatch.HEADER_BYTES + bytes > maxEntryBytes) {
      throw ErrorCode.BATCH_TOO_LARGE.failure(
          "a write that counts as " + bytes + " bytes does not fit into a log entry of " + maxEntryBytes);
    }
  }

  /**
   * Returns whether a write finds capacity, if need be in place of the writes of partitions that have more. What waits
   * for a turn takes no capacity from the write of a turn.
   */
  private boolean makeRoom(String partition, int bytes, boolean direct, int maxWrites) {
    while (queue.size() + (direct ? gates.held() : 0) >= Math.min(maxWrites, maxQueuedCommands)
        || queuedBytes + (direct ? gates.heldBytes() + uploads.heldBytes() : 0) + bytes > maxQueuedBytes) {
      String larger = shares.largerThan(partition);
      if (larger == null) {
        if (!direct) {
          revokePermits();
        }
        return false;
      }
      Inbound<WriteRequest> held = gates.evictLast(larger);
      (held != null ? held : evictLast(larger)).fail(overloaded());
    }
    return true;
  }

  /** Removes the last queued write of a partition that has one. */
  private Inbound<WriteRequest> evictLast(String partition) {
    Iterator<Waiting> newestFirst = queue.descendingIterator();
    Waiting last = newestFirst.next();
    while (!last.partition().equals(partition)) {
      last = newestFirst.next();
    }
    newestFirst.remove();
    count(last, -1);
    return last.write();
  }

  private void count(Waiting write, int change) {
    queuedBytes += (long) change * write.bytes();
    shares.count(write.partition(), change, write.bytes());
    if (write.write().message().isRider()) {
      riderSweeps = riders == 0 ? 0 : riderSweeps;
      riders += change;
    }
  }

  private BoroughException overloaded() {
    return ErrorCode.OVERLOADED.failure(waiting() + " writes of " + (queuedBytes + gates.heldBytes())
        + " bytes are waiting already; the limits are raft.maxQueuedCommands, raft.maxQueuedBytes and the heap");
  }

  /** Proposes the queued writes, as far as entries may be in flight. */
  public void flush() {
    assert owner.isCurrent();
    do { // the writes that have waited for a part do not share their entry with the next part
      proposeQueued();
    } while (queueParts());
  }

  /** Queues the parts of uploads whose turn has come, and returns whether there were any. */
  private boolean queueParts() {
    Inbound<WriteRequest> part = uploads.next(oldestWrite(), hurried);
    boolean any = part != null;
    while (part != null) {
      resume(part);
      part = uploads.next(oldestWrite(), hurried);
    }
    return any;
  }

  private void proposeQueued() {
    assert checkState();
    allowedLevel = FeatureLevel.BASE;
    while (!queue.isEmpty() && mayBegin() && !awaitsTime.getAsBoolean()) {
      gathering.end();
      long first = queue.peek().number();
      List<Inbound<WriteRequest>> writes = nextEntry();
      if (!writes.isEmpty()) {
        InFlightEntry flight = new InFlightEntry(writes, first, features.level(), ticker.nanos());
        assert checkNextEntry(flight);
        openEntries.add(flight);
        proposer.accept(flight);
      }
    }
    if (!overlapTimed && queue.size() > riders && overlap.isNetworkSlow() && openEntries.size() < maxEntriesInFlight) {
      flushWhenOverlapIsDue();
    }
  }

  /** Sets a timer, because no further write may come that would take the queued ones along. */
  private void flushWhenOverlapIsDue() {
    long leftNanos = overlap.dueInNanos(ticker.nanos() - oldestFlightNanos(), openEntries.size(), maxEntriesInFlight);
    if (leftNanos > 0 && !openEntries.isEmpty()) {
      overlapTimed = true;
      gathering.scheduler().after(TimeUnit.NANOSECONDS.toMillis(leftNanos - 1) + 1, () -> {
        overlapTimed = false;
        flush();
      });
    }
  }

  /** Notes whether the leadership is being handed over. Meanwhile no entry waits for more writes. */
  public void setHurried(boolean next) {
    hurried = next;
    flush();
  }

  /**
   * Proposes an entry of the leader's own beside the writes.
   *
   * @param encoder returns the entry with the given clock
   * @param ended called once, when the entry was applied or has failed
   */
  public void propose(LongFunction<byte[]> encoder, Runnable ended) {
    assert owner.isCurrent();
    InFlightEntry flight = new InFlightEntry(encoder, ended, ticker.nanos());
    openEntries.add(flight);
    proposer.accept(flight);
  }

  /**
   * Returns whether another entry may be sent. Beside an entry in flight, small writes wait and share an entry,
   * except as {@link EntryOverlap} says.
   */
  private boolean mayBegin() {
    if (riders == queue.size() && riderSweeps < RIDER_SWEEPS && !hurried && !isFullEnough()) {
      return false;
    }
    return openEntries.isEmpty() ? hurried || !gathering.waits(queue.size()) || isFullEnough()
        : openEntries.size() < maxEntriesInFlight && (queuedBytes >= largeEntryBytes
            || overlap.isDue(ticker.nanos() - oldestFlightNanos(), openEntries.size(), maxEntriesInFlight));
  }

  /** Returns whether the queued writes make a large entry, or come near the bounds of an entry or of the queue. */
  private boolean isFullEnough() {
    return queue.size() >= Math.min(maxEntryCommands, maxQueuedCommands / 2)
        || queuedBytes >= Math.min(largeEntryBytes, maxEntryBytes / 2);
  }

  private List<Inbound<WriteRequest>> nextEntry() {
    List<Inbound<WriteRequest>> writes = new ArrayList<>(Math.min(queue.size(), maxEntryCommands));
    long bytes = CommandBatch.HEADER_BYTES;
    while (!queue.isEmpty() && writes.size() < maxEntryCommands) {
      int size = queue.peek().bytes();
      if (bytes + size > maxEntryBytes) {
        break;
      }
      count(queue.peek(), -1);
      Inbound<WriteRequest> write = queue.poll().write();
      if (write.expiresWithin(RaftReplica.REPLY_MARGIN_MS)) {
        write.fail(waitedTooLong());
      } else {
        bytes += size;
        writes.add(write);
      }
    }
    return writes;
  }

  /** Sets what takes the partition of each write whose conditions were not met. */
  public void onRefused(Consumer<String> counter) {
    refused = counter;
  }

  /** Replies to every write of an applied entry, and proposes the writes that wait. */
  public void applied(InFlightEntry flight) {
    openEntries.remove(flight);
    flight.noteTurns(write -> write.expiresWithin(RaftReplica.REPLY_MARGIN_MS), outcomes);
    if (flight.writeCount() > 0) {
      gather(flight);
      overlap.applied(ticker.nanos() - flight.sentNanos(), gathering.isNodeBusy());
    }
    flight.reply(refused, uploads.yields());
    flush();
    gates.poll(oldestWrite());
    assert gates.checkBegun(oldestWrite());
  }

  private void gather(InFlightEntry applied) {
    gathering.applied(applied.writeCount(), applied.sentNanos(), queue.size(), this::flush);
    if (gathering.waits(queue.size()) && queue.stream().anyMatch(Waiting::isUrgent)) {
      gathering.end();
    }
  }

  /** Fails an entry that, as far as is known, was not applied, and proposes the writes that wait. */
  public void failed(InFlightEntry flight, BoroughException failure) {
    openEntries.remove(flight);
    flight.noteTurns(write -> flight.isAppended(), outcomes);
    flight.fail(failure);
    flush();
    gates.poll(oldestWrite());
    assert gates.checkBegun(oldestWrite());
  }

  /** Fails every write that was not proposed yet, and ends the open turns. */
  public void failQueued(Consumer<Inbound<WriteRequest>> refusal) {
    endTurns(refusal);
    uploads.clear().forEach(refusal);
    List<Waiting> waiting = new ArrayList<>(queue);
    queue.clear();
    queuedBytes = 0;
    riders = 0;
    shares.clear();
    assert waiting() == 0 && gates.isEmpty() || broken("a write or a turn outlasts the leadership");
    assert checkState();
    waiting.forEach(each -> refusal.accept(each.write()));
  }

  /** Fails every entry in flight, because this node will not know whether it is applied. */
  public void abandon(BoroughException failure) {
    assert owner.isCurrent();
    openEntries.forEach(flight -> flight.fail(failure));
    openEntries.clear();
  }

  /** Fails the writes whose deadline has passed. Called at short intervals while the batcher is not idle. */
  public void expire() {
    riderSweeps = Math.min(RIDER_SWEEPS, riderSweeps + 1);
    for (Iterator<Waiting> all = queue.iterator(); all.hasNext();) {
      Waiting next = all.next();
      if (next.write().expiresWithin(RaftReplica.REPLY_MARGIN_MS)) {
        all.remove();
        count(next, -1);
        next.write().fail(waitedTooLong());
      }
    }
    gates.expire(RaftReplica.REPLY_MARGIN_MS, write -> write.fail(waitedTooLong())).forEach(this::resume);
    openEntries.forEach(InFlightEntry::expire);
    flush();
    gates.poll(oldestWrite());
    assert gates.checkBegun(oldestWrite());
  }

  private static BoroughException waitedTooLong() {
    return ErrorCode.NO_QUORUM.failure("the write was not proposed before its deadline");
  }

  /** Returns how many writes wait for a place in the log, or for a turn of their partition. */
  public int waiting() {
    return queue.size() + gates.held();
  }

  /** Returns whether no write waits for an answer. */
  public boolean isIdle() {
    return queue.isEmpty() && openEntries.isEmpty() && gates.isEmpty() && uploads.heldBytes() == 0;
  }

  /** Returns when the oldest entry in flight was sent, by the ticker; the present when there is none. */
  public long oldestFlightNanos() {
    long oldest = ticker.nanos();
    for (InFlightEntry flight : openEntries) {
      oldest = Math.min(oldest, flight.sentNanos());
    }
    return oldest;
  }

  /** Asserts that the queue is in order, and that all counts agree with the writes that wait. */
  private boolean checkState() {
    assert openEntries.stream().noneMatch(InFlightEntry::hasEnded) || broken("an entry stays in flight after its end");
    if (waiting() <= Invariants.MAX_ITEMS) {
      long number = 0;
      long bytes = 0;
      int riding = 0;
      for (Waiting each : queue) {
        assert each.number() > number || broken("write " + each.number() + " is queued behind write " + number);
        number = each.number();
        bytes += each.bytes();
        riding += each.write().message().isRider() ? 1 : 0;
      }
      assert bytes == queuedBytes || broken(bytes + " queued bytes are counted as " + queuedBytes);
      assert riding == riders || broken(riding + " queued riders are counted as " + riders);
      assert shares.checkTotals(waiting(), bytes + gates.heldBytes());
    }
    return gates.checkState();
  }

  /** Asserts that an entry keeps the bounds, and the order of the writes. */
  private boolean checkNextEntry(InFlightEntry next) {
    long bytes = CommandBatch.HEADER_BYTES
        + next.requests().mapToLong(write -> CommandBatch.lengthOf(write.id(), write.command().length)).sum();
    assert next.writeCount() <= maxEntryCommands && bytes <= maxEntryBytes
        || broken("an entry exceeds its bounds with " + next.writeCount() + " writes of " + bytes + " bytes");
    assert openEntries.size() < maxEntriesInFlight || broken("an entry joins " + openEntries.size() + " in flight");
    assert next.firstWrite() + next.writeCount() <= (queue.isEmpty() ? queuedWrites + 1 : queue.peek().number())
        || broken("the entry that begins with write " + next.firstWrite() + " overtakes a queued write");
    return true;
  }

  /** Looks at the writes themselves, and so is independent of the numbers by which the gates let a turn begin. */
  private boolean hasUnappliedChange(String partition) {
    return someUnappliedCommands().anyMatch(command -> EncodedCommand.partitionOf(command, 0, command.length)
        .equals(partition) && EncodedCommand.checked(command).mutations() > 0);
  }

  /** Returns the oldest commands that have passed a gate, and are in flight or queued. */
  private Stream<byte[]> someUnappliedCommands() {
    return Stream.concat(openEntries.stream().flatMap(InFlightEntry::requests),
            queue.stream().map(each -> each.write().message()))
        .limit(Invariants.MAX_ITEMS).filter(write -> !write.isOfLeader()).map(WriteRequest::command);
  }

  /** A waiting write, the size that it counts as in an entry, and its place in the order of all writes. */
  private record Waiting(Inbound<WriteRequest> write, String partition, int bytes, long number) {
    boolean isUrgent() {
      return write.expiresWithin(URGENT_MS);
    }
  }
}
