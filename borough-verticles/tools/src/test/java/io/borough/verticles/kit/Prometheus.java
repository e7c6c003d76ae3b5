package io.borough.verticles.kit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One process of Prometheus on a free port of loopback, which scrapes one target and writes only its own folder. */
public final class Prometheus implements AutoCloseable {
  private final HttpApi api;
  private final Process process;
  private final Thread atExit = new Thread(this::kill, "kill-prometheus"); // for a build that is interrupted

  /**
   * Starts Prometheus, and waits until it answers queries.
   *
   * @param job a scrape configuration, of which only the name and the parameters are used
   * @param port the target's, on loopback
   */
  public Prometheus(Path folder, JsonObject job, int port) throws IOException {
    String address;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      address = "127.0.0.1:" + free.getLocalPort();
    }
    api = new HttpApi("http://" + address);
    JsonObject scrape = JsonObject.of("job_name", job.getString("job_name"), "params", job.getJsonObject("params"),
        "scrape_interval", "2s", "static_configs",
        JsonArray.of(JsonObject.of("targets", JsonArray.of("127.0.0.1:" + port))));
    Files.writeString(Files.createDirectories(folder).resolve("prometheus.yml"),
        JsonObject.of("scrape_configs", JsonArray.of(scrape)).encode());
    Path log = folder.resolve("prometheus.log");
    process = new ProcessBuilder(find("prometheus").orElseThrow().toString(), "--config.file=prometheus.yml",
        "--storage.tsdb.path=data", "--web.listen-address=" + address).directory(folder.toFile())
        .redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(atExit);
    Awaitility.await("Prometheus's start").atMost(Duration.ofMinutes(1))
        .until(() -> !process.isAlive() || Files.readString(log).contains("Server is ready"));
    if (!process.isAlive()) {
      throw new IllegalStateException("Prometheus ended at its start:\n" + Files.readString(log));
    }
  }

  /** Returns the labels of each series that a query finds at present. Fails if Prometheus refuses the query. */
  public List<JsonObject> query(String query) {
    JsonObject answer =
        new JsonObject(api.send("GET", "/api/v1/query?query=" + URLEncoder.encode(query, UTF_8), null).body());
    assertThat(answer.getString("status")).as("%s: %s", query, answer).isEqualTo("success");
    return answer.getJsonObject("data").getJsonArray("result").stream()
        .map(series -> ((JsonObject) series).getJsonObject("metric")).toList();
  }

  /** Runs promtool, and fails with its output unless it succeeds. */
  public static void promtool(String... arguments) throws IOException {
    Process tool = new ProcessBuilder(
        Stream.concat(Stream.of(find("promtool").orElseThrow().toString()), Stream.of(arguments)).toList())
        .redirectErrorStream(true).start();
    String output = new String(tool.getInputStream().readAllBytes(), UTF_8);
    assertThat(tool.onExit().join().exitValue()).as("%s", output).isZero();
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    kill();
  }

  private void kill() {
    process.destroyForcibly().onExit().join();
  }

  private static Optional<Path> find(String program) {
    String folders = System.getProperty("borough.prometheus", System.getenv().getOrDefault("PATH", ""));
    return Stream.of(folders.split(File.pathSeparator)).map(folder -> Path.of(folder, program).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file)).findFirst();
  }

  /** Skips a class without Prometheus, and says so. With {@code -Dborough.requirePrometheus=true} it fails instead. */
  public static final class Installed implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
      if (find("prometheus").isPresent() && find("promtool").isPresent()) {
        return ConditionEvaluationResult.enabled("Prometheus is installed");
      }
      String reason = "found no prometheus, or no promtool";
      if (Boolean.getBoolean("borough.requirePrometheus")) {
        throw new IllegalStateException("borough.requirePrometheus is set, but the test " + reason);
      }
      System.out.println("Skipped the test " + context.getRequiredTestClass().getSimpleName() + ": " + reason);
      return ConditionEvaluationResult.disabled(reason);
    }
  }
}
