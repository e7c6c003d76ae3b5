package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.actor.deadlock.BlockedRequests;
import io.borough.verticles.actor.memory.ActorWeight;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.RequestSlots;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.admission.ReplyForecast;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One partition with its requests. It admits them to its queue, and decides what runs next: a turn of {@link
 * ActorTurns}, or {@link PartitionReads}. When nothing is left, it rests, and the runner may evict it.
 *
 * <p>Thread: the runner's context.
 */
final class ActivePartition implements RequestSlots.Queue, BlockedRequests, PartitionReads.Host {
  private enum State {
    /** No turn is open. Requests, reads, pending writes or streams keep the partition from resting. */
    BETWEEN_TURNS,
    /** Reads are being passed to the actor. One that ends at once must not start anything else. */
    STARTING_READS,
    /** A turn is being begun, called or ended. */
    IN_TURN,
    /** Nothing is open, and the runner has been told. */
    RESTING,
    /** The runner has forgotten the partition. */
    EVICTED
  }

  private final TurnContext shared;
  private final String name;
  private final Consumer<ActivePartition> onRest;
  private final ActorTurns turns;
  private final RequestQueue queue;
  private final PartitionReads reads;
  private final PartitionAdmission admission;
  private State state = State.BETWEEN_TURNS;
  private ActorCall openTurn; // null unless the state is IN_TURN
  private int calls; // turns and reads that run

  /**
   * Creates a partition without requests.
   *
   * @param onRest called whenever the partition has answered all of its requests
   */
  ActivePartition(TurnContext shared, String name, Consumer<ActivePartition> onRest) {
    this.shared = shared;
    this.name = name;
    this.onRest = onRest;
    this.queue = new RequestQueue(shared.metrics()::queued);
    this.turns = new ActorTurns(shared, name, queue, this::next);
    this.reads = new PartitionReads(shared, this, queue, turns);
    this.admission = new PartitionAdmission(shared, queue, this::next);
  }

  String name() {
    return name;
  }

  /** Queues a request, or fails it when it would be late, or when too many requests or bytes wait. */
  void add(TurnRequest request) {
    assert state != State.EVICTED || broken("an evicted partition gets a request");
    BoroughException refusal = refusalOf(request);
    if (refusal != null) {
      shared.requests().fail(request, refusal);
    } else {
      queue.add(request);
    }
    if (state == State.RESTING) {
      move(State.RESTING, State.BETWEEN_TURNS);
    }
    next(); // also after a refusal, so that a partition without other requests rests again
  }

  /** Returns why a request cannot be queued, or null. */
  private BoroughException refusalOf(TurnRequest request) {
    try {
      failExpired(); // they would count as a wait, and take room
      return !isFullFor(request) ? admission.refusalOfArrival(request) : ErrorCode.OVERLOADED.failure(
          queue.size() + " requests of " + queue.bytes() + " bytes to partition " + name + " wait already");
    } catch (BoroughException e) { // the node has stopped, and has no budget
      return e;
    }
  }

  /** A trigger always fits: a partition has one batch of timers at a time, and one of messages from each shard. */
  private boolean isFullFor(TurnRequest request) {
    return request.trigger() == null && (isFullByCount()
        || queue.bytes() > 0 && queue.bytes() + request.bytes() > maxQueuedBytes());
  }

  /** Without a fixed bound, each request counts as the largest that the budget leaves out. */
  private boolean isFullByCount() {
    int fixed = shared.options().getMaxQueued();
    return fixed > 0 ? queue.size() >= fixed : queue.size() >= MemoryPlan.LEAST_ACTOR_QUEUE
        && queue.size() >= MemoryPlan.actorQueueBytes(shared.budget().get().maxBytes()) / ByteBudget.COUNTED_BYTES;
  }

  private long maxQueuedBytes() {
    return Probes.limit("the bytes that wait for an actor",
        MemoryPlan.actorQueueBytes(shared.budget().get().maxBytes()), 32 << 10);
  }

  @Override
  public void next() {
    assert shared.isOnThread();
    if (state == State.IN_TURN) {
      reads.startBesideTurn();
    } else if (state == State.BETWEEN_TURNS) {
      move(State.BETWEEN_TURNS, State.STARTING_READS);
      reads.startBetweenTurns();
      move(State.STARTING_READS, State.BETWEEN_TURNS);
      if (queue.peek() == null) {
        restIfIdle();
      } else if (reads.allowTurn() && !reads.isNext() && mayBeginTurn()) {
        runTurn(queue.poll());
      }
    }
  }

  /**
   * The turns of an open pipeline follow each other without waiting in a line, where they would keep the gate. A
   * pipeline is full after a short time.
   */
  private boolean mayBeginTurn() {
    return turns.pipeline().isOpen() || admission.mayBegin();
  }

  @Override
  public boolean mayBeginRead() {
    return admission.mayBegin();
  }

  @Override
  public boolean waitsForThread() {
    return admission.isInLine();
  }

  private void runTurn(TurnRequest request) {
    ActorCall call = callOrFail(request);
    if (call == null) {
      proceed();
      return;
    }
    move(State.BETWEEN_TURNS, State.IN_TURN);
    openTurn = call;
    Future<Void> ended = Future.succeededFuture();
    try {
      countRunning(1);
      reads.startBesideTurn();
      ended = turns.run(call);
    } catch (RuntimeException e) { // the node was stopped
      shared.requests().fail(request, Failures.of(e));
    }
    ended.onComplete(done -> turnEnded());
  }

  @Override
  public ActorCall callOrFail(TurnRequest request) {
    try {
      BoroughException late = admission.refusalOfBegin(request);
      if (late != null) {
        shared.requests().fail(request, late);
      } else if (request.trigger() == null && request.inbound().hasUnreadReplies()) {
        shared.requests().fail(request, ByteBudget.exhausted());
      } else if (request.trigger() == null && !shared.replies().expectsCapacity(calls == 0)) {
        shared.requests().fail(request, ReplyForecast.exhausted());
      } else {
        ActorCall call = new ActorCall(shared, request, queue);
        call.schedule(admission.begin(request));
        return call;
      }
    } catch (RuntimeException e) {
      shared.requests().fail(request, Failures.of(e));
    }
    return null;
  }

  private void turnEnded() {
    assert openTurn.audit().leavesActorCurrent();
    assert turns.pipeline().state() != PipelineState.OPENING || broken("a turn ends while its pipeline opens");
    countRunning(-1);
    move(State.IN_TURN, State.BETWEEN_TURNS);
    openTurn.unscheduleAfter(turns.pipeline().lastWrite());
    openTurn = null;
    reads.turnEnded();
    proceed();
  }

  private void proceed() {
    if (queue.peek() == null && !turns.pipeline().isApplied()) {
      next(); // it calls no actor, and the partition rests only when its write has ended
    } else {
      CallerContext.runLater(shared.context(), this::next); // not at once: a long queue must not fill the stack
    }
  }

  private void restIfIdle() {
    turns.closeIdlePipeline();
    if (!reads.areAnswered() || !turns.isIdle()) {
      return;
    } else if (turns.pipeline().awaitsOutcome()) {
      turns.end(ActorEnd.FAILED);
      turns.deactivate(); // the partition stays, so that its next turns follow the late commit handlers
      return;
    }
    move(State.BETWEEN_TURNS, State.RESTING);
    assert hasNothingOpen();
    admission.leaveLines();
    reads.rest();
    turns.data().rest();
    onRest.accept(this);
  }

  private void move(State from, State to) {
    assert shared.isOnThread();
    assert state == from || broken("a partition becomes " + to + " while it is " + state);
    state = to;
  }

  private boolean hasNothingOpen() {
    WritePipeline pipeline = turns.pipeline();
    return queue.size() == 0 && calls == 0 && pipeline.state() == PipelineState.CLOSED && !pipeline.awaitsOutcome()
        && !(hasActor() && turns.active().hasStreams())
        || broken("a partition is " + state + " with open work: it has " + queue.size() + " queued requests, " + calls
            + " calls and a pipeline that is " + pipeline.state());
  }

  boolean isResting() {
    return state == State.RESTING;
  }

  @Override
  public ActorCall openTurn() {
    return openTurn;
  }

  @Override
  public void countRunning(int change) {
    shared.replies().countRunning(calls, calls + change);
    calls += change;
  }

  @Override
  public void runAgain(TurnRequest read) {
    if (shared.requests().admit(read)) {
      add(read.again());
      shared.slots().queued(this);
    }
  }

  @Override
  public int waiting() {
    return queue.size();
  }

  @Override
  public void failExpired() {
    queue.pollExpired(shared.ticker().nanos()).forEach(request -> shared.requests().fail(request, TurnRequest.late()));
  }

  @Override
  public void failLast(BoroughException failure) {
    shared.requests().fail(queue.pollLast(), failure);
  }

  @Override
  public boolean isBlocked(Predicate<HandlerRequest> which) {
    return findBlocked(which) != null;
  }

  @Override
  public boolean withdraw(Predicate<HandlerRequest> which, BoroughException failure) {
    TurnRequest request = findBlocked(which);
    if (request != null) {
      queue.remove(request);
      shared.requests().fail(request, failure);
      next();
    }
    return request != null;
  }

  private TurnRequest findBlocked(Predicate<HandlerRequest> which) {
    return queue.find(request -> which.test(request.message()) && !reads.mayPass(request));
  }

  boolean hasActor() {
    return turns.hasActor();
  }

  boolean isWorthKeeping() {
    return hasActor() && weight().isWorthKeeping();
  }

  /** Returns the weight of the partition's actor, which it must have. */
  ActorWeight weight() {
    return turns.active().weight();
  }

  boolean hasCachedValues() {
    return hasActor() && turns.active().hasCachedValues();
  }

  /** Fails the requests that wait, and ends the actor. */
  void stop() {
    queue.takeBack();
    for (TurnRequest request = queue.poll(); request != null; request = queue.poll()) {
      shared.requests().fail(request, TakenRequests.undeployed());
    }
    end(ActorEnd.UNDEPLOYED);
    turns.pipeline().releasePermit(); // the context may take no later task
  }

  /** Returns the shard of the partition, which has an actor. */
  ShardId shard() {
    return turns.active().leader().shard();
  }

  /** Returns whether the actor belongs to another leadership than a shard has now, which is null for none. */
  boolean isLedOtherwise(ShardId shard, LeaderHint now) {
    return hasActor() && turns.active().leader().shard().equals(shard) && !turns.active().leader().equals(now);
  }

  boolean matches(String pattern) {
    return NamePattern.longest(List.of(pattern), name) != null;
  }

  /** Ends the actor. */
  void end(ActorEnd why) {
    turns.end(why);
    next(); // it may have had nothing but readers of its streams
  }

  /** Deactivates the actor of a resting partition, which the runner forgets. */
  void evict(ActorEnd why) {
    move(State.RESTING, State.EVICTED);
    assert hasNothingOpen();
    turns.pipeline().releasePermit();
    turns.end(why);
    turns.deactivate();
  }
}
