package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.PartitionActor;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.HandlerHost;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.intercept.Interceptors;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.BusId;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.data.LocalReplicas;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.SendRules;
import io.borough.verticles.actor.data.TurnCalls;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.borough.verticles.actor.queue.ReplyMemory;
import io.borough.verticles.actor.queue.RequestSlots;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.reply.SessionReplies;
import io.borough.verticles.actor.version.VersionCheck;
import io.borough.verticles.admission.RequestLimit;
import io.vertx.core.Context;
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
        replicas, slots, new TakenRequests(slots, replies, host.ticker().environment()), replies,
        new ReadConfirmer(replicas, context),
        deadlines, new FailedActivations(host.ticker()), new CurrentTerms(), deadlocks, host.ticker(),
        host.clock(), pattern, host.cluster().interceptors(), rules, serves,
        new SessionReplies(() -> host.router().get().routes().featureLevel(), host.ticker()),
        new VersionCheck(options.getVersion(), () -> host.router().get().routes().featureLevel(), metrics.versions()),
        new RunnerMeters(metrics.methods(), pattern),
        new ActorLoads(metrics.activeMemory(), context, deadlines, host.ticker()),
        RunnerSchedulers.of(context, host.ticker(), limit.perInstance()));
  }
}
