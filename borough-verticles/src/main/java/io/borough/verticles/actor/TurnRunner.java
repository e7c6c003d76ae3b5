package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.PartitionActor;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.HandlerHost;
import io.borough.impl.message.Ack;
import io.borough.impl.message.DeadlockMessages.WaitProbe;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WithdrawCalls;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.data.SendRules;
import io.borough.verticles.actor.deadlock.BlockedRequests;
import io.borough.verticles.actor.queue.RequestSlots;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.Context;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the actors of one context, and passes each request to its partition: {@link ActivePartition}.
 *
 * <p>Actors without requests are evicted as their {@link ActorOptions} say, and when the node lacks memory.
 *
 * <p>Thread: the context, except {@link #take} and {@link #stop}.
 */
public final class TurnRunner {
  private final TurnContext shared;
  private final Function<ShardId, LeaderHint> leaders;
  private final boolean keepsIdle;
  private final Consumer<ActivePartition> onRest = this::rest;
  private final Map<String, ActivePartition> active = new HashMap<>(); // with requests
  private final IdleActors idle; // without requests
  private long sweep = -1; // the timer while there are idle actors

  /**
   * Creates a runner without actors.
   *
   * @param metrics counts what the actors do
   * @param actors creates an actor
   * @param keepsIdle whether an actor without requests is kept for later ones even if it has cached no value
   * @param limit of the requests that wait or are open
   * @param rules for the messages, timers and tasks of turns
   * @param pattern under which the actors are deployed
   * @param serves tells whether a partition belongs to the deployment now
   */
  public TurnRunner(HandlerHost host, Context context, TurnMetrics metrics,
      Supplier<? extends PartitionActor> actors, boolean keepsIdle, ActorOptions options, RequestLimit limit,
      SendRules rules, String pattern, Predicate<String> serves) {
    this.shared = TurnContext.of(host, context, actors, options, metrics, limit, rules, pattern, serves);
    this.leaders = host.leaders();
    this.keepsIdle = keepsIdle;
    this.idle = new IdleActors(metrics.idleMemory(), context);
  }

  /** Queues a request, or fails it with an error that says that nothing happened. Any thread. */
  public void take(TurnRequest request) {
    if (shared.slots().tryTake(request)) {
      if (!post(() -> enqueue(request))) { // its verticle is being undeployed
        shared.requests().fail(request, TakenRequests.undeployed());
      }
    } else if (!shared.slots().mayContend()) {
      request.inbound().fail(RequestSlots.exhausted());
    } else if (!post(() -> contend(request))) {
      request.inbound().fail(TakenRequests.undeployed());
    }
  }

  private boolean post(Runnable task) {
    return CallerContext.runLater(shared.context(), task);
  }

  private void contend(TurnRequest request) {
    if (shared.slots().contend(request, active.get(request.message().partition()))) {
      enqueue(request);
    } else {
      request.inbound().fail(RequestSlots.exhausted());
    }
  }

  private void enqueue(TurnRequest request) {
    assert shared.isOnThread();
    if (!shared.requests().admit(request)) {
      return;
    }
    String name = request.message().partition();
    ActivePartition partition = active.get(name);
    if (partition == null) {
      ActivePartition resting = idle.wake(name);
      partition = resting != null ? resting : new ActivePartition(shared, name, onRest);
      active.put(name, partition);
    }
    assert !idle.contains(name) || broken("a partition is both active and idle");
    partition.add(request);
    shared.slots().queued(partition);
  }

  /** Tells which turns a call to a partition waits for. Any thread. */
  public void report(Inbound<WaitProbe> probe) {
    withQueue(probe.message().call().partition(), queue -> shared.deadlocks().report(probe, queue),
        () -> probe.reply(WaitReport.NONE));
  }

  /** Fails the queued calls of a deadlock's victim. Any thread. */
  public void withdraw(Inbound<WithdrawCalls> calls) {
    withQueue(calls.message().partition(), queue -> shared.deadlocks().withdraw(calls, queue),
        () -> calls.reply(new Ack()));
  }

  private void withQueue(String partition, Consumer<BlockedRequests> action, Runnable withoutRequests) {
    boolean taken = CallerContext.runLater(shared.context(), () -> {
      ActivePartition queue = active.get(partition);
      if (queue == null) {
        withoutRequests.run();
      } else {
        action.accept(queue);
      }
    });
    if (!taken) {
      withoutRequests.run();
    }
  }

  /** Called by a partition that has no requests any more. */
  private void rest(ActivePartition partition) {
    String name = partition.name();
    boolean stopped = shared.requests().isStopped();
    assert active.get(name) == partition || broken("a partition rests that its runner does not have as active");
    active.remove(name, partition);
    shared.slots().forget(partition);
    if (stopped || !(keepsIdle ? partition.isWorthKeeping() : partition.hasCachedValues())) {
      partition.evict(stopped ? ActorEnd.UNDEPLOYED : ActorEnd.IDLE);
      return;
    }
    idle.addOrEvict(name, partition, shared.ticker().nanos());
    if (idle.size() > shared.options().getMaxActive()) {
      idle.removeOldest(shared.ticker().nanos()).evict(ActorEnd.IDLE);
    }
    sweepLater();
  }

  private void sweepLater() {
    if (sweep < 0 && !shared.requests().isStopped() && idle.size() > 0) {
      long idleMs = shared.options().getIdleMs();
      sweep = shared.context().owner().setTimer(idleMs, timer -> CallerContext.run(shared.context(), () -> {
        sweep = -1;
        giveUpIdle(idleMs);
        sweepLater();
      }));
    }
  }

  /** Evicts the actors that have been idle for a time. Any thread. */
  void giveUpIdle(long forMs) {
    CallerContext.run(shared.context(), () -> {
      long since = shared.ticker().nanos() - TimeUnit.MILLISECONDS.toNanos(forMs);
      for (ActivePartition next = idle.removeOldest(since); next != null; next = idle.removeOldest(since)) {
        next.evict(ActorEnd.IDLE);
      }
    });
  }

  /** Ends the actors of a shard that this node does not lead any more, or leads in another term. Any thread. */
  public void leadershipChanged(ShardId shard) {
    CallerContext.run(shared.context(), () -> {
      LeaderHint now = leaders.apply(shard);
      end(ActorEnd.LEADERSHIP_LOST, shard, each -> each.isLedOtherwise(shard, now));
    });
  }

  /** Returns the pattern under which the actors are deployed. Any thread. */
  public String pattern() {
    return shared.pattern();
  }

  /** Returns the context of the actors. Any thread. */
  public Context context() {
    return shared.context();
  }

  /** Ends the actors of the partitions that a pattern matches. Any thread. */
  public void undeploy(String pattern) {
    CallerContext.run(shared.context(), () -> end(ActorEnd.UNDEPLOYED, null, each -> each.matches(pattern)));
  }

  private void end(ActorEnd why, ShardId shard, Predicate<ActivePartition> which) {
    idle.removeIf(shard, which).forEach(each -> each.evict(why));
    List.copyOf(active.values()).stream().filter(which).forEach(each -> each.end(why));
  }

  /**
   * Ends all actors. Requests that wait and open calls fail, have written nothing, and are sent again. Writes that
   * are on their way to the log go on. Any thread.
   */
  public void stop() {
    CallerContext.run(shared.context(), this::stopActors);
  }

  private void stopActors() {
    shared.requests().stop();
    idle.removeIf(null, each -> true).forEach(each -> each.evict(ActorEnd.UNDEPLOYED));
    idle.close();
    shared.loads().stop();
    List.copyOf(active.values()).forEach(ActivePartition::stop);
    shared.schedulers().forEach(CallScheduler::stop);
    shared.deadlines().failAll(TakenRequests.undeployed());
    List.copyOf(active.values()).forEach(ActivePartition::next); // now: the context may take no later task
  }
}
