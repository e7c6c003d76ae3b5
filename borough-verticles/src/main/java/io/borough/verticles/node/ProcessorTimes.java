package io.borough.verticles.node;

import com.sun.management.OperatingSystemMXBean;
import io.borough.verticles.logging.EscapingLogger;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * The processor time that has been used up to one moment. Only differences between two readings have a meaning.
 *
 * @param processors how many the process may use
 * @param processNanos of all threads of this process
 * @param idleNanos for how long the machine's processors were idle, in sum; 0 where the system does not tell
 * @param threadNanos by the ids of threads, without those that have ended or that the JVM does not measure
 */
public record ProcessorTimes(int processors, long processNanos, long idleNanos, Map<Long, Long> threadNanos) {
  private static final Logger LOG = EscapingLogger.of(ProcessorTimes.class);
  private static final Path MACHINE_TIMES = Path.of("/proc/stat");
  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10); // Linux's unit in that file

  /** Reads the times of this process and machine, and of the threads with these ids. */
  static ProcessorTimes read(Set<Long> threads) {
    ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
    Map<Long, Long> threadNanos = new TreeMap<>();
    if (jvm.isThreadCpuTimeSupported()) {
      threads.forEach(id -> threadNanos.put(id, jvm.getThreadCpuTime(id)));
      threadNanos.values().removeIf(nanos -> nanos < 0);
    }
    long processNanos = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
        ? system.getProcessCpuTime() : 0;
    return new ProcessorTimes(Runtime.getRuntime().availableProcessors(), processNanos, readIdleNanos(), threadNanos);
  }

  /** The JVM's own figure is for the time since its last caller, so a call here would falsify the others' figures. */
  private static long readIdleNanos() {
    try (BufferedReader lines = Files.newBufferedReader(MACHINE_TIMES)) {
      String[] ticks = lines.readLine().split(" +"); // "cpu", user, nice, system, idle, waiting for a disk
      return (Long.parseLong(ticks[4]) + Long.parseLong(ticks[5])) * TICK_NANOS;
    } catch (IOException | RuntimeException e) {
      LOG.trace("This system does not tell how long its processors are idle", e);
      return 0;
    }
  }
}
