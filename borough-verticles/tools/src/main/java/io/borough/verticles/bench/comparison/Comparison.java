package io.borough.verticles.bench.comparison;

import io.borough.Borough;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.borough.verticles.bench.Bench;
import io.borough.verticles.bench.BenchNode;
import io.borough.verticles.bench.Profiler;
import io.borough.verticles.bus.LoopbackVertx;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures Borough beside plain Vert.x in alternating rounds. Both sides use the same two processes, each with one
 * Vert.x, which has the default options or is a {@link LoopbackVertx}: this one, and that of the partition's leader.
 * Each further copy of the data has a process of its own. A failure, or a byte that differs, ends the comparison.
 *
 * <p>Thread: one that may block; the shutdown hook, which removes the other processes and the folder, runs on its own.
 */
public final class Comparison implements AutoCloseable {
  private static final String HOST = ComparisonServer.HOST;
  private static final long SETTLE_SECONDS = 180;
  private static final long SETTLE_PAUSE_MS = 100;

  private final Settings settings;
  private final Path folder;
  private final Thread hook = new Thread(this::discard, "discard-servers");
  private final List<BenchNode> servers = new CopyOnWriteArrayList<>();
  private Vertx vertx; // null if the start has failed before it
  private final Map<String, Profiler> profilers; // by the name of the process
  private final WorkLoop borough;
  private final WorkLoop plain;

  /**
   * What is compared.
   *
   * @param transport Borough's: {@code BUS} or {@code SOCKETS}
   * @param copies the number of data nodes, each of which has all data
   * @param tls null for none; needs {@code SOCKETS}
   * @param streamBytes the length of a stream and of a blob
   * @param inFlight the requests of {@link ComparedWork#REQUESTS}
   * @param warmUpSeconds for each work and side
   * @param seconds the least length of one side's round
   * @param profiling how this process and the leader's are profiled in each round, or null
   */
  public record Settings(List<ComparedWork> works, Transport transport, int copies, Issuer tls, int streamBytes,
      int inFlight, double warmUpSeconds, double seconds, int rounds, Bench.Profiling profiling) {}

  /** Makes the certificate that all processes share. */
  @FunctionalInterface
  public interface Issuer {
    /** Writes a node's certificate for a host into a new folder, and returns the options that name its files. */
    SecurityOptions issue(Path folder, String host) throws IOException;
  }

  /** Starts the other processes, with a temporary folder in {@code parent}, and connects to them. */
  public Comparison(Settings settings, Path parent) throws IOException {
    this.settings = settings;
    folder = Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "borough-bench-");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      boolean onBus = settings.transport() == Transport.BUS;
      boolean clustered = onBus || settings.works().stream().anyMatch(ComparedWork::needsBus);
      SecurityOptions security = settings.tls() == null ? new SecurityOptions()
          : settings.tls().issue(folder.resolve("certificates"), HOST);
      List<JsonObject> ready = new ArrayList<>();
      while (ready.size() < settings.copies()) { // one after the other, so that the first one founds the cluster
        ready.add(startServer(options(security, ready), clustered, addresses(ready, "clusterPort")));
      }
      vertx = !clustered ? Vertx.vertx() : LoopbackVertx.open(
          new FreePorts(HOST).choose("port", 0, 0), addresses(ready, "clusterPort")).await();
      Borough client = Borough.create(vertx, options(security, ready).setRole(Role.CLIENT));
      client.start().await();
      int leader = ready.stream().map(server -> server.getString("nodeId")).toList().indexOf(awaitLeader(client));
      profilers = settings.profiling() == null ? Map.of() : Map.of(
          "caller", new Profiler(settings.profiling(), ProcessHandle.current().pid()),
          "leader", new Profiler(settings.profiling(), servers.get(leader).handle().pid()));
      borough = loop(client, new BoroughContender(client));
      plain = loop(client, new VertxContender(vertx, ready.get(leader).getInteger("httpPort"), security,
          folder.resolve("file"), new DuplexStream(client)));
    } catch (Exception e) { // await throws checked exceptions too
      close();
      throw e;
    }
  }

  /** Returns the options of a node that joins the servers which are ready. */
  private BoroughOptions options(SecurityOptions security, List<JsonObject> ready) {
    return new BoroughOptions().setTransport(settings.transport()).setSecurity(security)
        .setBase(settings.transport() == Transport.BUS ? List.of() : addresses(ready, "port"));
  }

  private static List<String> addresses(List<JsonObject> ready, String port) {
    return ready.stream().map(server -> HOST + ":" + server.getInteger(port)).toList();
  }

  /** Starts a {@link ComparisonServer}, and returns what it prints when it is ready. */
  private JsonObject startServer(BoroughOptions options, boolean clustered, List<String> members) throws IOException {
    Path own = folder.resolve("node-" + servers.size());
    List<String> program = new ArrayList<>();
    if (settings.profiling() != null) { // the JVM then records which methods each compiled one has inlined
      program.add("-agentpath:" + settings.profiling().library());
    }
    options.setHost(HOST).setDataDir(own.resolve("data").toString());
    program.addAll(List.of(ComparisonServer.class.getName(), options.toJson().encode(), Boolean.toString(clustered)));
    program.addAll(members);
    BenchNode server = new BenchNode(own, program);
    servers.add(server);
    return server.awaitAnswer("was ready");
  }

  /** Waits until every data node has its replicas, and returns the id of the node that leads the partition. */
  private String awaitLeader(Borough client) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
    while (System.nanoTime() - deadline < 0) {
      RingInfo ring = client.ring().await();
      String leader = ring.nodes().size() == settings.copies() && ring.isSettled()
          ? client.partition(BoroughContender.PARTITION).info().await().leader() : null;
      if (leader != null) {
        return leader;
      }
      vertx.timer(SETTLE_PAUSE_MS).await();
    }
    throw new IllegalStateException("after " + SETTLE_SECONDS + " s shards still lack replicas or a leader");
  }

  private WorkLoop loop(Borough client, Contender contender) {
    List<ProcessHandle> processes =
        Stream.concat(Stream.of(ProcessHandle.current()), servers.stream().map(BenchNode::handle)).toList();
    return new WorkLoop(contender, PacedPuts.of(client, vertx), vertx.getOrCreateContext(), processes,
        settings.streamBytes(), settings.inFlight());
  }

  /** Measures all works, and returns the report. */
  public JsonObject run(Consumer<String> progress) {
    JsonArray results = new JsonArray();
    settings.works().forEach(work -> results.add(compare(work, progress)));
    return new JsonObject().put("transport", settings.transport().name().toLowerCase(Locale.ROOT))
        .put("copies", settings.copies()).put("tls", settings.tls() != null)
        .put("streamBytes", settings.streamBytes()).put("inFlight", settings.inFlight()).put("results", results);
  }

  private JsonObject compare(ComparedWork work, Consumer<String> progress) {
    String name = work.name().toLowerCase(Locale.ROOT);
    if (settings.warmUpSeconds() > 0) {
      progress.accept(name + ": warming up");
      borough.measure(work, settings.warmUpSeconds());
      measureOther(work, settings.warmUpSeconds());
    }
    List<WorkLoop.Round> ofBorough = new ArrayList<>();
    List<WorkLoop.Round> ofPlain = new ArrayList<>();
    for (int round = 1; round <= settings.rounds(); round++) {
      progress.accept(name + ": round " + round + " of " + settings.rounds());
      ofBorough.add(profiled(() -> borough.measure(work, settings.seconds()), name + "-borough-" + round));
      ofPlain.add(profiled(() -> measureOther(work, settings.seconds()), name + "-" + work.otherSide() + "-" + round));
    }
    List<Double> ratios = IntStream.range(0, settings.rounds())
        .mapToObj(round -> ofBorough.get(round).perSecond() / ofPlain.get(round).perSecond()).toList();
    return new JsonObject().put("work", name).put("unit", work.unit())
        .put("borough", medians(ofBorough)).put(work.otherSide(), medians(ofPlain))
        .put("ratio", median(ratios.stream().mapToDouble(Double::doubleValue))).put("ratios", new JsonArray(ratios));
  }

  private WorkLoop.Round measureOther(ComparedWork work, double seconds) {
    return work == ComparedWork.BUSYPUT ? borough.measureApart(seconds) : plain.measure(work, seconds);
  }

  private WorkLoop.Round profiled(Supplier<WorkLoop.Round> side, String profile) {
    profilers.values().forEach(Profiler::start);
    WorkLoop.Round round = side.get();
    profilers.forEach((process, profiler) -> profiler.stop(profile + "-" + process));
    return round;
  }

  private static JsonObject medians(List<WorkLoop.Round> rounds) {
    return new JsonObject().put("perSecond", median(rounds.stream().mapToDouble(WorkLoop.Round::perSecond)))
        .put("p50Ms", median(rounds.stream().mapToDouble(WorkLoop.Round::p50Ms)))
        .put("p99Ms", median(rounds.stream().mapToDouble(WorkLoop.Round::p99Ms)))
        .put("cpuSecondsPerUnit", median(rounds.stream().mapToDouble(WorkLoop.Round::cpuSecondsPerUnit)))
        .put("writtenBytesPerUnit", median(rounds.stream().mapToDouble(WorkLoop.Round::writtenBytesPerUnit)));
  }

  private static double median(DoubleStream values) {
    double[] sorted = values.sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  @Override
  public void close() {
    try {
      if (vertx != null) {
        vertx.close().await(); // stops the client too
      }
    } finally {
      discard();
      Runtime.getRuntime().removeShutdownHook(hook);
    }
  }

  private void discard() {
    servers.forEach(BenchNode::kill);
    servers.forEach(BenchNode::end);
    try {
      DurableFiles.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
