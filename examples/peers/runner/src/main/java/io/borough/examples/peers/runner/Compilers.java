package io.borough.examples.peers.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adds up the processor time of the JIT compilers of some processes, from their threads in {@code /proc}. A JVM adds
 * compiler threads and ends those that have been idle for a while, and their time goes with them. So it remembers what
 * it has seen of each, and must be asked often.
 *
 * <p>Thread: one at a time.
 */
final class Compilers {
  private static final int USER_TICKS = 11; // utime, counted from the field after the name; stime follows

  private final List<Path> processes;
  private final Map<Path, Long> ticksOfThreads = new HashMap<>();
  private final Set<Path> otherThreads = new HashSet<>(); // read only once: a server has a hundred
  private long ticks;

  /** Watches the processes that have these folders, such as {@code /proc/17}. */
  Compilers(List<Path> processes) {
    this.processes = processes;
  }

  /** Looks at the threads, and returns the seconds so far; 0 where the system does not say. */
  double cpuSeconds() {
    Set<Path> threads = processes.stream().flatMap(Compilers::threads).collect(Collectors.toSet());
    ticksOfThreads.keySet().retainAll(threads); // a later thread may get the id
    otherThreads.retainAll(threads);
    threads.removeAll(otherThreads);
    threads.forEach(this::read);
    return ticks / Cost.TICKS_PER_SECOND;
  }

  private void read(Path thread) {
    String stat;
    try {
      stat = Files.readString(thread.resolve("stat"));
    } catch (IOException e) { // it has just ended
      return;
    }
    // Linux cuts the name. A new thread has that of its maker at first, and compiler threads are added by their like.
    if (!stat.contains("(C1 Comp") && !stat.contains("(C2 Comp")) {
      otherThreads.add(thread);
      return;
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    long now = Long.parseLong(fields[USER_TICKS]) + Long.parseLong(fields[USER_TICKS + 1]);
    ticks += now - ticksOfThreads.getOrDefault(thread, 0L);
    ticksOfThreads.put(thread, now);
  }

  private static Stream<Path> threads(Path process) {
    try (Stream<Path> threads = Files.list(process.resolve("task"))) {
      return threads.toList().stream();
    } catch (IOException | UncheckedIOException e) { // the process has just ended, or this is not Linux
      return Stream.empty();
    }
  }
}
