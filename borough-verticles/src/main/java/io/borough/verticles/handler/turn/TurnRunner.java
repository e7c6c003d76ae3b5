package io.borough.verticles.handler.turn;

import io.borough.PartitionActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.ActorOptions;
import io.borough.verticles.handler.turn.Activation.End;
import io.vertx.core.Context;
import io.vertx.core.internal.ContextInternal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the actors of one context, and passes each request to its partition: {@link ActivePartition}.
 *
 * <p>Actors without requests are given up as their {@link ActorOptions} say.
 *
 * <p>Thread: the context, except {@link #take} and {@link #stop}.
 */
public final class TurnRunner {
  /** Of all runners of a node, one for 4 KiB of heap: an idle actor takes less than 1 KiB besides its own fields. */
  private static final long MAX_ACTORS = Runtime.getRuntime().maxMemory() / 4_096;
  /** So many idle actors a runner keeps also when other runners have used up the node's number. */
  private static final long MIN_IDLE = MAX_ACTORS / 16;

  private final ClientRuntime client;
  private final ContextInternal context;
  private final Supplier<? extends PartitionActor> actors;
  private final boolean keepsIdle;
  private final ActorOptions options;
  private final RequestSlots slots;
  private final ReadConfirmer confirmer;
  private final TurnMetrics numbers;
  private final Map<String, ActivePartition> active = new HashMap<>(); // with requests
  private final IdleActors idle = new IdleActors(); // without requests
  private final Map<ShardId, Long> currentTerms = new HashMap<>(); // see isCurrent
  private final FailedActivations failedActivations = new FailedActivations();
  private final CallDeadlines deadlines = new CallDeadlines();
  private final ReplyForecast replies = new ReplyForecast(System::nanoTime);
  private final Set<Inbound<?>> holding = ConcurrentHashMap.newKeySet(); // the requests whose replies are counted
  private final Set<Inbound<?>> timerBatches = ConcurrentHashMap.newKeySet(); // those without an answer
  private int running; // turns and reads
  private int runningPartitions; // that have any
  private long sweep = -1; // the timer while there are idle actors
  private boolean stopped;

  /**
   * Creates a runner without actors.
   *
   * @param numbers counts what the actors do
   * @param maxOpen the most requests that may wait or be open
   */
  public TurnRunner(ClientRuntime client, Context context, TurnMetrics numbers, TurnHandlers.Kind kind,
      ActorOptions options, int maxOpen) {
    this.numbers = numbers;
    this.client = client;
    this.context = (ContextInternal) context;
    this.actors = kind.actor();
    this.keepsIdle = kind.isKept();
    this.options = options;
    this.confirmer = new ReadConfirmer(client, this.context);
    this.slots = new RequestSlots(maxOpen);
  }

  /** Queues a request, or fails it with an error that says that nothing happened. Any thread. */
  public void take(TurnRequest request) {
    if (slots.tryTake(request)) {
      try {
        context.runOnContext(now -> enqueue(request));
      } catch (RejectedExecutionException e) { // its verticle is being undeployed
        fail(request, undeployed());
      }
    } else if (!slots.mayContend()) {
      request.inbound().fail(RequestSlots.exhausted());
    } else if (!CallerContext.runLater(context, () -> contend(request))) {
      request.inbound().fail(undeployed());
    }
  }

  private void contend(TurnRequest request) {
    if (slots.contend(request, active.get(request.message().partition()))) {
      enqueue(request);
    } else {
      request.inbound().fail(RequestSlots.exhausted());
    }
  }

  static BoroughException undeployed() {
    return ErrorCode.UNAVAILABLE.failure("the partition's actors have just been undeployed");
  }

  /** Notes that the number of a partition's running turns and reads has changed. */
  void countRunning(int before, int after) {
    running += after - before;
    runningPartitions += Integer.signum(after) - Integer.signum(before);
  }

  /** Counts a reply that waits in the node's budget, until its request is answered or this runner has stopped. */
  void holdReply(TurnRequest request, int bytes) {
    if (!stopped) {
      holding.add(request.inbound());
      request.inbound().holdReply(bytes);
    }
  }

  /** Notes the size of an actor's reply. */
  void replied(int bytes) {
    replies.replied(bytes, client.budget());
  }

  /**
   * Returns whether one more reply is likely to find room, after those of the running turns and reads. Against a
   * partition's only call each other partition counts once, so that the many reads of one cannot keep it out.
   */
  boolean expectsRoomForReply(boolean isOnlyCall) {
    return replies.hasRoom(() -> isOnlyCall ? runningPartitions : running, client.budget());
  }

  /** Runs a read again, alone. */
  void again(TurnRequest read) {
    enqueue(read.again());
  }

  PartitionActor newActor() {
    return actors.get();
  }

  ActorOptions options() {
    return options;
  }

  TurnMetrics numbers() {
    return numbers;
  }

  FailedActivations failedActivations() {
    return failedActivations;
  }

  ReadConfirmer confirmer() {
    return confirmer;
  }

  CallDeadlines deadlines() {
    return deadlines;
  }

  int maxReads() {
    return slots.maxReads();
  }

  boolean isStopped() {
    return stopped;
  }

  private void enqueue(TurnRequest request) {
    if (stopped) {
      fail(request, undeployed());
      return;
    }
    if (request.timer() != null) {
      timerBatches.add(request.inbound());
    }
    String name = request.message().partition();
    ActivePartition partition = active.get(name);
    if (partition == null) {
      ActivePartition resting = idle.remove(name);
      partition = resting != null ? resting : new ActivePartition(this, client, context, name);
      active.put(name, partition);
    }
    partition.add(request);
    slots.queued(partition);
  }

  /** Fails a request. */
  void fail(TurnRequest request, BoroughException failure) {
    if (request.timer() != null) {
      if (!request.timer().batch().refused(failure)) {
        return; // other timers of its batch are open
      }
    } else if (failure instanceof HandlerException refusal) {
      Refusals.send(request.inbound(), request.message(), refusal, ErrorCode.TURN_FAILED);
    } else if (failure instanceof RejectedException replay && replay.storedBody().isPresent()
        && request.message().readsRefusals()) {
      request.inbound().reply(HandlerRefusal.ofStoredBody(replay.getMessage(), replay.storedBody().orElseThrow()));
    } else {
      request.inbound().fail(failure);
    }
    answered(request);
  }

  /** Notes that a request has its reply or its failure. */
  void answered(TurnRequest request) {
    holding.remove(request.inbound());
    if (request.timer() != null) {
      timerBatches.remove(request.inbound());
    }
    slots.release(request);
  }

  /**
   * Returns whether this node's replica of a shard has applied what former leaders have committed. It is noted once for
   * each term: after that, a turn's beginning waits for the writes of the term.
   */
  boolean isCurrent(LeaderHint leader) {
    return currentTerms.getOrDefault(leader.shard(), -1L) == leader.term();
  }

  void setCurrent(LeaderHint leader) {
    currentTerms.put(leader.shard(), leader.term());
  }

  /** Called by a partition that has no requests any more. */
  void rest(String name, ActivePartition partition) {
    active.remove(name, partition);
    slots.forget(partition);
    if (!keepsIdle || stopped || !partition.hasActor()) {
      partition.giveUp(stopped ? End.UNDEPLOYED : End.IDLE);
      return;
    }
    idle.add(name, partition);
    if (idle.size() > options.getMaxActive() || idle.size() > MIN_IDLE && numbers.actors() > MAX_ACTORS) {
      idle.removeOldest(System.nanoTime()).giveUp(End.IDLE);
    }
    sweepLater();
  }

  private void sweepLater() {
    if (sweep < 0 && !stopped && idle.size() > 0) {
      sweep = client.vertx().setTimer(options.getIdleMs(), timer -> CallerContext.run(context, () -> {
        sweep = -1;
        giveUpIdle(options.getIdleMs());
        sweepLater();
      }));
    }
  }

  /** Gives up the actors that have been idle for a time. Any thread. */
  void giveUpIdle(long forMs) {
    CallerContext.run(context, () -> {
      long since = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(forMs);
      for (ActivePartition next = idle.removeOldest(since); next != null; next = idle.removeOldest(since)) {
        next.giveUp(End.IDLE);
      }
    });
  }

  /** Ends the actors of a shard that this node does not lead any more, or leads in another term. Any thread. */
  public void leadershipChanged(ShardId shard) {
    CallerContext.run(context, () -> {
      LeaderHint now = client.routes().leaderOf(shard);
      end(End.LEADERSHIP_LOST, shard, each -> each.isLedOtherwise(shard, now));
    });
  }

  /** Ends the actors of the partitions that a pattern matches. Any thread. */
  void undeploy(String pattern) {
    CallerContext.run(context, () -> end(End.UNDEPLOYED, null, each -> each.matches(pattern)));
  }

  private void end(End why, ShardId shard, Predicate<ActivePartition> which) {
    idle.removeIf(shard, which).forEach(each -> each.giveUp(why));
    List.copyOf(active.values()).stream().filter(which).forEach(each -> each.end(why));
  }

  /**
   * Gives up all actors. Requests that wait and open calls fail, have written nothing, and are sent again. Writes that
   * are on their way to the log go on. Any thread.
   */
  public void stop() {
    CallerContext.run(context, this::stopActors);
  }

  private void stopActors() {
    stopped = true;
    holding.forEach(inbound -> inbound.holdReply(0)); // an undeployed context may never get to answer them
    timerBatches.forEach(batch -> batch.fail(undeployed())); // their partitions' further timers wait for the answer
    idle.removeIf(null, each -> true).forEach(each -> each.giveUp(End.UNDEPLOYED));
    List.copyOf(active.values()).forEach(ActivePartition::stop);
    deadlines.failAll(undeployed());
    List.copyOf(active.values()).forEach(ActivePartition::next); // now: the context may take no later task
  }
}
