package io.borough.examples.cluster;

import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A {@code borough node} process and its data folder, which outlives it.
 *
 * <p>Thread: one at a time; {@link #discard()} and the accessors any.
 */
final class NodeProcess {
  private static final long READY_SECONDS = 60;
  private static final long STOP_SECONDS = 15;
  private static final int LOG_LINES = 20;

  private final String name;
  private final Path folder;
  private final NodeCommand command;
  private final Credentials credentials;
  private volatile Process process;
  private volatile boolean discarded;
  private volatile boolean serving;
  private volatile JsonObject ready;

  NodeProcess(String name, Path folder, NodeCommand command, Credentials credentials) {
    this.name = name;
    this.folder = folder;
    this.command = command;
    this.credentials = credentials;
  }

  /** Begins to start it; {@code base} is where the others are, empty for the first. */
  void launch(List<String> base) {
    List<String> flags = new ArrayList<>(List.of("--http-port", "0"));
    if (!base.isEmpty()) {
      flags.addAll(List.of("--base", String.join(",", base)));
    }
    launchWith(flags);
  }

  /**
   * Starts it again, and waits until it serves. It keeps its ports, so that an open console finds it again, unless
   * another program has taken one. After a failure no process runs.
   */
  void restart() {
    try {
      start(List.of("--port", ready.getInteger("port").toString(), "--http-port", Integer.toString(httpPort())));
    } catch (IllegalStateException e) {
      start(List.of("--http-port", "0"));
    }
  }

  private void start(List<String> flags) {
    launchWith(flags);
    try {
      awaitReady();
    } catch (IllegalStateException e) {
      kill();
      throw e;
    }
  }

  /** Excludes {@link #discard()}, so that no process or folder appears after it. */
  private synchronized void launchWith(List<String> flags) {
    if (discarded) {
      throw new IllegalStateException("the demo is ending");
    }
    serving = false;
    try {
      process = command.with(List.of("--data", folder.resolve("data").toString()))
          .with(credentials.flags(name)).with(flags)
          .builder(Files.createDirectories(folder.resolve("tmp")))
          .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile())).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits for the line by which the process reports that it serves. */
  void awaitReady() {
    BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
    CompletableFuture<String> line = CompletableFuture.supplyAsync(() -> {
      try {
        return out.readLine();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }, task -> {
      Thread reader = new Thread(task, "stdout of " + name);
      reader.setDaemon(true);
      reader.start();
    });
    try {
      String text = Patience.OF_MACHINE.await(line, Duration.ofSeconds(READY_SECONDS));
      if (text == null) {
        throw new IllegalStateException("node " + name + " ended before it was ready");
      }
      ready = new JsonObject(text);
      serving = true;
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("node " + name + " was not ready", e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  String name() {
    return name;
  }

  String nodeId() {
    return ready.getString("nodeId");
  }

  int httpPort() {
    return ready.getInteger("httpPort");
  }

  /** Returns the address of the node's console. */
  String console() {
    return credentials.scheme() + "://127.0.0.1:" + httpPort() + "/console/";
  }

  /** Returns whether the process has reported that it serves, and still runs. */
  boolean serves() {
    return serving && process.isAlive();
  }

  boolean isDiscarded() {
    return discarded;
  }

  /** What {@code --base} of another node names. */
  String address() {
    return "127.0.0.1:" + ready.getInteger("port");
  }

  long pid() {
    return process.pid();
  }

  /** Kills the process with SIGKILL: it closes and flushes nothing. Returns when the process has ended. */
  void kill() {
    Process running = process;
    if (running != null) {
      running.destroyForcibly();
      awaitEnd(running);
    }
  }

  /** Kills it, and refuses to launch it again. */
  synchronized void discard() {
    discarded = true;
    kill();
  }

  /** Asks the process to stop, with SIGTERM. */
  void askToStop() {
    Process running = process;
    if (running != null) {
      running.destroy();
    }
  }

  /** Waits, without a time limit, until the process has ended. */
  void awaitExit() {
    process.onExit().join();
  }

  /** Waits until the process has ended; kills it when the time limit is over. */
  void awaitEnd() {
    Process running = process;
    if (running != null && !awaitEnd(running)) {
      kill();
    }
  }

  private static boolean awaitEnd(Process running) {
    try {
      return running.waitFor(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the last lines of the log of the process. */
  List<String> lastLines() {
    try {
      List<String> lines = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
      return lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path log() {
    return folder.resolve("stderr.log");
  }
}
