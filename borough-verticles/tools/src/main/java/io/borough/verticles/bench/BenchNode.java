package io.borough.verticles.bench;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** A node's process, with this process's Java, class path and JVM flags. Thread: one at a time. */
public final class BenchNode {
  private static final long ANSWER_SECONDS = 180; // a dozen nodes may share two cores
  private static final long STOP_SECONDS = 20;
  private static final int LOG_LINES = 10;

  private final Path folder;
  private final Process process;
  private final BufferedReader out;
  private JsonObject ready;

  /** Starts {@code borough node} with further JVM flags, and with a {@link ThreadCounter} if it is to be counted. */
  BenchNode(Path folder, List<String> jvmFlags, List<String> flags, boolean counted) throws IOException {
    this(folder, Stream.concat(jvmFlags.stream(), nodeCommand(folder, flags, counted).stream()).toList());
  }

  /** Starts a program: a main class and its arguments. */
  public BenchNode(Path folder, List<String> program) throws IOException {
    this.folder = Files.createDirectories(folder);
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    words.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    words.addAll(List.of("-cp", System.getProperty("java.class.path")));
    words.addAll(program);
    ProcessBuilder builder = new ProcessBuilder(words)
        .redirectError(ProcessBuilder.Redirect.to(folder.resolve("stderr.log").toFile()));
    builder.environment().keySet().removeIf(name -> name.startsWith("BOROUGH_")); // flags of the caller's own node
    builder.environment().remove("JDK_JAVA_OPTIONS"); // already among the JVM flags
    builder.environment().remove("JAVA_TOOL_OPTIONS");
    process = builder.start();
    out = process.inputReader(StandardCharsets.UTF_8);
  }

  private static List<String> nodeCommand(Path folder, List<String> flags, boolean counted) {
    List<String> words = new ArrayList<>();
    words.add(counted ? "io.borough.verticles.cli.CountedNode" : "io.borough.verticles.cli.BoroughCommand");
    words.addAll(List.of("node", "--data", folder.resolve("data").toString()));
    words.addAll(List.of("--handler", BenchVerticle.class.getName()));
    words.addAll(List.of("--actor", BenchCounter.PATTERN + "=" + BenchCounter.class.getName()));
    words.addAll(List.of("--actor", BenchTimers.PATTERN + "=" + BenchTimers.class.getName()));
    words.addAll(List.of("--actor", BenchAccount.PATTERN + "=" + BenchAccount.class.getName()));
    words.addAll(List.of("--task", BenchTask.NAME + "=" + BenchTask.class.getName()));
    words.addAll(flags);
    return words;
  }

  /** Waits until the node is ready. */
  void awaitReady() {
    ready = awaitAnswer("was ready");
  }

  /** Sends a request to the node's {@link ThreadCounter}, and does not wait for the answer. */
  void askCounter(String request) {
    new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8).println(request);
  }

  /** Returns the node's next line of JSON, which it prints when an event has happened. */
  public JsonObject awaitAnswer(String event) {
    CompletableFuture<String> line = new CompletableFuture<>();
    Thread reader = new Thread(() -> {
      try {
        String text = out.readLine();
        while (text != null && !text.startsWith("{")) { // JVM flags may print lines first
          text = out.readLine();
        }
        line.complete(text);
      } catch (IOException e) {
        line.completeExceptionally(e);
      }
    }, "bench-node-stdout");
    reader.setDaemon(true);
    reader.start();
    try {
      String text = line.get(ANSWER_SECONDS, TimeUnit.SECONDS);
      if (text == null) {
        throw new IllegalStateException("a node exited before it " + event + ":\n" + lastLines());
      }
      return new JsonObject(text);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(ANSWER_SECONDS + " s passed before a node " + event + ":\n" + lastLines(), e);
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }

  private String lastLines() {
    try {
      List<String> lines = Files.readAllLines(folder.resolve("stderr.log"));
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the address for {@code --base} of other nodes. */
  String address() {
    return "127.0.0.1:" + ready.getInteger("port");
  }

  /** Puts an entry through the node's gateway. */
  void put() throws IOException {
    HttpRequest request = HttpRequest.newBuilder()
        .uri(gateway("/partitions/bench-first/entries/first"))
        .PUT(HttpRequest.BodyPublishers.ofString("value"))
        .build();
    try {
      HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() / 100 != 2) {
        throw new IllegalStateException(
            "the first put failed with status " + response.statusCode() + " " + response.body());
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("interrupted", e);
    }
  }

  /** Returns the bytes on the node's heap that have survived a collection, as its metrics say. */
  long survivingHeapBytes() {
    return sum(metrics().filter(line -> !line.contains("Eden")).toList(), "jvm_memory_used_bytes{area=\"heap\"");
  }

  /** Returns the lines of the node's metrics. */
  Stream<String> metrics() {
    HttpRequest request = HttpRequest.newBuilder(gateway("/metrics")).build();
    return HttpClient.newHttpClient().sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().body().lines();
  }

  /** Returns the sum of the metrics whose lines have a beginning. */
  static long sum(List<String> metrics, String beginning) {
    return metrics.stream().filter(line -> line.startsWith(beginning))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
  }

  URI gateway(String path) {
    return URI.create("http://127.0.0.1:" + ready.getInteger("httpPort") + path);
  }

  public ProcessHandle handle() {
    return process.toHandle();
  }

  void requestStop() {
    process.destroy();
  }

  /** Waits for the end of the process and kills it after a timeout. */
  public void end() {
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        kill();
      }
    } catch (InterruptedException e) {
      kill();
    }
  }

  public void kill() {
    process.destroyForcibly();
  }
}
