package io.borough.verticles.floods;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A control group of Linux that bounds the memory of a process, as a container does. */
final class MemoryGroup implements AutoCloseable {
  private static final Path UNIFIED = Path.of("/sys/fs/cgroup");
  private static final Path OF_MEMORY = UNIFIED.resolve("memory");

  private final Path folder;

  /** Makes a group with that many bytes. */
  MemoryGroup(String name, long bytes) {
    try {
      boolean separate = Files.isDirectory(OF_MEMORY);
      folder = Files.createDirectory(parent().resolve("borough-" + ProcessHandle.current().pid() + "-" + name));
      Files.writeString(folder.resolve(separate ? "memory.limit_in_bytes" : "memory.max"), Long.toString(bytes));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether this process may make groups. */
  static boolean isPossible() {
    Path parent = parent();
    return Files.isWritable(parent) && Files.exists(parent.resolve("cgroup.procs"));
  }

  /**
   * Returns this process's own group, so that a limit on the build also holds for its nodes. In the unified hierarchy
   * it is the root, because no other group with processes can limit the memory of its children.
   */
  private static Path parent() {
    if (!Files.isDirectory(OF_MEMORY)) {
      return UNIFIED;
    }
    try {
      return Files.readAllLines(Path.of("/proc/self/cgroup")).stream().map(line -> line.split(":memory:/", 2))
          .filter(parts -> parts.length == 2).map(parts -> OF_MEMORY.resolve(parts[1]))
          .filter(Files::isDirectory).findFirst().orElse(OF_MEMORY); // a container has its own group mounted there
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the beginning of a command that runs the rest of it in this group. */
  String[] command() {
    return new String[] {"sh", "-c", "echo $$ > " + folder.resolve("cgroup.procs") + " && exec \"$@\"", "sh"};
  }

  /** Returns the most bytes that the group has had, those of cached files included. */
  long mostBytes() {
    try {
      Path most = folder.resolve("memory.max_usage_in_bytes");
      return Long.parseLong(Files.readString(Files.exists(most) ? most : folder.resolve("memory.peak")).strip());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes the group, whose processes have ended. */
  @Override
  public void close() {
    try {
      Files.deleteIfExists(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
