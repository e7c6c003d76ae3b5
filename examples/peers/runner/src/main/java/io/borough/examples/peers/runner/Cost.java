package io.borough.examples.peers.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Reads what processes cost, with the processes that they have started, as PostgreSQL does for each connection. */
final class Cost {
  static final double TICKS_PER_SECOND = 100; // of /proc on Linux
  private static final int CHILDREN_USER_TICKS = 13; // cutime, counted from the field after the name; cstime follows

  private Cost() {}

  /** Returns the processor time of all their threads so far, in user and in system mode. */
  static double cpuSeconds(Collection<Child> children) {
    return children.stream().flatMap(child -> family(child.handle()))
        .mapToDouble(process -> ownSeconds(process) + endedChildrenSeconds(process)).sum();
  }

  /** Returns what they have in memory now, all together; 0 where the system does not say. */
  static long memoryBytes(Collection<Child> children) {
    long bytes = 0;
    for (Child child : children) {
      List<ProcessHandle> family = family(child.handle()).toList();
      for (ProcessHandle process : family) { // what the processes of a family share counts once
        bytes += family.size() == 1 ? bytes(process, "status", "VmRSS:") : bytes(process, "smaps_rollup", "Pss:");
      }
    }
    return bytes;
  }

  private static Stream<ProcessHandle> family(ProcessHandle process) {
    return Stream.concat(Stream.of(process), process.descendants());
  }

  private static double ownSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
  }

  private static double endedChildrenSeconds(ProcessHandle process) {
    return lines(process, "stat").map(line -> line.substring(line.lastIndexOf(')') + 2).split(" "))
        .mapToLong(all -> Long.parseLong(all[CHILDREN_USER_TICKS]) + Long.parseLong(all[CHILDREN_USER_TICKS + 1]))
        .sum() / TICKS_PER_SECOND;
  }

  private static long bytes(ProcessHandle process, String file, String field) {
    return lines(process, file).filter(line -> line.startsWith(field))
        .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", ""))).sum();
  }

  private static Stream<String> lines(ProcessHandle process, String file) {
    try {
      return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), file)).stream();
    } catch (IOException e) { // the process has just ended, or this is not Linux
      return Stream.empty();
    }
  }
}
