package io.borough.verticles.bench;

import io.borough.verticles.bench.ThreadCounter.Use;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Node processes and their temporary folder. A shutdown hook removes both, unless this process is killed by SIGKILL.
 *
 * <p>Thread: one at a time; the shutdown hook runs on its own.
 */
final class BenchCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final Path folder;
  private final List<BenchNode> nodes = new ArrayList<>();
  private final Thread hook = new Thread(this::discard, "discard-nodes");
  private final double startSeconds;
  private final double firstPutSeconds;

  /**
   * Starts the nodes together.
   *
   * @param parent the parent of the folder, on the disk to measure
   * @param flags the flags of each node
   * @param counted whether {@link #beginCounts} may be called
   * @param profiling the profiler that the first node loads, or null
   */
  BenchCluster(int count, Path parent, List<String> flags, boolean counted, Bench.Profiling profiling)
      throws IOException {
    folder = Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "borough-bench-");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      FreePorts free = new FreePorts(HOST);
      List<Integer> ports = IntStream.range(0, count).mapToObj(i -> free.choose("port", 0, 0)).toList();
      String base = String.join(",", ports.stream().map(port -> HOST + ":" + port).toList());
      long began = System.nanoTime();
      for (int i = 0; i < count; i++) {
        List<String> own = new ArrayList<>(flags);
        own.addAll(List.of("--port", ports.get(i).toString(), "--http-port", "0"));
        if (count > 1) {
          own.addAll(List.of("--base", base));
        }
        // Loaded at the start, the profiler has the JVM record which methods each compiled one has inlined.
        List<String> agent = i == 0 && profiling != null ? List.of("-agentpath:" + profiling.library()) : List.of();
        nodes.add(new BenchNode(folder.resolve("node-" + i), agent, own, counted));
      }
      nodes.forEach(BenchNode::awaitReady);
      startSeconds = (System.nanoTime() - began) / 1e9;
      nodes.get(0).put();
      firstPutSeconds = (System.nanoTime() - began) / 1e9;
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns the time from the start of the first process until all nodes are ready. */
  double startSeconds() {
    return startSeconds;
  }

  /** Returns the time from the start of the first process until a put was acknowledged. */
  double firstPutSeconds() {
    return firstPutSeconds;
  }

  List<String> addresses() {
    return nodes.stream().map(BenchNode::address).toList();
  }

  List<URI> gateways() {
    return nodes.stream().map(node -> node.gateway("")).toList();
  }

  /** Returns the process id of the node that loads the profiler. */
  long firstPid() {
    return nodes.get(0).handle().pid();
  }

  ProcessUsage usage() {
    return ProcessUsage.of(nodes.stream().map(BenchNode::handle).toList());
  }

  List<Long> survivingHeapBytes() {
    return nodes.stream().map(BenchNode::survivingHeapBytes).toList();
  }

  /**
   * Begins to count, and returns what ends it. Both block. The metrics are read before and after the threads' period,
   * so that the work for them is not counted.
   */
  Supplier<Counts> beginCounts() {
    List<String> before = metrics();
    askCounters(ThreadCounter.BEGIN);
    return () -> {
      List<Use> threads = askCounters(ThreadCounter.END).stream().map(Use::decode).flatMap(List::stream).toList();
      List<String> after = metrics();
      ToLongFunction<String> rise = name -> BenchNode.sum(after, name) - BenchNode.sum(before, name);
      return new Counts(threads, rise.applyAsLong("borough_storage_entries_total"),
          rise.applyAsLong("borough_storage_commands_total"), rise.applyAsLong("borough_storage_records_total"));
    };
  }

  private List<String> metrics() {
    return nodes.stream().flatMap(BenchNode::metrics).toList();
  }

  private List<JsonObject> askCounters(String request) {
    nodes.forEach(node -> node.askCounter(request));
    return nodes.stream().map(node -> node.awaitAnswer("had counted")).toList();
  }

  int size() {
    return nodes.size();
  }

  @Override
  public void close() {
    nodes.forEach(BenchNode::requestStop);
    nodes.forEach(BenchNode::end);
    discard();
    Runtime.getRuntime().removeShutdownHook(hook);
  }

  private void discard() {
    nodes.forEach(BenchNode::kill);
    nodes.forEach(BenchNode::end);
    try {
      DurableFiles.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
