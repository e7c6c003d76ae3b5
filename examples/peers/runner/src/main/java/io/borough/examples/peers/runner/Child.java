package io.borough.examples.peers.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** A process, with its stderr in a file. Thread: one at a time; {@link #kill} and {@link #signal} any. */
final class Child {
  private static final int MAX_LINES = 64; // waiting to be read: there is one answer to each command
  private static final int LOG_LINES = 15;
  private static final long END_SECONDS = 10;
  private static final long POLL_MS = 500;

  private final String name;
  private final Path log;
  private final String endSignal;
  private final Process process;
  private final BlockingQueue<Optional<String>> lines = new ArrayBlockingQueue<>(MAX_LINES); // empty: stdout has ended

  /**
   * Starts it.
   *
   * @param endSignal the name of the signal that ends it; null for SIGKILL
   */
  Child(String name, List<String> command, Path log, String endSignal) throws IOException {
    this.endSignal = endSignal;
    this.name = name;
    this.log = log;
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
    builder.environment().keySet().removeIf(variable -> variable.endsWith("JAVA_OPTIONS") // all get the same flags
        || variable.endsWith("JAVA_TOOL_OPTIONS") || variable.startsWith("BOROUGH_") || variable.startsWith("PG"));
    process = builder.start();
    Thread reader = new Thread(this::read, name + "-stdout");
    reader.setDaemon(true);
    reader.start();
  }

  private void read() {
    try (BufferedReader reader = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        lines.offer(Optional.of(line));
      }
    } catch (IOException e) { // as when it ends
    }
    lines.offer(Optional.empty());
  }

  /** Waits for the next line of its stdout. */
  String readLine(long seconds) throws InterruptedException {
    return readLine(seconds, () -> {});
  }

  /** The same, and does something twice a second meanwhile. */
  String readLine(long seconds, Runnable meanwhile) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    Optional<String> line = lines.poll(POLL_MS, TimeUnit.MILLISECONDS);
    while (line == null && System.nanoTime() - deadline < 0) {
      meanwhile.run();
      line = lines.poll(POLL_MS, TimeUnit.MILLISECONDS);
    }
    if (line == null) {
      throw new IllegalStateException(name + " has not answered for " + seconds + " s:\n" + lastLines());
    }
    return line.orElseThrow(() -> new IllegalStateException(name + " has ended:\n" + lastLines()));
  }

  /** Tells it something on its stdin. */
  void say(String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(UTF_8));
    process.getOutputStream().flush();
  }

  /** Fails when it has ended. */
  void check() {
    if (!process.isAlive()) {
      throw new IllegalStateException(name + " has ended:\n" + lastLines());
    }
  }

  ProcessHandle handle() {
    return process.toHandle();
  }

  /** Sends it a signal, such as {@code STOP}, unless it has ended. */
  void signal(String signal) {
    if (!process.isAlive()) { // its id may be another process's by now
      return;
    }
    try {
      Process kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start();
      if (kill.onExit().join().exitValue() != 0 && process.isAlive()) {
        throw new IllegalStateException("SIG" + signal + " could not be sent to " + name);
      }
    } catch (IOException e) {
      throw new IllegalStateException("SIG" + signal + " could not be sent to " + name + ": " + e.getMessage(), e);
    }
  }

  void kill() {
    if (endSignal == null) {
      process.destroyForcibly();
      return;
    }
    try {
      signal(endSignal);
    } catch (IllegalStateException e) {
      process.destroyForcibly();
    }
  }

  /** Waits for its end after {@link #kill}, and enforces that after a while. */
  void awaitEnd() {
    process.onExit().completeOnTimeout(process, END_SECONDS, TimeUnit.SECONDS).join();
    process.destroyForcibly().onExit().join();
  }

  /** Waits until it ends by itself, and returns whether its exit code is 0. */
  boolean succeeds(long seconds) throws InterruptedException {
    if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
      throw new IllegalStateException(name + " has not ended for " + seconds + " s:\n" + lastLines());
    }
    return process.exitValue() == 0;
  }

  String lastLines() {
    try {
      List<String> all = Files.readAllLines(log);
      return String.join("\n", all.subList(Math.max(0, all.size() - LOG_LINES), all.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
