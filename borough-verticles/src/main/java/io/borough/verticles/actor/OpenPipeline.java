package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.request.RequestHeads;
import io.borough.impl.client.request.RequestIds;
import io.borough.impl.client.write.Overlay;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.Command.Mutation.StoreReply;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.OutboxChange.SetMark;
import io.borough.impl.command.OutboxCondition.MarkIs;
import io.borough.impl.command.TaskChange;
import io.borough.impl.error.Failures;
import io.borough.impl.invariant.Invariants;
import io.borough.impl.message.DeadlockMessages.HeldWriteRequest;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.EndTurn;
import io.borough.impl.message.RaftMessages.TurnBegun;
import io.borough.impl.message.RaftMessages.TurnOutcomeRequest;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.message.outbox.OutboxMessages.Marks;
import io.borough.impl.message.outbox.OutboxMessages.MarksRequest;
import io.borough.impl.message.task.TaskMessages.FindTask;
import io.borough.impl.message.task.TaskMessages.FoundTask;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.actor.data.LocalReplicas;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.queue.MessageBatch;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.actor.reply.RequestFingerprint;
import io.borough.verticles.actor.reply.StoredReply;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * What the turns of a {@code WritePipeline} share from its opening to its closing: one term, the gate, which holds
 * direct writes back, and their pending writes, which each later turn sees.
 *
 * <p>A turn may build on a pending write because its own write has a condition that the log checks: the stored reply of
 * the turn before, the mark of that turn's message, or else its link ({@code SessionReplies}). If that record is
 * missing, the write changes nothing, nor does any that builds on it. A reply that only reads is sent when all former
 * writes are applied and this node was found to lead in the same term.
 *
 * <p>Thread: the runner's context.
 */
final class OpenPipeline {
  private static final Logger LOG = EscapingLogger.of(OpenPipeline.class);
  private static final int MAX_TURNS = 256; // for which a direct write waits, and whose writes are on their way
  private static final int EXTEND_EVERY = 32; // writes
  private static final long MAX_BYTES = 4 << 20; // of the pending writes, which stay in memory
  private static final long MAX_NANOS = 250_000_000; // so that slow turns do not keep direct writes waiting
  private static final long OUTCOME_MS = 60_000; // how long commit handlers wait for a write of unknown outcome

  private final LocalReplicas replicas;
  private final CommitOrder order;
  private final String partition;
  private final boolean takesMessages;
  private final LeaderHint leader;
  private final long turn; // its number at the Raft group
  private final TurnBegun start;
  private final Ticker ticker;
  private final long begunNanos;
  private final Overlay pending = new Overlay();
  private final Map<Buffer, Written> replies = new HashMap<>(); // of the turns that have written, by request
  private final Set<Buffer> changedTimers = new HashSet<>(); // the ids that these turns have set or removed
  private final Set<String> changedTasks = new HashSet<>(); // likewise the keys of tasks
  private final Map<String, Long> marks = new HashMap<>(); // as they are after the pipeline's writes, by sender
  private final Map<String, Long> floors = new HashMap<>(); // as they were read with the marks
  private final int maxTurns = Probes.limit("the turns of a pipeline", MAX_TURNS, 4);
  private int writes;
  private int maxWrites = maxTurns;
  private Deadline kept; // until which the Raft group keeps the partition for the next turn
  private Condition link; // holds when the last write is applied
  private Future<WriteReply> lastWrite = Future.succeededFuture();
  private long otherBytes; // of the replies, timers, messages and tasks that are written
  private boolean released; // whether the gate is released, or will be; only assertions use it
  private long revision; // of the last applied write; only assertions use it

  private record Written(StoreReply reply, Future<WriteReply> applied) {}

  private OpenPipeline(LocalReplicas replicas, CommitOrder order, BeginTurn begin, LeaderHint leader, TurnBegun begun,
      Ticker ticker) {
    this.replicas = replicas;
    this.order = order;
    this.partition = begin.partition();
    this.takesMessages = begin.takesMessages();
    this.leader = leader;
    this.ticker = ticker;
    this.begunNanos = ticker.nanos();
    this.turn = begun.turn();
    this.start = begun;
    this.kept = Deadline.after(ticker, begin.openMs());
  }

  /**
   * Begins a pipeline when every former write to the partition is applied, and those of turns are reported.
   *
   * @param permit is tried before the shard is asked; null unless the writes of its turns are applied
   */
  static Future<OpenPipeline> begin(LocalReplicas replicas, CommitOrder order, TurnRequest request, GatePermit permit) {
    LeaderHint leader = request.leader();
    String partition = request.message().partition();
    BeginTurn begin = new BeginTurn(leader.shard(), partition, leader.term(), request.read(), request.openMs(),
        request.trigger() instanceof MessageBatch.Item);
    TurnBegun permitted = permit == null ? null : permit.tryBegin(begin.openMs(), begin.takesMessages());
    Ticker ticker = request.inbound().ticker();
    if (permitted != null) {
      return new OpenPipeline(replicas, order, begin, leader, permitted, ticker).afterFormerWrites();
    }
    return OpenPipeline.<TurnBegun>ask(replicas, request, begin)
        .compose(begun -> new OpenPipeline(replicas, order, begin, leader, begun, ticker).afterFormerWrites());
  }

  private Future<OpenPipeline> afterFormerWrites() {
    return order.formerWrites().map(this);
  }

  private static <R extends WireMessage> Future<R> ask(LocalReplicas replicas, TurnRequest request, WireMessage asked) {
    return replicas.request(asked, Math.max(1, request.inbound().remainingMs()));
  }

  TurnBegun start() {
    return start;
  }

  /** Returns whether a backup waits for this pipeline before it holds the shard's messages. */
  boolean takesMessages() {
    return takesMessages;
  }

  LeaderHint leader() {
    return leader;
  }

  /** Returns the number of the last direct write to the partition: what an actor has read before is out of date. */
  long directWrite() {
    return start.directWrite();
  }

  /** Returns the writes of the pipeline's turns. */
  Overlay pending() {
    return pending;
  }

  /** Returns whether the next write must end the pipeline, so that direct writes get their time. */
  boolean isFull() {
    return writes >= maxWrites - 1 || ticker.nanos() - begunNanos > MAX_NANOS
        || pending.bytes() + otherBytes >= Probes.limit("the bytes of a pipeline", MAX_BYTES, 512);
  }

  /** Returns whether the partition is kept from direct writes for as long as a request's turn may take. */
  boolean isKeptFor(TurnRequest request) {
    return kept.remainingMs() >= request.workMs();
  }

  /** Returns when this node leads, and has applied what was committed before. */
  Future<Void> confirm(TurnRequest request) {
    return ask(replicas, request, ReadRequest.confirmLeadership(leader.shard(), partition)).mapEmpty();
  }

  /** Returns the reply that the store or a turn of the pipeline has for a request, or null. */
  Future<StoredReply.Replay> storedReply(TurnRequest request) {
    Buffer id = request.message().requestId();
    String other = request.message().named() ? RequestIds.otherSpelling(id.toString()) : null;
    Future<StoredReply.Replay> known = storedReply(request, id).compose(found ->
        found != null || other == null ? Future.succeededFuture(found) : storedReply(request, Buffer.buffer(other)));
    return !RequestHeads.onlyRepeats(request.message().digests()) ? known : known.compose(found -> found != null
        ? Future.succeededFuture(found) : Future.failedFuture(RequestFingerprint.reused(request.message())));
  }

  private Future<StoredReply.Replay> storedReply(TurnRequest request, Buffer id) {
    Written waiting = replies.get(id);
    if (waiting != null) { // its write is on its way
      Probes.reached("a repeated request finds its reply in the open pipeline");
      return waiting.applied()
          .recover(cause -> Future.failedFuture(failureOf(partition, cause)))
          .map(applied -> StoredReply.replay(request.message(), waiting.reply().reply(), applied.revision()));
    }
    return OpenPipeline.<ReadReply>ask(replicas, request, new StoredReplyRequest(leader.shard(), partition, id))
        .map(reply -> {
          ReadResult found = reply.found().get(0);
          return found.value() == null ? null
              : StoredReply.replay(request.message(), found.value(), found.revision());
        });
  }

  /**
   * Proposes a turn's writes.
   *
   * @param nextMs how long the partition is kept for the next turn; 0 ends the pipeline
   */
  Future<WriteReply> write(ActorCall call, TurnData data, StoreReply reply, long nextMs) {
    TurnRequest request = call.request();
    StoreReply placed = call.sessionReplies().placed(reply, request.message(), request.inbound().remainingMs());
    Command changes = data.command(1).withLast(List.of(placed));
    if (placed.isInSession()) {
      writeUnasked(call, data, changes, nextMs);
    } else {
      propose(call, data, changes, repliedTo(reply.requestId()), nextMs);
    }
    otherBytes += reply.reply().length();
    replies.put(reply.requestId(), new Written(reply, lastWrite));
    return lastWrite;
  }

  /**
   * Proposes the changes of a turn that needs a link for the next one, as {@link #write} does.
   *
   * @param data null when no actor was called
   */
  Future<WriteReply> writeUnasked(ActorCall call, TurnData data, Command changes, long nextMs) {
    if (nextMs == 0) {
      return propose(call, data, changes, null, nextMs);
    }
    return call.sessionReplies().linked(call.request().workMs(),
        next -> propose(call, data, changes.withLast(List.of(next)), repliedTo(next.requestId()), nextMs));
  }

  /**
   * Proposes the changes of a message's turn, as {@link #write} does, if the mark is as {@link #markOf} had it.
   *
   * @param data null when the changes are not those of an actor
   */
  Future<WriteReply> writeMarked(ActorCall call, TurnData data, Command changes, SetMark mark, long nextMs) {
    assert takesMessages || broken("a message's turn is in a pipeline that no backup waits for");
    assert mark.number() > marks.get(mark.sender())
        || broken("a sender's mark goes from " + marks.get(mark.sender()) + " to " + mark.number());
    Condition unchanged = new MarkIs(mark.sender(), marks.put(mark.sender(), mark.number())).toCondition();
    return propose(call, data, changes.with(unchanged).withLast(List.of(mark)),
        new MarkIs(mark.sender(), mark.number()).toCondition(), nextMs);
  }

  /**
   * Proposes a write that changes nothing, and is applied if the pipeline's former writes are. It does not pass their
   * link on, which may be released before the next write is proposed.
   */
  Future<WriteReply> writeNothing(ActorCall call, long nextMs) {
    Command nothing = new Command.Builder(partition).build();
    return unapplied() == null ? propose(call, null, nothing, null, nextMs) : writeUnasked(call, null, nothing, nextMs);
  }

  private static Condition repliedTo(Buffer requestId) {
    return new Condition(requestId, Condition.REPLIED);
  }

  /** Returns the condition of the next write, or null when all writes are applied. */
  private Condition unapplied() {
    return lastWrite.succeeded() ? null : link;
  }

  /**
   * Proposes a write, which counts in the pipeline's Raft term alone.
   *
   * @param proof what holds right after this write only if the pipeline's changes so far are applied
   */
  private Future<WriteReply> propose(ActorCall call, TurnData data, Command changes, Condition proof, long nextMs) {
    Command command =
        (data == null ? changes : data.withVersion(changes)).withLink(unapplied()).withTerm(leader.term());
    assert !released || broken("a write is proposed after the gate was released");
    assert command.term() == call.request().leader().term() && (data == null || data.leader().equals(leader))
        || broken("a write of another term is in the pipeline of term " + leader.term());
    assert lastWrite.succeeded() || link == null || command.conditions().contains(link)
        || broken("a write does not depend on the pending write before it");
    link = proof;
    assert link != null || nextMs == 0 || command.mutations().isEmpty()
        || broken("a write leaves no link for the next turn");
    byte[] bytes = command.toBytes();
    assert call.audit().proposes(data != null);
    writes++;
    for (Mutation change : command.mutations()) {
      switch (change) {
        case Mutation.SetTimer set -> {
          changedTimers.add(set.id());
          otherBytes += set.timer().length();
        }
        case Mutation.RemoveTimer remove -> changedTimers.add(remove.id());
        case OutboxChange.Send send -> otherBytes += send.message().length();
        case TaskChange task -> {
          changedTasks.add(task.key());
          otherBytes += task.roughBytes();
        }
        case Mutation.Put _, Mutation.PutExpiring _, Mutation.PutAnchor _, Mutation.PutUntil _, Mutation.Delete _,
            Mutation.Clear _, Mutation.StoreReply _, Mutation.Drop _, Mutation.Erase _, Mutation.Purge _,
            OutboxChange _ -> { }
      }
    }
    if (data != null && nextMs != 0) { // otherwise no turn reads them
      data.addTo(pending);
    }
    assert nextMs == 0 || command.mutations().stream().limit(Invariants.MAX_ITEMS).noneMatch(this::isHidden)
        || broken("the next turn would read a key from the store while a pending write changes it");
    lastWrite = order.add(
        replicas.request(new WriteRequest(leader.shard(), null, bytes, turn, nextMs), call.request().workMs()),
        data == null || !data.hasCommitHandlers() ? null
            : () -> awaitOutcome(bytes).map(applied -> () -> call.committed(data, applied.revision(), () -> { })));
    assert call.audit().awaits(lastWrite);
    assert nextMs != 0 || noteRelease();
    kept = Deadline.after(ticker, nextMs);
    if (writes % Probes.limit("the writes that extend a pipeline", EXTEND_EVERY, 1) == 0 && nextMs != 0) {
      extendAfter(lastWrite, writes);
    }
    return lastWrite;
  }

  /**
   * Ends the pipeline if a direct write waits when a write is applied, and otherwise counts its turns from that one on.
   * To open the pipeline again means to wait for the log. That is still cheaper when many keys are pending, because
   * each scan copies them.
   */
  private void extendAfter(Future<WriteReply> write, int number) {
    if (pending.written().size() < maxTurns && !pending.hasCleared()) {
      write.compose(applied -> replicas.findHeld(new HeldWriteRequest(leader.shard(), partition, null, null)))
          .onSuccess(found -> maxWrites = found.held() ? 0 : number + maxTurns);
    }
  }

  /** Completes when this node's replica applies a write whose outcome was unknown. Fails if it does not in time. */
  private Future<WriteReply> awaitOutcome(byte[] command) {
    return replicas.request(TurnOutcomeRequest.of(leader.shard(), turn, command), OUTCOME_MS);
  }

  /** Returns whether the store has a timer as it is: no write that is on its way changes it. */
  boolean isStored(DueTimer timer) {
    return lastWrite.succeeded() || !changedTimers.contains(timer.id());
  }

  /**
   * Returns what {@link StoredTimerRequest} says of timers, up to the first that is not {@link #isStored}.
   *
   * @param timers the first of which is stored
   */
  Future<List<ReadResult>> storedTimers(List<DueTimer> timers, TurnRequest request) {
    assert timers.isEmpty() || isStored(timers.get(0))
        || broken("a timer is read from the store while a pending write changes it");
    List<DueTimer> stored = timers.stream().takeWhile(this::isStored).toList();
    return OpenPipeline.<ReadReply>ask(replicas, request, new StoredTimerRequest(leader.shard(), partition, stored))
        .map(ReadReply::found);
  }

  /** Returns whether no write that is on its way changes the task with this key. */
  boolean isTaskStored(String key) {
    return lastWrite.succeeded() || !changedTasks.contains(key);
  }

  /** Reads a task of which {@link #isTaskStored} holds. */
  Future<FoundTask> storedTask(String key, TurnRequest request) {
    assert isTaskStored(key) || broken("a task is read from the store while a pending write changes it");
    return ask(replicas, request, new FindTask(leader.shard(), partition, key));
  }

  /**
   * Returns the number of a sender's last message that the partition has taken, or 0.
   *
   * @param coming returns the senders whose marks are read together with this one, which is among them
   */
  Future<Long> markOf(String sender, Supplier<List<String>> coming, TurnRequest request) {
    if (marks.containsKey(sender)) {
      return Future.succeededFuture(marks.get(sender));
    }
    List<String> senders = coming.get().stream().filter(each -> !marks.containsKey(each)).toList();
    Future<Marks> stored = ask(replicas, request, new MarksRequest(leader.shard(), partition, senders));
    return stored.map(read -> {
      for (int i = 0; i < senders.size(); i++) {
        assert !marks.containsKey(senders.get(i)) || broken("a stored mark replaces that of a pending write");
        marks.put(senders.get(i), read.numbers().get(i));
        floors.put(senders.get(i), read.floors().get(i));
      }
      return marks.get(sender);
    });
  }

  /** Returns the floor of a sender whose {@link #markOf} is known, or 0. */
  long floorOf(String sender) {
    return floors.get(sender);
  }

  /** Releases the gate without another write. Completes when all that the turns have read is known to be current. */
  Future<Void> confirmAndRelease(ActorCall call) {
    assert noteRelease();
    return lastWrite
        .recover(cause -> Future.failedFuture(failureOf(partition, cause)))
        .compose(written -> {
          assert lastWrite.succeeded() || broken("a turn's reads are confirmed before the writes that it has seen");
          Future<Void> confirmed = confirm(call.request());
          assert call.audit().awaits(confirmed);
          return confirmed;
        })
        .compose(current -> ask(replicas, call.request(), new EndTurn(leader.shard(), partition, turn)))
        .onFailure(cause -> releaseGate())
        .mapEmpty();
  }

  /** Releases the gate without waiting. The shard ignores a second release. */
  void releaseGate() {
    assert noteRelease();
    try {
      replicas.send(new EndTurn(leader.shard(), partition, turn));
    } catch (UnavailableException e) { // the node was stopped, and its turns ended with it
      LOG.debug("partition {}: {}", partition, e.getMessage());
    }
  }

  /** Returns whether a change puts or deletes a key of which the pending writes say nothing. */
  private boolean isHidden(Mutation change) {
    return switch (change) {
      case Mutation.Put put -> !pending.decides(put.key());
      case Mutation.PutExpiring expiring -> !pending.decides(expiring.key());
      case Mutation.Delete delete -> !pending.decides(delete.key());
      case Mutation.PutAnchor _, Mutation.PutUntil _, Mutation.Clear _, Mutation.Drop _, Mutation.Erase _,
          Mutation.Purge _, Mutation.StoreReply _, Mutation.SetTimer _, Mutation.RemoveTimer _, OutboxChange _,
          TaskChange _ -> false;
    };
  }

  private boolean noteRelease() {
    released = true;
    return true;
  }

  /** Returns whether nothing has released the gate yet. Only assertions may ask. */
  boolean holdsGate() {
    return !released;
  }

  /** Checks the revision of the next applied write, for an assertion. */
  boolean risesTo(long applied) {
    long former = Math.max(revision, start.revision());
    revision = applied;
    return applied >= former || broken("the revision of a pipeline falls from " + former + " to " + applied);
  }

  /** Returns the failure of a turn that has built on a failed write. */
  static BoroughException over(String partition) {
    return ErrorCode.UNAVAILABLE.failure("a former turn of partition " + partition
        + " was not applied, so that this one has written nothing");
  }

  /** Returns what the failure of a turn's write means for its caller. */
  static BoroughException failureOf(String partition, Throwable cause) {
    BoroughException failure = Failures.of(cause);
    return failure.code() == ErrorCode.REVISION_MISMATCH ? over(partition) : failure;
  }
}
