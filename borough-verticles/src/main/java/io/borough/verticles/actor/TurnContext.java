package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.Invocation.Kind;
import io.borough.PartitionActor;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.HandlerHost;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.intercept.Interceptors;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.data.LocalReplicas;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.SendRules;
import io.borough.verticles.actor.data.TurnCalls;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.borough.verticles.actor.queue.ReplyMemory;
import io.borough.verticles.actor.queue.RequestSlots;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.actor.reply.SessionReplies;
import io.borough.verticles.actor.version.VersionCheck;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.metrics.MethodMeter;
import io.borough.verticles.metrics.MethodMeters;
import io.vertx.core.Context;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What the partitions of one runner share. A runner may be deployed before its node starts and outlive a restart, so
 * the parts of the node are looked up at each use.
 *
 * @param context the Vert.x context on which the actors run, and which owns the state of the other components
 * @param actors creates an actor
 * @param maxActorStreams the most streams that one actor may have open
 * @param budget returns the node's budget
 * @param streams creates the streams of a request from a peer, and of its reply
 * @param data creates the source of a partition's data
 * @param pattern under which the actors are deployed
 * @param serves tells whether a partition belongs to the deployment now
 */
record TurnContext(Context context, Supplier<? extends PartitionActor> actors, ActorOptions options,
    int maxActorStreams, TurnMetrics metrics, Supplier<ByteBudget> budget, Function<BusId, PayloadStreams> streams,
    Function<String, PartitionData> data, LocalReplicas replicas, RequestSlots slots, TakenRequests requests,
    ReplyMemory replies, ReadConfirmer confirmer, CallDeadlines deadlines, FailedActivations failedActivations,
    CurrentTerms currentTerms, DeadlockDetector deadlocks, Ticker ticker, NodeClock clock, String pattern,
    Interceptors interceptors, SendRules rules, Predicate<String> serves, SessionReplies sessionReplies,
    VersionCheck versions, RunnerMeters meters, ActorLoads loads, RunnerSchedulers schedulers) {

  /** Checks the calling thread, for an assertion. The context of a stopped runner may take no more tasks. */
  boolean isOnThread() {
    return requests.isStopped() || onThreadOf(context);
  }

  /**
   * Creates the shared parts of a runner without requests.
   *
   * @param limit of the requests that wait or are open
   */
  static TurnContext of(HandlerHost host, Context context, Supplier<? extends PartitionActor> actors,
      ActorOptions options, TurnMetrics metrics, RequestLimit limit, SendRules rules, String pattern,
      Predicate<String> serves) {
    LocalReplicas replicas = new LocalReplicas(host.messenger());
    RequestSlots slots = new RequestSlots(limit);
    ReplyMemory replies = new ReplyMemory(host.budget(), host.ticker());
    int maxActorStreams = Math.max(1, host.maxStreams() / 2); // one partition leaves streams for the others
    DeadlockDetector deadlocks =
        new DeadlockDetector(context, host.ticker(), host.router(), replicas::findHeld, metrics.deadlocks());
    TurnCalls.Outlet outlet = new TurnCalls.Outlet(replicas, deadlocks, host.ticker().environment());
    CallDeadlines deadlines = new CallDeadlines();
    return new TurnContext(context, actors, options, maxActorStreams, metrics, host.budget(),
        host.callers()::payloadStreams, name -> new PartitionData(host, name, outlet, rules, options.getVersion()),
        replicas, slots, new TakenRequests(slots, replies, host.ticker().environment(), host.cluster()::nodeId),
        replies, new ReadConfirmer(replicas, context),
        deadlines, new FailedActivations(host.ticker()), new CurrentTerms(), deadlocks, host.ticker(),
        host.clock(), pattern, host.cluster().interceptors(), rules, serves,
        new SessionReplies(host.ticker()),
        new VersionCheck(options.getVersion(), metrics.versions()),
        new RunnerMeters(metrics.methods(), pattern),
        new ActorLoads(metrics.activeMemory(), context, deadlines, host.ticker()),
        RunnerSchedulers.of(context, host.ticker(), limit.perInstance()));
  }

  /**
   * The terms in which this node's replicas are known to have applied what former leaders have committed. That is
   * checked once in each term: afterwards the beginning of a turn waits for the writes of the term.
   *
   * <p>Thread: the runner's context. Bound: one term for each shard.
   */
  static final class CurrentTerms {
    private final Map<ShardId, Long> terms = new HashMap<>();

    boolean contains(LeaderHint leader) {
      return terms.getOrDefault(leader.shard(), -1L) == leader.term();
    }

    void add(LeaderHint leader) {
      terms.put(leader.shard(), leader.term());
    }
  }

  /**
   * The meters that one runner has used, so that its turns find them without a lock or a new key.
   *
   * <p>Thread: the runner's context. Bound: the methods of its actors, for each kind of turn.
   */
  static final class RunnerMeters {
    private final MethodMeters ofNode;
    private final String pattern;
    private final Map<Kind, Map<String, MethodMeter>> used = new EnumMap<>(Kind.class);

    RunnerMeters(MethodMeters ofNode, String pattern) {
      this.ofNode = ofNode;
      this.pattern = pattern == null || pattern.isEmpty() ? "*" : pattern;
      for (Kind kind : Kind.values()) {
        used.put(kind, new HashMap<>());
      }
    }

    /** Returns the meter of any name if {@link #of} has returned it before, and otherwise null. */
    MethodMeter find(Kind kind, String method) {
      return used.get(kind).get(method);
    }

    /** Returns the meter of a method that the application has, or of a fixed name that stands for others. */
    MethodMeter of(Kind kind, String method) {
      MethodMeter meter = find(kind, method);
      if (meter == null) {
        meter = ofNode.ofTurns(pattern, method, kind);
        used.get(kind).put(method, meter);
      }
      return meter;
    }
  }

  /**
   * The schedulers of one runner. Each kind of work has its own line and its own share of the thread, so that none of
   * them starves another.
   *
   * @param callers for requests from outside of turns
   * @param nested for requests of turns, which may be all the calls that the callers' scheduler allows
   * @param triggers for timers, messages and the outcomes of tasks
   */
  record RunnerSchedulers(CallScheduler callers, CallScheduler nested, CallScheduler triggers) {
    static RunnerSchedulers of(Context context, Ticker ticker, int maxOpen) {
      return new RunnerSchedulers(new CallScheduler(context, ticker, maxOpen),
          new CallScheduler(context, ticker, maxOpen), new CallScheduler(context, ticker, maxOpen));
    }

    CallScheduler of(TurnRequest request) {
      return request.trigger() != null ? triggers : request.message().callStack().isEmpty() ? callers : nested;
    }

    void forEach(Consumer<CallScheduler> action) {
      action.accept(callers);
      action.accept(nested);
      action.accept(triggers);
    }
  }
}
