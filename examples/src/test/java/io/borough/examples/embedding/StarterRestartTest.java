package io.borough.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.Warnings;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.net.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.util.Environment;

/** Does what the README of examples/starter says, with its JVM flags and with the default options. */
@ProcessTest
@LongTest
class StarterRestartTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String RUN_EDIT = "mvn -q compile exec:exec";
  private static final int CLIENTS = 6;
  private static final long PACE_MS = 20;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private final List<Application> applications = new ArrayList<>();
  private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private final AtomicLong served = new AtomicLong();
  private final AtomicLong slowestMs = new AtomicLong();
  private volatile String step = "before the restarts";
  private volatile boolean over;

  /** One of the three processes. */
  private final class Application {
    private final int port;
    private final int httpPort;
    private final HttpApi http;
    private final Path log;
    private final Path classes;
    private Process process;

    Application(int port, int httpPort) {
      this.port = port;
      this.httpPort = httpPort;
      this.http = new HttpApi("http://127.0.0.1:" + httpPort);
      this.log = folder.resolve(port + ".log");
      this.classes = folder.resolve(port + ".classes");
    }

    void start(Path jar) throws IOException {
      ProcessBuilder command = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
          "@jvm.options", "-Xlog:class+load:file=" + classes, "-Dhttp.port=" + httpPort, "-jar", "target/app.jar",
          "--conf", "conf/config.json")
          .directory(jar.getParent().getParent().toFile()).redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      command.environment().putAll(Map.of("BOROUGH_PORT", Integer.toString(port),
          "BOROUGH_DATA_DIR", folder.resolve("data-" + port).toString(),
          "BOROUGH_BASE", applications.stream().map(each -> "127.0.0.1:" + each.port)
              .collect(Collectors.joining(","))));
      process = command.start();
    }

    void startByMaven(Path project) throws IOException {
      List<String> words = new ArrayList<>(List.of(RUN_EDIT.split(" ")));
      words.add("-Dhttp.port=" + httpPort);
      if (Files.exists(folder.resolve("repository"))) { // otherwise the starter was built with the installed Borough
        words.add("-Dmaven.repo.local=" + folder.resolve("repository"));
      }
      ProcessBuilder command = new ProcessBuilder(words).directory(project.toFile()).redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
      command.environment().remove("MAVEN_PROJECTBASEDIR"); // of the build that runs this test
      process = command.start();
    }

    void kill() {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }

    void await(String path, String answer) throws IOException {
      Awaitility.await(path + " of " + log).atMost(LIMIT).pollInterval(Duration.ofMillis(200))
          .until(() -> http.send("GET", path, null),
              got -> !process.isAlive() || got.status() == 200 && got.body().contains(answer));
      assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    HttpApi.Answer call(int counter, String method, String arguments) {
      return http.send("POST", "/partitions/counter%2Fc" + counter + "/requests/" + method, arguments,
          "Content-Type", "application/json");
    }

    void stop() throws InterruptedException {
      process.destroy();
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("ended after SIGTERM").isTrue();
    }
  }

  @AfterEach
  void end() {
    over = true;
    for (Application each : applications) {
      if (each.process != null) {
        each.kill();
      }
    }
    clients.shutdownNow();
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void theFatJarRestartsWithoutAFailedRequestOrAWarningAndMavenRunsAnEdit() throws Exception {
    String built = System.getProperty("borough.starterJar", "");
    String library = Environment.getJniLibraryFileName("rocksdb");
    String natives = library.substring("librocksdbjni-".length(), library.indexOf('.'));
    Path jar = built.isEmpty() ? new ExampleBuild(folder).starter(natives) : Path.of(built).toAbsolutePath();
    try (JarFile entries = new JarFile(jar.toFile())) {
      assertThat(entries.stream().map(Object::toString).filter(name -> name.startsWith("com/hazelcast/"))).isEmpty();
      if (built.isEmpty()) {
        assertThat(entries.stream().map(Object::toString).filter(name -> name.startsWith("librocksdbjni")))
            .containsExactly(library);
      }
    }
    FreePorts free = new FreePorts(InetAddress.getLoopbackAddress());
    List<Integer> ports = Stream.generate(() -> free.choose("port", 0, 0)).distinct().limit(6).toList();
    IntStream.range(0, 3).forEach(i -> applications.add(new Application(ports.get(i), ports.get(3 + i))));
    for (Application each : applications) {
      each.start(jar);
    }
    for (Application each : applications) {
      each.await("/cluster", "{\"nodes\":3,\"settled\":true}");
    }

    List<Future<Long>> counts = IntStream.range(0, CLIENTS).mapToObj(i -> clients.submit(() -> count(i))).toList();
    awaitServed();
    for (int round = 0; round < Integer.getInteger("borough.restarts", 1); round++) {
      for (Application each : applications) {
        step = "while " + each.port + " stops";
        each.stop();
        step = "while " + each.port + " starts";
        each.start(jar);
        each.await("/ready", "UP");
      }
    }
    step = "after the restarts";
    awaitServed();
    over = true;

    for (int i = 0; i < CLIENTS; i++) {
      long count = counts.get(i).get();
      assertThat(failures).as("of %d served; the logs are in %s", served.get(), folder).isEmpty();
      for (Application each : applications) {
        assertThat(each.call(i, "count", "[]").body()).isEqualTo(json(count));
      }
    }
    System.out.printf("%d requests, the slowest in %d ms%n", served.get(), slowestMs.get());
    for (Application each : applications) { // while they have a majority
      assertThat(Warnings.in(Files.readString(each.log))).isEmpty();
    }
    for (Application each : applications) {
      each.stop();
      assertThat(Files.readString(each.log)).doesNotContain("\tat ");
      assertThat(Files.readAllLines(each.classes)).as("a class of replication, from the archive")
          .anyMatch(line -> line.contains(".GrpcServerProtocolService source: shared objects file"));
    }
    runAnEdit(ExampleBuild.copy(jar.getParent().getParent(), folder.resolve("edited")), free.choose("port", 0, 0));
  }

  private void runAnEdit(Path project, int httpPort) throws IOException {
    assertThat(project.resolve("README.md")).content().contains(RUN_EDIT);
    Application alone = new Application(0, httpPort);
    applications.add(alone);
    alone.startByMaven(project);
    alone.await("/ready", "UP");
    assertThat(alone.call(0, "add", "[1]").body()).isEqualTo(json(1));
    alone.kill();

    Path actor = project.resolve("src/main/java/com/example/counter/CounterActor.java");
    Files.writeString(actor, Files.readString(actor).replace("+ amount", "+ 10 * amount"));
    alone.startByMaven(project);
    alone.await("/ready", "UP");

    assertThat(alone.call(0, "add", "[1]").body()).isEqualTo(json(11));
    assertThat(Warnings.in(Files.readString(alone.log))).isEmpty();
  }

  private void awaitServed() {
    long target = served.get() + 500;
    Awaitility.await().atMost(LIMIT).until(() -> served.get() >= target || !failures.isEmpty());
  }

  /**
   * Adds to a counter of its own until the load is over, and returns how often. Each answer must be the next count, so
   * a request that took effect on a process which then closed its connection is found.
   */
  private long count(int client) throws InterruptedException {
    long count = 0;
    while (!over) {
      long begun = System.nanoTime();
      HttpApi.Answer answer = add(client);
      slowestMs.accumulateAndGet(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun), Math::max);
      if (answer.status() != 200 || !answer.body().equals(json(++count))) {
        failures.add("c" + client + " at " + count + " " + step + ": " + answer);
        break;
      }
      served.incrementAndGet();
      Thread.sleep(PACE_MS);
    }
    return count;
  }

  /** Goes to the next process only when the connection is refused or closed without an answer. */
  private HttpApi.Answer add(int client) {
    HttpApi.Answer answer = null;
    for (int i = 0; i < applications.size(); i++) {
      answer = applications.get((client + i) % applications.size()).call(client, "add", "[1]");
      if (answer.status() != -1 || answer.body().contains("Timeout")) {
        break;
      }
    }
    return answer;
  }

  private static String json(long count) {
    return "[" + count + "]";
  }
}
