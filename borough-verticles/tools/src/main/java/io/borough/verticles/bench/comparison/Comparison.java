package io.borough.verticles.bench.comparison;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.verticles.bench.BenchNode;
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
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Measures Borough beside plain Vert.x in alternating rounds. Both sides use the same two processes, each with one
 * Vert.x that has the default options. A failure, or a byte that differs, ends the comparison.
 *
 * <p>Thread: one that may block; the shutdown hook, which removes the other process and the folder, runs on its own.
 */
public final class Comparison implements AutoCloseable {
  private final Settings settings;
  private final Path folder;
  private final Thread hook = new Thread(this::discard, "discard-server");
  private volatile BenchNode server; // this and the next are null if the start has failed before them
  private Vertx vertx;
  private final WorkLoop borough;
  private final WorkLoop plain;

  /**
   * What is compared.
   *
   * @param transport Borough's: {@code BUS} or {@code SOCKETS}
   * @param streamBytes the length of a stream and of a blob
   * @param inFlight the requests of {@link ComparedWork#REQUESTS}
   * @param warmUpSeconds for each work and side
   * @param seconds the least length of one side's round
   */
  public record Settings(List<ComparedWork> works, Transport transport, int streamBytes, int inFlight,
      double warmUpSeconds, double seconds, int rounds) {}

  /** Starts the other process, with a temporary folder in {@code parent}, and connects to it. */
  public Comparison(Settings settings, Path parent) throws IOException {
    this.settings = settings;
    folder = Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "borough-bench-");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      boolean onBus = settings.transport() == Transport.BUS;
      boolean clustered = onBus || settings.works().stream().anyMatch(ComparedWork::needsBus);
      server = new BenchNode(folder, List.of(ComparisonServer.class.getName(), folder.resolve("data").toString(),
          settings.transport().name(), Boolean.toString(clustered)));
      JsonObject ports = server.awaitAnswer("was ready");
      String host = ComparisonServer.HOST;
      vertx = !clustered ? Vertx.vertx() : LoopbackVertx.open(
          new FreePorts(host).choose("port", 0, 0), List.of(host + ":" + ports.getInteger("clusterPort"))).await();
      Borough client = Borough.create(vertx, new BoroughOptions().setRole(Role.CLIENT)
          .setTransport(settings.transport())
          .setBase(onBus ? List.of() : List.of(host + ":" + ports.getInteger("port"))));
      client.start().await();
      borough = loop(new BoroughContender(client));
      plain = loop(new VertxContender(vertx, ports.getInteger("httpPort"), folder.resolve("file")));
    } catch (Exception e) { // await throws checked exceptions too
      close();
      throw e;
    }
  }

  private WorkLoop loop(Contender contender) {
    return new WorkLoop(contender, vertx.getOrCreateContext(), List.of(ProcessHandle.current(), server.handle()),
        settings.streamBytes(), settings.inFlight());
  }

  /** Measures all works, and returns the report. */
  public JsonObject run(Consumer<String> progress) {
    JsonArray results = new JsonArray();
    settings.works().forEach(work -> results.add(compare(work, progress)));
    return new JsonObject().put("transport", settings.transport().name().toLowerCase(Locale.ROOT))
        .put("streamBytes", settings.streamBytes()).put("inFlight", settings.inFlight()).put("results", results);
  }

  private JsonObject compare(ComparedWork work, Consumer<String> progress) {
    String name = work.name().toLowerCase(Locale.ROOT);
    if (settings.warmUpSeconds() > 0) {
      progress.accept(name + ": warming up");
      borough.measure(work, settings.warmUpSeconds());
      plain.measure(work, settings.warmUpSeconds());
    }
    List<WorkLoop.Round> ofBorough = new ArrayList<>();
    List<WorkLoop.Round> ofPlain = new ArrayList<>();
    for (int round = 1; round <= settings.rounds(); round++) {
      progress.accept(name + ": round " + round + " of " + settings.rounds());
      ofBorough.add(borough.measure(work, settings.seconds()));
      ofPlain.add(plain.measure(work, settings.seconds()));
    }
    List<Double> ratios = IntStream.range(0, settings.rounds())
        .mapToObj(round -> ofBorough.get(round).perSecond() / ofPlain.get(round).perSecond()).toList();
    return new JsonObject().put("work", name).put("unit", work.unit())
        .put("borough", medians(ofBorough)).put("vertx", medians(ofPlain))
        .put("ratio", median(ratios.stream().mapToDouble(Double::doubleValue))).put("ratios", new JsonArray(ratios));
  }

  private static JsonObject medians(List<WorkLoop.Round> rounds) {
    return new JsonObject().put("perSecond", median(rounds.stream().mapToDouble(WorkLoop.Round::perSecond)))
        .put("p99Ms", median(rounds.stream().mapToDouble(WorkLoop.Round::p99Ms)))
        .put("cpuSecondsPerUnit", median(rounds.stream().mapToDouble(WorkLoop.Round::cpuSecondsPerUnit)));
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
    if (server != null) {
      server.kill();
      server.end();
    }
    try {
      DurableFiles.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
