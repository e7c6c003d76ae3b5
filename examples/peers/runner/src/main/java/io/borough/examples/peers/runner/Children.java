package io.borough.examples.peers.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** All processes and the folder of their data, both gone after this one, however it ends short of a SIGKILL. */
final class Children implements AutoCloseable {
  private static final long RUN_SECONDS = 120;

  private final Path folder;
  private final List<Child> children = new ArrayList<>();
  private boolean closed;

  /** Makes the folder within another. */
  Children(Path parent) throws IOException {
    folder = Files.createTempDirectory(Files.createDirectories(parent.toAbsolutePath()), "peers-data-");
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end-children"));
  }

  /** A new folder within the folder. */
  Path newFolder(String name) throws IOException {
    return Files.createDirectory(folder.resolve(name));
  }

  /** Lets other users pass through the folder and one of its new folders, without listing them. */
  void letOthersPass(Path newFolder) throws IOException {
    for (Path each : List.of(folder, newFolder)) {
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwx--x--x"));
    }
  }

  /** Runs a command to its end, and returns whether its exit code is 0. */
  boolean succeeds(String name, List<String> command) throws IOException, InterruptedException {
    return start(name, command).succeeds(RUN_SECONDS);
  }

  /** Runs a command to its end, and fails unless its exit code is 0. */
  void run(String name, List<String> command) throws IOException, InterruptedException {
    Child child = start(name, command);
    if (!child.succeeds(RUN_SECONDS)) {
      throw new IllegalStateException(name + " has failed:\n" + child.lastLines());
    }
  }

  Child start(String name, List<String> command) throws IOException {
    return start(name, command, null);
  }

  /** Starts a process that is ended by the signal of this name. */
  synchronized Child start(String name, List<String> command, String endSignal) throws IOException {
    if (closed) {
      throw new IllegalStateException("no process is started any more");
    }
    Child child = new Child(name, command, folder.resolve(name + ".log"), endSignal);
    children.add(child);
    return child;
  }

  @Override
  public synchronized void close() { // also the shutdown hook's: a process that is just being started is ended too
    if (closed) {
      return;
    }
    closed = true;
    children.forEach(Child::kill);
    children.forEach(Child::awaitEnd);
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) { // what is inside first
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
