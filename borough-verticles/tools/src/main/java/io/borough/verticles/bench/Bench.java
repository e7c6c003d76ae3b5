package io.borough.verticles.bench;

import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/**
 * Measures a cluster and returns the report as JSON.
 *
 * <p>Thread: a plain thread, which blocks; {@code progress} receives a line every second on another thread.
 */
public final class Bench implements AutoCloseable {
  private static final double IDLE_SETTLE_SECONDS = 3; // until connections and flushes are idle
  private static final double MAX_IDLE_SECONDS = 10;
  private static final double LEAD_IN_SECONDS = 2; // brings back the actors and connections that others have displaced
  private static final double POLL_SECONDS = 0.01;
  private static final long PROGRESS_MS = 1_000;
  private static final double USAGE_OPERATIONS = 100_000;

  private final BenchTarget target;
  private final Settings settings;
  private final Consumer<String> progress;
  private final Profiler profiler; // null without profiles

  private Bench(BenchTarget target, Settings settings, Consumer<String> progress, Profiler profiler) {
    this.profiler = profiler;
    this.target = target;
    this.settings = settings;
    this.progress = progress;
  }

  /**
   * Starts nodes to measure, as processes with the Java, class path and JVM flags of this process.
   *
   * @param nodes the number of nodes
   * @param parent the parent of their folder, on the disk to measure; the folder is removed at the end
   * @param flags the flags of {@code borough node} for each node
   * @param common the options of the nodes, as far as a client needs the same: the transport and the certificates
   * @param profiling how the first node is profiled, or null; needs {@link Settings#counts}
   * @throws IOException when they cannot be started
   */
  public static Bench ofNodes(int nodes, Path parent, List<String> flags, BoroughOptions common, Settings settings,
      Profiling profiling, Consumer<String> progress) throws IOException {
    progress.accept("starting " + nodes + " nodes");
    List<String> allFlags = new ArrayList<>(flags);
    allFlags.addAll(ServiceOperations.nodeFlags(settings.operations()));
    BenchCluster cluster = new BenchCluster(nodes, parent, allFlags, settings.counts(), profiling);
    return new Bench(new EmbeddedTarget(cluster, settings.workload(), common), settings, progress,
        profiling == null ? null : new Profiler(profiling, cluster.firstPid()));
  }

  /**
   * Measures a running cluster.
   *
   * @param url the gateway of any node
   * @param http the options of the client, with its certificates
   * @param token the token for each request; null for none
   */
  public static Bench ofUrl(URI url, HttpClientOptions http, String token, Settings settings,
      Consumer<String> progress) {
    int connections = settings.inFlight().stream().mapToInt(Integer::intValue).max().orElse(1);
    return new Bench(new HttpTarget(url, http, token, settings.workload(), connections), settings, progress, null);
  }

  /** Runs all measurements and returns the report. */
  public JsonObject run() {
    if (settings.operations().stream().anyMatch(Operation::reads)) {
      load();
    }
    List<List<JsonObject>> rounds = settings.rounds() == 0 ? List.of(measureRound(0)) : measureRounds();
    JsonArray results = new JsonArray();
    rounds.forEach(round -> round.forEach(results::add));
    JsonObject report = new JsonObject()
        .put("target", target.describe())
        .put("workload", settings.workload().toJson())
        .put("warmUpSeconds", settings.warmUpSeconds())
        .put("results", results);
    if (settings.rounds() > 0) {
      report.put("medians", Medians.of(rounds));
    }
    if (target.nodes() > 0) {
      report.put("idle", idle());
    }
    return report;
  }

  /** Warms up with each measurement once, and then measures the rounds. */
  private List<List<JsonObject>> measureRounds() {
    if (settings.warmUpSeconds() > 0) {
      new Bench(target, settings.lasting(0, settings.warmUpSeconds()), progress, null).measureRound(0);
    }
    Bench warm = new Bench(target,
        settings.lasting(Math.min(LEAD_IN_SECONDS, settings.warmUpSeconds()), settings.seconds()), progress, profiler);
    List<List<JsonObject>> rounds = new ArrayList<>();
    for (int round = 1; round <= settings.rounds(); round++) {
      rounds.add(warm.measureRound(round));
    }
    return rounds;
  }

  /**
   * Makes each measurement once, and returns the results in the order of the settings. Every second round runs
   * backwards, so that a drift of the machine favours no operation.
   *
   * @param round from 1, or 0 outside of rounds
   */
  private List<JsonObject> measureRound(int round) {
    List<Supplier<JsonObject>> measurements = new ArrayList<>();
    for (Operation operation : settings.operations()) {
      for (int inFlight : operation == Operation.IDLE ? List.<Integer>of() : settings.inFlight()) {
        Supplier<JsonObject> measurement = () -> measure(operation, inFlight, round);
        measurements.add(operation.hasView() ? () -> target.withView(operation, measurement) : measurement);
      }
    }
    boolean backwards = round > 0 && round % 2 == 0;
    if (backwards) {
      Collections.reverse(measurements);
    }
    List<JsonObject> results = new ArrayList<>();
    measurements.forEach(measurement -> results.add(backwards ? 0 : results.size(), measurement.get()));
    return results;
  }

  private void load() {
    LoadPhase load = new LoadPhase(target, settings.workload());
    long ticking = target.context().owner().setPeriodic(PROGRESS_MS, tick -> progress.accept(String.format(Locale.ROOT,
        "loading: %,d of %,d entries", load.done(), settings.workload().keys())));
    load.run().eventually(() -> {
      target.context().owner().cancelTimer(ticking);
      return Future.succeededFuture();
    }).await();
  }

  private JsonObject measure(Operation operation, int inFlight, int round) {
    ProcessUsage[] usage = new ProcessUsage[2]; // at the begin and at the end
    JsonObject details = new JsonObject()
        .put("operation", operation.name().toLowerCase(Locale.ROOT))
        .put("inFlight", inFlight);
    if (round > 0) {
      details.put("round", round);
    }
    Measurement seen = switch (operation) {
      case LOCALGET -> measureLocal(inFlight, usage, details);
      case CATCHUP -> measureHere(operation, writeBacklog(), inFlight, usage, details);
      case WATCH -> measureWatchers(inFlight, usage, details);
      default -> measureHere(operation, target.step(operation), inFlight, usage, details);
    };
    JsonObject result = new JsonObject()
        .put("operation", details.getString("operation"))
        .put("inFlight", inFlight)
        .put("unit", operation.unit())
        .mergeIn(seen.toJson())
        .mergeIn(details);
    if (target.nodes() > 0 && usage[1] != null) {
      double cpu = usage[1].cpuSecondsSince(usage[0]);
      result.put("serverCpuSeconds", cpu)
          .put("serverCpuSecondsPer100k", seen.units() == 0 ? null : cpu / seen.units() * USAGE_OPERATIONS)
          .put("rssBytesPerNode", usage[1].rssBytes() / target.nodes());
    }
    return result;
  }

  /** Counting begins and ends with no operation in flight, so that each counted operation is counted whole. */
  private Measurement measureHere(Operation operation, LoadGenerator.Step step, int inFlight, ProcessUsage[] usage,
      JsonObject details) {
    String what = operation.name().toLowerCase(Locale.ROOT) + ", " + inFlight + " in flight";
    Consumer<Measurement> show = seen -> progress.accept(
        String.format(Locale.ROOT, "%s: %,d %s, %,d errors", what, seen.units(), operation.unit(), seen.errors()));
    double ownWarmUpSeconds = settings.counts() ? settings.warmUpSeconds() : 0;
    if (ownWarmUpSeconds > 0) {
      onDriver(() -> loop(step, inFlight).run(0, ownWarmUpSeconds, show));
    }
    LongAdder done = new LongAdder();
    LoadGenerator loop = loop(settings.counts() ? units -> step.run(units).onSuccess(any -> done.increment()) : step,
        inFlight).atLeast(settings.minOperations())
        .around(() -> usage[0] = target.usage(), () -> usage[1] = target.usage());
    DoubleConsumer endCounts = beginCounts(details);
    Measurement seen = onDriver(() -> loop.run(settings.warmUpSeconds() - ownWarmUpSeconds, settings.seconds(), show));
    endCounts.accept(done.sum());
    return seen;
  }

  private LoadGenerator loop(LoadGenerator.Step step, int inFlight) {
    return new LoadGenerator(target.context(), step, inFlight).paced(settings.arrivalsPerSecond());
  }

  /**
   * Begins to count and to profile, if that is wanted. Returns what takes the number of operations, and adds their
   * counts and their profile to the result.
   */
  private DoubleConsumer beginCounts(JsonObject result) {
    if (!settings.counts()) {
      return operations -> { };
    }
    boolean profiled = profiler != null && result.containsKey("operation"); // the idle nodes have none
    if (profiled) {
      profiler.start();
    }
    Supplier<Counts> end = target.beginCounts();
    return operations -> {
      result.put("counts", operations == 0 ? null : end.get().per(operations));
      if (profiled) {
        result.put("profile", profiler.stop(result.getString("operation") + "-" + result.getInteger("inFlight")
            + (settings.rounds() > 1 ? "-" + result.getInteger("round") : "")).toString());
      }
    };
  }

  /** Runs work on the driver's event loop, and waits for its result. */
  private <T> T onDriver(Supplier<Future<T>> work) {
    return Future.<T>future(ended -> target.context().runOnContext(now -> work.get().onComplete(ended))).await();
  }

  private LoadGenerator.Step writeBacklog() {
    progress.accept("catchup: writing the changes");
    return onDriver(new FeedBacklog(target.client(), settings.workload())::write);
  }

  /** Adds the figures of the puts, and the nodes' heaps at the begin and at the end, to the details. */
  private Measurement measureWatchers(int readers, ProcessUsage[] usage, JsonObject details) {
    progress.accept("watch, " + readers + " feeds");
    FeedWatchers watchers = new FeedWatchers(target.client(), target.context().owner(), settings.workload());
    target.survivingHeapBytes(); // the first request for metrics is slow, and belongs to the warm-up
    onDriver(() -> watchers.start(readers, settings.putsPerSecond()));
    pause(settings.warmUpSeconds());
    details.put("heapBytesAtBegin", new JsonArray(target.survivingHeapBytes()));
    DoubleConsumer endCounts = beginCounts(details);
    usage[0] = target.usage();
    target.context().runOnContext(now -> watchers.begin());
    pause(settings.seconds());
    while (onDriver(() -> Future.succeededFuture(watchers.awaits(settings.minOperations())))) {
      pause(POLL_SECONDS);
    }
    FeedWatchers.Result result = onDriver(watchers::end);
    usage[1] = target.usage();
    endCounts.accept(result.changes().operations());
    details.put("heapBytesAtEnd", new JsonArray(target.survivingHeapBytes())).put("puts", result.puts().toJson());
    return result.changes();
  }

  private Measurement measureLocal(int inFlight, ProcessUsage[] usage, JsonObject details) {
    progress.accept("localget, " + inFlight + " in flight");
    target.localGets(inFlight, settings.warmUpSeconds(), 0).await();
    DoubleConsumer endCounts = beginCounts(details);
    usage[0] = target.usage();
    Measurement seen = target.localGets(inFlight, settings.seconds(), settings.minOperations()).await();
    usage[1] = target.usage();
    endCounts.accept(seen.operations());
    return seen;
  }

  private JsonObject idle() {
    progress.accept("measuring the idle nodes");
    boolean isWanted = settings.operations().contains(Operation.IDLE);
    double seconds = isWanted ? settings.seconds() : Math.min(MAX_IDLE_SECONDS, settings.seconds());
    pause(isWanted ? settings.warmUpSeconds() : IDLE_SETTLE_SECONDS);
    JsonObject result = new JsonObject();
    DoubleConsumer endCounts = beginCounts(result);
    ProcessUsage before = target.usage();
    pause(seconds);
    ProcessUsage after = target.usage();
    endCounts.accept(seconds);
    return result
        .put("cpuPercentPerNode", after.cpuSecondsSince(before) / seconds / target.nodes() * 100)
        .put("rssBytesPerNode", after.rssBytes() / target.nodes());
  }

  private void pause(double seconds) {
    target.context().owner().timer(Math.max(1, (long) (seconds * 1_000))).await();
  }

  @Override
  public void close() {
    target.close();
  }

  /**
   * How a node is profiled. Both paths are absolute, and have no comma, which separates the profiler's arguments.
   *
   * @param library that of async-profiler
   * @param folder gets a flame graph and the collapsed stacks of each measurement
   */
  public record Profiling(Path library, Path folder) {}

  /**
   * The operations to measure and the durations.
   *
   * @param operations measured one after the other
   * @param inFlight the numbers of operations in flight, measured one after the other
   * @param workload the entries to write and read
   * @param warmUpSeconds the warm-up before each measurement; with rounds, that of each before the first round
   * @param seconds the length of each measurement
   * @param minOperations a measurement goes on until so many operations have ended in it
   * @param putsPerSecond the rate of the puts of {@link Operation#WATCH}
   * @param arrivalsPerSecond the rate at which the driver starts operations; 0 for as fast as they end
   * @param counts whether the report has what the nodes use for an operation; only for nodes that the bench starts
   * @param rounds how often each measurement is made, in alternating order; 0 for once, right after its own warm-up
   */
  public record Settings(List<Operation> operations, List<Integer> inFlight, Workload workload,
      double warmUpSeconds, double seconds, int minOperations, int putsPerSecond, int arrivalsPerSecond,
      boolean counts, int rounds) {
    /** Copies the lists. */
    public Settings {
      operations = List.copyOf(operations);
      inFlight = List.copyOf(inFlight);
    }

    private Settings lasting(double warmUp, double measured) {
      return new Settings(operations, inFlight, workload, warmUp, measured, minOperations, putsPerSecond,
          arrivalsPerSecond, counts, rounds);
    }
  }
}
