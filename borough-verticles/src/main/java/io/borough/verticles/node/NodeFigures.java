package io.borough.verticles.node;

import io.borough.Invocation.Kind;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.bus.ExposedAddresses;
import io.borough.impl.client.bus.NodeBus;
import io.borough.impl.client.call.ConflictCounts;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.message.StatusMessages.CallFigures;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.CertificateFigures;
import io.borough.impl.message.StatusMessages.DiskFigures;
import io.borough.impl.message.StatusMessages.FailedCall;
import io.borough.impl.message.StatusMessages.LagFigures;
import io.borough.impl.message.StatusMessages.LoadFigures;
import io.borough.impl.message.StatusMessages.MemoryFigures;
import io.borough.impl.message.StatusMessages.NetworkFigures;
import io.borough.impl.message.StatusMessages.PartitionLoad;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.Troubles;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.impl.view.Views;
import io.borough.verticles.actor.TurnMetrics;
import io.borough.verticles.metrics.BusyPartitions.Work;
import io.borough.verticles.metrics.HttpLoad;
import io.borough.verticles.node.figures.NodeGauges;
import io.borough.verticles.node.figures.SplitMetrics;
import io.borough.verticles.node.stalls.StallWatch;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardService;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures a node for the status of its cluster, from what its metrics hold anyway.
 *
 * <p>Thread: a worker, because the stores' figures need their locks.
 */
final class NodeFigures implements Supplier<StatusReply> {
  private static final long OPEN_TURN_MS = 1_000;

  private final Map<String, LongSupplier> metrics = new HashMap<>();
  private final NodeCertificates certificates;
  private final OverloadRefusals overloads;
  private final ShardService raft;
  private final NodeBootstrap.Application application;
  private final TurnMetrics turns;
  private final NodeBus bus;
  private final ExposedAddresses exposed;
  private final HandlerTraffic traffic;
  private final ConflictCounts conflicts;
  private final HttpLoad http;
  private final SplitMetrics splits;
  private final long minFreeBytes;
  private final Ticker ticker;
  private final NodeClock clock;
  private final Views views;
  private final BusyThreads threads;
  private final StallWatch stalls;
  private final Supplier<NetworkFigures> network;
  private final long startNanos;

  NodeFigures(NodeGauges gauges, ShardService raft, NodeBootstrap.Application application, ExposedAddresses exposed,
      HandlerTraffic traffic, ConflictCounts conflicts, HttpLoad http, SplitMetrics splits, long minFreeBytes,
      Ticker ticker, NodeClock clock, Views views, BusyThreads threads, StallWatch stalls,
      Supplier<NetworkFigures> network) {
    gauges.registerMetrics((name, description, value) -> metrics.put(name, value));
    this.certificates = gauges.certificates();
    this.overloads = gauges.overloads();
    this.raft = raft;
    this.application = application;
    this.turns = application.registry().metrics();
    this.bus = gauges.bus();
    this.exposed = exposed;
    this.traffic = traffic;
    this.conflicts = conflicts;
    conflicts.onYield(partition -> raft.busy().count(partition, Work.YIELD));
    this.http = http;
    this.splits = splits;
    this.minFreeBytes = minFreeBytes;
    this.ticker = ticker;
    this.clock = clock;
    this.views = views;
    this.threads = threads;
    this.stalls = stalls;
    this.network = network;
    this.startNanos = ticker.nanos();
  }

  @Override
  public StatusReply get() {
    Runtime jvm = Runtime.getRuntime();
    ShardFeatures work = raft.features();
    Map<Boolean, List<FailedCall>> ofHandlers = turns.lastFailures().all().stream()
        .collect(Collectors.partitioningBy(call -> call.method().kind().equals(CalledMethod.HANDLER)));
    return new StatusReply(clock.wallMs(), TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - startNanos),
        new DiskFigures(metric("disk.free.bytes"), metric("disk.total.bytes"), minFreeBytes),
        new MemoryFigures(jvm.totalMemory() - jvm.freeMemory(), jvm.maxMemory(), metric("held.bytes"),
            metric("held.bytes.max"), metric("storage.memory.bytes")),
        certificates == null ? null
            : new CertificateFigures(1_000 * certificates.expirySeconds(), certificates.lifetimeMs()),
        new LoadFigures(metric("turns.total"), metric("turns.failed.total"), metric("raft.writes.total"),
            metric("raft.reads.total"), http.requests(), http.errors(), turns.latencies(),
            http.latencies(), metric("raft.writes.refused.total")),
        raft.ledShards(),
        turns.oldest(OPEN_TURN_MS, Affected.MAX_NAMED),
        new Troubles(turns.triggerFailures().addedTo(work.stuckTimers(), Kind.TIMER),
            turns.triggerFailures().addedTo(work.stuckTasks(), Kind.TASK_RESULT),
            turns.triggerFailures().addedTo(work.stuckQueues(), Kind.MESSAGE), work.deadLetters(),
            metric("tasks.unregistered"), metric("views.stuck"), metric("replicas.differing"),
            metric("storage.damaged.total"), turns.versions().failedPartitions(),
            turns.versions().refusedPartitions(), turns.blockedRuns().affected(), conflicts.failing()),
        views.kept(),
        PartitionLoad.ranked(Stream.concat(turns.busy().loads().stream(), raft.busy().loads().stream()))
            .limit(PartitionLoad.MAX_NAMED).toList(),
        splits.figures(), new CallFigures(turns.methods().figures(), ofHandlers.get(false)),
        new LagFigures(work.lateWork(), views.lagging().stream().limit(Affected.MAX_NAMED).toList(),
            overloads.lasting(), work.clockAheadMs(), threads.limiting(), stalls.figures()),
        applicationFigures(), network.get(), traffic.figures(ofHandlers.get(true)));
  }

  private ApplicationFigures applicationFigures() {
    return new ApplicationFigures(
        Stream.concat(application.handlers().figures(""), application.registry().handlerFigures())
            .sorted(Comparator.comparingInt(each -> -each.openRequests())).limit(ApplicationFigures.MAX_NAMED).toList(),
        metric("streams.sending"), metric("streams.receiving"), exposed.figures(), bus.failedSends(),
        bus.recentLosses(), application.registry().workflowPatterns().limit(ApplicationFigures.MAX_NAMED).toList());
  }

  private long metric(String name) {
    return metrics.get("borough." + name).getAsLong();
  }
}
