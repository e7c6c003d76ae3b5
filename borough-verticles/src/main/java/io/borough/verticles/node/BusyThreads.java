package io.borough.verticles.node;

import io.borough.impl.async.Contexts;
import io.borough.impl.async.Strands;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.StatusMessages.BusyThread;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.verticles.metrics.GaugeFamily;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.storage.RocksStores;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.vertx.core.Context;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Measures the threads that do a node's work for each call: the event loops of its parts and of the application's
 * code, and those that apply the shards' logs. {@link ThreadShares} judges them. An instance on virtual threads
 * counts as one thread, since its calls take turns. Workers are left out.
 *
 * <p>Threads: the watchdog's calls {@link #poll}; any may read. Bound: the threads that have work now.
 */
final class BusyThreads implements MetricSource {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Machine machine;
  private final Ticker ticker;
  private final PartDeployer parts;
  private final Consumer<BiConsumer<ThreadWork, Context>> instances;
  private final RocksStores stores;
  private final GaugeFamily percents =
      new GaugeFamily("borough.threads.busy.percent", "How much of a processor the busiest thread of a work uses");
  private ThreadShares shares = ThreadShares.NONE;
  private long readNanos;
  private volatile List<BusyThread> limiting = List.of();

  /**
   * Creates a measurement without readings.
   *
   * @param instances passes on the context of each instance of the application's code
   */
  BusyThreads(Machine machine, Ticker ticker, PartDeployer parts, Consumer<BiConsumer<ThreadWork, Context>> instances,
      RocksStores stores) {
    this.machine = machine;
    this.ticker = ticker;
    this.parts = parts;
    this.instances = instances;
    this.stores = stores;
  }

  /** Takes a reading if one is due. */
  void poll() {
    long nowNanos = ticker.nanos();
    if (shares != ThreadShares.NONE && nowNanos - readNanos < PERIOD_NANOS) {
      return;
    }
    readNanos = nowNanos;
    Map<Long, Set<ThreadWork>> works = worksByThread();
    ProcessorTimes times = machine.processorTimes(works.keySet());
    Map<Long, Long> threadNanos = new TreeMap<>(times.threadNanos());
    instances.accept((work, context) -> {
      if (Strands.loadOf(context) instanceof Strands.Load load) {
        works.put(load.id(), Set.of(work));
        threadNanos.put(load.id(), load.busyNanos());
      }
    });
    shares = shares.after(nowNanos,
        new ProcessorTimes(times.processors(), times.processNanos(), times.idleNanos(), threadNanos));
    limiting = works.keySet().stream().filter(shares::limits)
        .map(thread -> new BusyThread(shares.percentOf(thread), List.copyOf(works.get(thread)))).toList();
    Map<ThreadWork, Integer> highest = new HashMap<>();
    works.forEach((thread, own) -> own.forEach(work -> highest.merge(work, shares.percentOf(thread), Math::max)));
    Map<List<String>, LongSupplier> gauges = new HashMap<>();
    highest.forEach((work, percent) -> gauges.put(List.of("work", work.kind(), "name", work.name()), () -> percent));
    percents.set(gauges);
  }

  private Map<Long, Set<ThreadWork>> worksByThread() {
    Map<Long, Set<ThreadWork>> works = new TreeMap<>();
    BiConsumer<ThreadWork, Long> ofThread =
        (work, thread) -> works.computeIfAbsent(thread, any -> new LinkedHashSet<>()).add(work);
    BiConsumer<ThreadWork, Context> ofContext = (work, context) -> {
      if (context.isEventLoopContext() && Contexts.eventLoop(context) instanceof SingleThreadEventExecutor loop
          && !loop.isShuttingDown()) {
        ofThread.accept(work, loop.threadProperties().id());
      }
    };
    instances.accept(ofContext);
    parts.forEachContext(ofContext);
    stores.forEachApplier(
        (shard, thread) -> ofThread.accept(new ThreadWork(ThreadWork.APPLIER, shard.toString()), thread));
    return works;
  }

  /** Returns the threads that limit the node. */
  List<BusyThread> limiting() {
    return limiting;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(percents);
    metrics.register("borough.threads.limiting", "Threads that limit the node while processors are idle",
        () -> limiting.size());
  }
}
