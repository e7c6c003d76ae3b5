package io.borough.examples.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.examples.hosts.Outcome.Use;
import io.borough.examples.hosts.Outcomes.Key;
import io.borough.impl.invariant.Invariants;
import io.borough.testing.TestLogs;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The process of one host, whose folder outlives it. Thread: the test's; another thread reads the outcomes. */
final class Host {
  /** Begins the line of the log that reports an exchange's doubled or misplaced answer. */
  static final String WRONG_ANSWER = "A wrong answer in ";

  private final int index;
  private final String name;
  private final Path folder;
  private final JsonObject config;
  private final List<String> command;
  private final Outcomes outcomes = new Outcomes();
  private Process process;
  private int life;

  /**
   * Creates a host that does not run yet.
   *
   * @param index its place in the network
   * @param command reads the configuration from {@link #configurationIn} the folder
   */
  Host(int index, Path folder, JsonObject config, List<String> command) {
    this.index = index;
    this.name = config.getString("name");
    this.folder = folder;
    this.config = config;
    this.command = List.copyOf(command);
  }

  static Path configurationIn(Path folder) {
    return folder.resolve("config.json");
  }

  int index() {
    return index;
  }

  String name() {
    return name;
  }

  boolean hasBorough() {
    return config.containsKey("borough");
  }

  boolean holdsData() {
    return config.getBoolean("holdsData");
  }

  Outcomes outcomes() {
    return outcomes;
  }

  /** Returns the ring as it has last seen it, with its node's id as {@code self}, and {@code isSettled}. */
  Optional<JsonObject> ring() {
    return outcomes.last(new Key(Use.RING, "")).filter(Outcome::succeeded).map(ring -> new JsonObject(ring.text()));
  }

  /** Starts the process, and does not wait for it. */
  void launch() {
    try {
      Files.writeString(configurationIn(Files.createDirectories(folder)), config.put("life", ++life).encodePrettily());
      process = new ProcessBuilder(command).directory(folder.toFile())
          .redirectError(ProcessBuilder.Redirect.appendTo(logFile().toFile())).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Process started = process;
    new Thread(() -> readOutcomes(started), "outcomes-of-" + name).start();
  }

  private void readOutcomes(Process from) {
    try {
      from.inputReader(StandardCharsets.UTF_8).lines().filter(line -> line.startsWith("{") && line.endsWith("}"))
          .forEach(line -> outcomes.add(Json.decodeValue(line, Outcome.class)));
    } catch (UncheckedIOException e) {
      System.out.println("The output of " + name + " has ended with its process: " + e.getMessage());
    }
  }

  /** Has it count the lines of a log, which gives an outcome of {@link Use#READ}. */
  void count(String log) {
    try {
      process.outputWriter(StandardCharsets.UTF_8).append(log).append('\n').flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether its process has ended, although the test has not killed it. */
  boolean hasCrashed() {
    return process != null && !process.isAlive();
  }

  /** Adds the stacks of its threads to its log. */
  void logThreads() {
    if (process != null) {
      try {
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
            Long.toString(process.pid()), "Thread.print").redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile())).start().onExit().join();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Stops the process by SIGSTOP until it is killed. Its kernel still accepts connections. */
  void hang() {
    try {
      Process signal = new ProcessBuilder("kill", "-STOP", Long.toString(process.pid())).start().onExit().join();
      assertThat(signal.exitValue()).as("the exit code of kill").isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
  }

  String log() {
    try {
      return Files.exists(logFile()) ? new String(Files.readAllBytes(logFile()), StandardCharsets.UTF_8) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void assertNothingIsBroken() {
    assertThat(log().lines().filter(line -> line.contains(Invariants.PREFIX) || line.startsWith(WRONG_ANSWER)))
        .as("the log of %s", name).isEmpty();
  }

  /** Copies the log to that of the test class, which outlasts the folder. */
  void keepLog() {
    TestLogs.keep(logFile());
  }

  private Path logFile() {
    return folder.resolve("stderr.log");
  }

  @Override
  public String toString() {
    return name;
  }
}
