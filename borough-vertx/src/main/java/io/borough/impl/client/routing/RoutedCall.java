package io.borough.impl.client.routing;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.routing.RoutingTable.OwnTerms;
import io.borough.impl.command.Command;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.command.ImportFlag;
import io.borough.impl.error.Failures;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.RepeatedRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.BitSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * One call of a {@code RequestRouter}, with its attempts.
 *
 * <p>Thread: the caller's context, except where a method says otherwise.
 */
final class RoutedCall<R extends WireMessage> implements WaitingCalls.Waiter, CallLines.Call {
  /**
   * The time that an attempt needs. With less, a shard may refuse the attempt as late, or the attempt may time out and
   * make a known outcome unknown.
   */
  private static final long LEAST_MS = 50;

  private final Shared shared;
  private final Context context;
  private final String partition; // null for a call to the system shard
  private final long point; // the hash of its name
  private final BiFunction<ShardId, BusId, WireMessage> request;
  private final RetryPolicy kind;
  private final LeaderHint fence;
  private final ClientSessions.Write write; // null unless the call is a write with an id
  private final long deadlineNanos;
  private final long quietMs; // the last part of the call's time, in which no failure is retried
  private final Promise<RoutedReply<R>> promise;
  private final long place; // among the calls that keep their order
  private volatile boolean keepsOrder; // until it has been sent to a known leader, or has nearly run out of time
  private volatile boolean inLine;
  private volatile boolean metImport; // it has waited for an import into its partition
  private volatile boolean waitsForImport; // which was the cause of its last failure
  private volatile Asked asked; // the last attempt
  private volatile ShardId awaited; // the shard that the call waits for, or has waited for; null before
  private LongSupplier movingNanos; // the deadline of an attempt; null when that is fixed
  private int attempts;
  private int movedCount; // of refusals with PARTITION_MOVED while this node had the ring of movedEpoch
  private long movedEpoch;
  private long sentTerm; // of the last attempt of a handler's write
  private volatile boolean onlyTurns = true; // every node that was asked answers the partition's requests by turns
  private volatile BoroughException last;
  private BoroughException unknown; // the failure of the first attempt with an unknown outcome
  private boolean open; // the last attempt was sent, and has no answer yet
  private BitSet overtaken; // the numbers of attempts that were open at a redirection and are not refused; or null

  /**
   * What the calls of one router share.
   *
   * @param forget takes a call that is not to be sent to another node any more
   */
  record Shared(Messenger messenger, Membership membership, RoutingTable routes, RingRefresher rings,
      WaitingCalls waiting, RetryScheduler retries, UnreachedLeaders unreached, CallLines lines,
      Consumer<RoutedCall<?>> forget) {}

  /** An attempt: its number, from 1, its receiver, and its time by the ticker. */
  private record Asked(int number, ShardId shard, BusId busId, long nanos) {}

  RoutedCall(Shared shared, Context context, String partition, long point,
      BiFunction<ShardId, BusId, WireMessage> request, RetryPolicy kind, LeaderHint fence, ClientSessions.Write write,
      long timeoutMs) {
    this.shared = shared;
    this.context = context;
    this.partition = partition;
    this.point = point;
    this.request = request;
    this.kind = kind;
    this.fence = fence;
    this.write = write;
    this.deadlineNanos = shared.messenger().ticker().nanos() + timeoutMs * 1_000_000;
    this.quietMs = Math.min(LEAST_MS, timeoutMs / 10);
    this.promise = CallerContext.promise(context);
    this.keepsOrder = write != null || kind == RetryPolicy.TURN
        || fence != null && shared.lines().isClosed(context, point);
    this.place = write != null ? write.place() : keepsOrder || fence != null ? CallLines.nextPlace() : 0;
  }

  /** Names a call for its failure. */
  static String describe(String partition, RetryPolicy kind) {
    return switch (kind) {
      case READ, LOCAL_READ, LONG_READ -> "a read of ";
      case WRITE -> "a write to ";
      case TURN, READ_TURN, IDEMPOTENT, RUN_START, RUN_REST -> "a request to ";
      case DECISION, ONCE -> "a call to ";
    } + (partition == null ? "the coordinator" : partition.isEmpty() ? "a shard" : "partition " + partition);
  }

  Future<RoutedReply<R>> future() {
    return promise.future();
  }

  /** Gives the attempts a deadline that moves. No attempt begins after the call's own deadline. */
  void moveDeadline(LongSupplier nanos) {
    movingNanos = nanos;
  }

  /** Sends the call, to a node that depends on how often it was sent before. */
  void attempt() {
    if (promise.future().isComplete()) {
      return; // an earlier attempt got its reply while this one waited
    }
    long remainingMs = remainingMs();
    if (remainingMs <= (write != null && last != null && isMoved(last) ? LEAST_MS : metImport ? quietMs : 0)) {
      end(kind.atDeadline(last));
      return;
    }
    Ring ring = shared.routes().ring();
    boolean knowsLeader = keepsOrder && ring != null && leaderOf(shardIn(ring).shard()) != null;
    if (keepsOrder && (!knowsLeader || shared.lines().has(context, point)) && follow(remainingMs)) {
      return;
    }
    attempts++;
    if (ring == null) {
      retry(ShardId.SYSTEM, ErrorCode.NO_RING.failure("this node does not know the ring yet"));
      return;
    }
    RingShard shard = shardIn(ring);
    BusId busId = target(shard, attempts);
    if (busId == null) {
      retry(shard.shard(), shared.unreached().noReplica(ring, shard));
      return;
    }
    if (kind == RetryPolicy.READ_TURN && !shared.membership().hasTurns(busId, partition)) {
      retry(shard.shard(), ErrorCode.NO_HANDLER.failure("node " + busId + " has no actors for " + partition));
      return;
    }
    if (fence != null && awaitsSplit(shard.shard()) && shared.routes().leaderOf(shard.shard()) == null) {
      retry(shard.shard(), ErrorCode.NO_QUORUM.failure("shard " + shard.shard() + " has no leader after a split yet"));
      return;
    }
    WireMessage message;
    try {
      message = request.apply(shard.shard(), busId);
      if (fence != null) {
        message = inOwnTerm((WriteRequest) message);
      } else if (kind == RetryPolicy.TURN && mayHaveEffect()) {
        message = new RepeatedRequest((HandlerRequest) message);
      }
      onlyTurns &= kind == RetryPolicy.TURN && shared.membership().hasTurns(busId, partition);
    } catch (ClientSessions.PendingException e) {
      if (keepsOrder) {
        inLine = true;
        shared.lines().join(this);
      }
      retry(shard.shard(), e.why());
      return;
    } catch (Throwable e) { // the message cannot be sent, or not a second time
      end(Failures.of(e));
      return;
    }
    int number = attempts;
    asked = new Asked(number, shard.shard(), busId, shared.messenger().ticker().nanos());
    open = true;
    shared.messenger().<R>request(busId, message, kind.attemptMs(remainingMs), movingNanos)
        .onComplete(answer -> {
          open &= number != attempts;
          if (answer.succeeded() && number != attempts && mayBeRepeated(answer.result())) {
            UnclaimedReplies.release(shared.messenger(), busId, answer.result()); // the last attempt may write
          } else if (kind == RetryPolicy.IDEMPOTENT && unknown != null && answer.result() instanceof HandlerRefusal) {
            stopWaiting();
            end(unknown); // the handler may refuse because an earlier attempt has written
          } else if (answer.succeeded()) {
            stopWaiting();
            if (metImport) {
              importEnded();
            }
            forget();
            if (!promise.tryComplete(new RoutedReply<>(busId, answer.result()))) { // whichever attempt it answers
              UnclaimedReplies.release(shared.messenger(), busId, answer.result());
            }
            if (kind != RetryPolicy.LOCAL_READ) { // which says nothing of the leader
              shared.waiting().succeeded(shard.shard());
              if (movedCount > 0) { // a shard serves the moved partitions only some time after the ring has changed
                shared.waiting().succeeded(ShardId.SYSTEM);
              }
            }
          } else {
            BoroughException failure = Failures.of(answer.cause());
            if (isMoved(failure)) {
              shared.rings().ask(busId);
            }
            failed(number, shard.shard(), fence == null ? shared.unreached().explain(shard.shard(), failure) : failure);
          }
        });
    if (knowsLeader) {
      leaveOpenLine();
    }
  }

  /** Returns the live node that leads a shard, or null. */
  private NodeAnnouncement leaderOf(ShardId shard) {
    LeaderHint hint = shared.routes().leaderOf(shard);
    return hint == null ? null : shared.membership().byNodeId(hint.nodeId());
  }

  /**
   * Joins the call's line, and returns whether it makes no attempt now: an earlier call goes first, or it has found no
   * room to wait. It keeps a tenth of its time for itself, unless it waits for an import.
   */
  private boolean follow(long remainingMs) {
    inLine = true;
    boolean follows = shared.lines().follow(this);
    if (shared.lines().isClosed(context, point)) {
      boolean passes = passesImport();
      last = last != null || passes ? last : ImportFlag.unfinished(partition);
      if (passes || !awaitImport()) {
        if (follows && !shared.lines().stopFollowing(this)) {
          return true; // another thread has let it proceed
        } else if (passes) {
          leaveLine();
        } else {
          end(ImportFlag.unfinished(partition));
        }
        return !passes;
      }
    }
    if (follows) {
      shared.retries().runLater(this, Math.max(1, remainingMs - remainingMs / 10), RoutedCall::followNoLonger);
    }
    return follows;
  }

  private void followNoLonger() {
    long remainingMs = remainingMs();
    if (metImport && inLine && remainingMs > 0) {
      shared.retries().runLater(this, remainingMs, RoutedCall::followNoLonger);
    } else if (shared.lines().stopFollowing(this)) {
      leaveLine();
      proceed();
    }
  }

  /** Returns whether the call is a write that an import does not hold up, and that may be needed to end it. */
  private boolean passesImport() {
    if (fence == null) {
      return write != null && ImportFlag.admits(EncodedCommand.checked(write.command()));
    }
    WriteRequest fenced = (WriteRequest) request.apply(fence.shard(), shared.messenger().busId());
    return fenced.turn() != 0 || ImportFlag.admits(EncodedCommand.checked(fenced.command()));
  }

  /** Counts the call among those that wait for an import. Returns false when too many do. */
  private boolean awaitImport() {
    metImport = true;
    return shared.retries().imports().add(point, this);
  }

  /** Returns a write or a turn that an import has refused to its line. Returns as {@link #follow} does. */
  private boolean rejoinLine() {
    if (write == null && fence == null && kind != RetryPolicy.TURN) {
      return false;
    }
    keepsOrder = true;
    inLine = true;
    shared.lines().close(this);
    return follow(remainingMs());
  }

  private void importEnded() {
    if (inLine) {
      shared.lines().open(this);
    }
    shared.retries().imports().wake(point);
  }

  private void leaveOpenLine() {
    if (!inLine || !shared.lines().isClosed(context, point)) {
      leaveLine();
    }
  }

  private void leaveLine() {
    keepsOrder = false;
    if (inLine) {
      inLine = false;
      shared.lines().leave(this);
    }
  }

  private void forget() {
    shared.forget().accept(this);
    if (metImport) {
      shared.retries().imports().remove(point, this);
    }
    leaveLine();
  }

  @Override
  public Context context() {
    return context;
  }

  @Override
  public long point() {
    return point;
  }

  @Override
  public long place() {
    return place;
  }

  @Override
  public void proceed() {
    try {
      context.runOnContext(_ -> {
        if (shared.retries().isClosed()) {
          end(RetryScheduler.stopped());
        } else {
          attempt();
        }
      });
    } catch (RejectedExecutionException e) { // the caller's context takes no more tasks, so no call may recurse
      shared.retries().runLater(this, 1, call -> call.end(RetryScheduler.stopped()));
    }
  }

  /**
   * Goes on with a write whose first attempt has failed in a bundle. The next attempt follows at once, so that the
   * bundle's writes keep their order, and so that no write is refused for the size or the fate of the others.
   */
  void resumeAfter(BoroughException failure) {
    attempts = 1;
    keepsOrder = false; // it has been sent
    if (remainingMs() <= 2 * LEAST_MS || ImportFlag.isUnfinished(failure, partition)) {
      retry(write.shard(), failure);
    } else {
      last = failure;
      unknown = RetryPolicy.isUnknown(failure) ? failure : null;
      attempt();
    }
  }

  /** Returns whether a split may be about to give this node a term that continues the fence's. */
  private boolean awaitsSplit(ShardId shard) {
    LeaderHint leader = shared.routes().leaderOf(shard);
    RingSplit split = shared.routes().ring().split();
    boolean isSplitting = split.isOpen() && split.parent().equals(shard);
    return leader == null ? isSplitting || !shard.equals(fence.shard())
        : isSplitting && leader.nodeId().equals(fence.nodeId());
  }

  /** Gives a handler's write the term that continues its request's after splits: see {@link OwnTerms}. */
  private WriteRequest inOwnTerm(WriteRequest fenced) {
    long term = shared.routes().ownTerms().lastSince(fenced.shard(), fence.term());
    if (term <= fence.term() && !fenced.shard().equals(fence.shard())) {
      throw ErrorCode.NOT_LEADER.failure("a split has moved the partition, and another node may have led it since");
    }
    sentTerm = Math.max(term, fence.term());
    return term <= fence.term() ? fenced
        : new WriteRequest(fenced.shard(), null, Command.inTerm(fenced.command(), term)).ofUpload(fenced.isOfUpload());
  }

  /** Returns whether a handler's write that this node has refused may have a later term of this node, now or soon. */
  private boolean mayContinue() {
    ShardId shard = shardIn(shared.routes().ring()).shard();
    return awaitsSplit(shard) || shared.routes().ownTerms().lastSince(shard, fence.term()) > sentTerm;
  }

  /** Returns the shard of the next attempt. A write's id counts in one shard alone. Thread: any. */
  private RingShard shardIn(Ring ring) {
    ShardId only = partition == null ? ShardId.SYSTEM : write != null ? write.shard() : null;
    RingShard row = only == null ? null : ring.shard(only);
    return row != null ? row : ring.shardAt(point);
  }

  private static boolean isMoved(BoroughException failure) {
    return failure.code() == ErrorCode.PARTITION_MOVED;
  }

  /** Forgets that the call waits for another attempt; returns false when it does not wait. */
  private boolean stopWaiting() {
    return awaited != null && shared.waiting().remove(awaited, this);
  }

  /** Returns whether a turn has written nothing, so that another attempt runs it again. */
  private boolean mayBeRepeated(WireMessage reply) {
    return kind == RetryPolicy.TURN && (reply instanceof HandlerRefusal
        || reply instanceof HandlerReply answer && answer.payload().headers().stream()
            .noneMatch(header -> header.name().equalsIgnoreCase(HandlerReply.REVISION)));
  }

  private void failed(int number, ShardId shard, BoroughException failure) {
    if (kind.settles(failure) && (kind != RetryPolicy.TURN || number == attempts)) {
      stopWaiting();
      end(failure); // settles the call for all attempts
    } else if (number == attempts && isMoved(failure)) {
      retryMoved(failure);
    } else if (number == attempts) {
      retry(shard, failure);
    } else if (overtaken != null && failure instanceof UnavailableException) {
      overtaken.clear(number);
    }
  }

  /** Returns whether an earlier attempt may have taken effect, or still may. */
  private boolean mayHaveEffect() {
    return unknown != null || overtaken != null && !overtaken.isEmpty();
  }

  /** Waits for a newer ring, or for the end of a split. The waits begin short again with each ring. */
  private void retryMoved(BoroughException failure) {
    if (write != null) { // the log keeps this refusal with the id, so no attempt has taken effect, and none will
      write.beginAnew();
      unknown = null;
      overtaken = null;
    }
    long epoch = shared.routes().ring().epoch();
    movedCount = epoch == movedEpoch ? movedCount + 1 : 1;
    movedEpoch = epoch;
    retry(ShardId.SYSTEM, failure);
  }

  /**
   * Sends the call to another node when its receiver has been silent for a while and is not the leader any more. A
   * node does not get the call twice, because the first copy may wait in its queue. Thread: any.
   */
  void checkOpen(long now) {
    if (now - deadlineNanos >= 0) { // its caller's context may take no more tasks, and then nothing else ends it
      forget();
      return;
    }
    Asked last = asked;
    Ring ring = shared.routes().ring();
    if (last == null || ring == null || now - last.nanos < RetryPolicy.FIRST_ATTEMPT_MS * 1_000_000) {
      return;
    }
    BusId next = target(shardIn(ring), last.number + 1);
    if (next != null) {
      redirectTo(last.shard, next);
    }
  }

  /** Sends the call to another node if its last attempt is open and went to a different node. Thread: any. */
  void redirectTo(ShardId shard, BusId busId) {
    Asked last = asked;
    if (inLine && last != null && last.shard.equals(shard) && last.busId.equals(busId)) {
      CallerContext.runLater(context, () -> {
        if (last.number == attempts && open) { // it has found the leader before this node knew that
          leaveOpenLine();
        }
      });
    }
    if (last == null || !last.shard.equals(shard) || last.busId.equals(busId)
        || kind == RetryPolicy.TURN && !onlyTurns) {
      return;
    }
    try {
      context.runOnContext(now -> {
        if (last.number == attempts && open && !promise.future().isComplete()) {
          open = false;
          if (kind.isOfRun()) {
            end(ErrorCode.LEADERSHIP_LOST.failure("the node has lost its leadership before it answered"));
            return;
          } else if (kind.changes()) {
            overtaken = overtaken == null ? new BitSet() : overtaken;
            overtaken.set(attempts);
          }
          attempt();
        }
      });
    } catch (RejectedExecutionException e) {
      return; // the caller's context takes no more tasks
    }
  }

  private void retry(ShardId shard, BoroughException failure) {
    if (fence != null && RetryPolicy.isLeadership(failure.code()) && !isMoved(failure) && !mayContinue()) {
      end(failure); // only the leader of the fence may reply
      return;
    }
    if (!kind.again(failure, mayHaveEffect())) {
      end(failure);
      return;
    }
    unknown = unknown == null && RetryPolicy.isUnknown(failure) ? firstUnknownOr(failure) : unknown;
    if (kind == RetryPolicy.TURN && mayHaveEffect() && !onlyTurns) {
      end(failure); // a handler of another kind may have written
      return;
    }
    if (shared.retries().isClosed()) {
      end(RetryScheduler.stopped());
      return;
    }
    last = last != null && lackedTime(failure) ? last : failure;
    waitsForImport = ImportFlag.isUnfinished(last, partition);
    if (waitsForImport && !awaitImport()) {
      end(last);
      return;
    } else if (waitsForImport && rejoinLine()) {
      return;
    }
    int others = waitsForActors() ? shared.waiting().forActors()
        : waitsForImport ? shared.waiting().forImports() : shared.waiting().size(shard);
    RandomGenerator random = shared.messenger().ticker().environment().random();
    int failures = isMoved(failure) ? movedCount : attempts;
    long waitMs = Math.min(RetryPolicy.waitMs(failures, failure.code(), others, random), remainingMs());
    if (waitMs <= 0 || waitsForActors() && !shared.retries().mayWaitForActors()) {
      end(kind.atDeadline(last));
      return;
    }
    awaited = shard;
    shared.retries().retryLater(shard, this, waitMs);
  }

  /** Returns whether an attempt may have failed only for lack of time, so that an earlier failure says more. */
  private boolean lackedTime(BoroughException failure) {
    return switch (failure.code()) {
      case TIMEOUT -> true;
      case UNAVAILABLE, NO_QUORUM, READ_TIMEOUT -> // when it was sent shortly before the time in which shards refuse
          remainingMs() <= LEAST_MS && asked != null && deadlineNanos - asked.nanos <= 2 * quietMs * 1_000_000
              && (isMoved(last) || !RetryPolicy.isLeadership(last.code()));
      default -> false;
    };
  }

  @Override
  public void wake() {
    if (!stopWaiting()) {
      return;
    }
    if (shared.retries().isClosed()) {
      end(RetryScheduler.stopped());
      return;
    }
    try {
      context.runOnContext(now -> resume());
    } catch (RejectedExecutionException e) { // the caller's context takes no more tasks
      end(last);
    }
  }

  /** Makes the next attempt, or waits for the deadline if the attempt would have too little time. */
  private void resume() {
    long remainingMs = remainingMs();
    if (remainingMs > 0 && remainingMs <= quietMs && !promise.future().isComplete()) {
      shared.retries().retryLater(awaited, this, remainingMs);
    } else {
      attempt();
    }
  }

  @Override
  public boolean mayFollow() {
    return !waitsForImport && !RetryPolicy.isFull(last.code());
  }

  @Override
  public boolean waitsForImport() {
    return waitsForImport;
  }

  @Override
  public boolean waitsForActors() {
    return last.code() == ErrorCode.NO_HANDLER;
  }

  /** Returns the node that an attempt goes to, or null when none is reachable. */
  private BusId target(RingShard shard, int attempt) {
    return fence != null ? shared.messenger().busId()
        : shared.routes().replicaFor(shard, attempt, kind == RetryPolicy.LOCAL_READ, shared.membership());
  }

  private long remainingMs() {
    return (deadlineNanos - shared.messenger().ticker().nanos()) / 1_000_000;
  }

  /**
   * Ends the call. When an earlier attempt has an unknown outcome, the call fails with that failure, unless this one
   * settles all attempts.
   */
  private void end(BoroughException failure) {
    forget();
    BoroughException reported = kind.changes() && !kind.settles(failure) ? firstUnknownOr(failure) : failure;
    try {
      promise.tryFail(Failures.metIn(describe(partition, kind), reported));
    } catch (RejectedExecutionException e) {
      return; // the caller's verticle is undeployed and its context takes no tasks
    }
  }

  /** Returns why the outcome of an earlier attempt is unknown, or the given failure if none is. */
  private BoroughException firstUnknownOr(BoroughException failure) {
    if (!mayHaveEffect()) {
      return failure;
    }
    return unknown != null ? unknown
        : ErrorCode.LEADERSHIP_LOST.failure("another node was asked before the first had answered");
  }
}
