package io.borough.verticles.node.stalls;

import io.borough.verticles.logging.EscapingLogger;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;

/**
 * Tells which virtual threads have a carrier. Their state does not: one that waits for a carrier is {@code RUNNABLE}
 * too. Java says it only in texts, so with other texts than HotSpot's no thread is found. Thread: any.
 */
final class MountedThreads {
  private static final Logger LOG = EscapingLogger.of(MountedThreads.class);
  private static final Pattern MOUNTED = Pattern.compile("\\s*Mounted virtual thread .*#(\\d+)");
  private static final Pattern FRAME = Pattern.compile("\\s*at (\\S+)\\.([^.(]+)\\((?:.*/)?([^:]*)(?::(\\d+))?\\)");

  private MountedThreads() {}

  /** Returns whether a virtual thread has a carrier. Its text then ends as {@code ]/runnable@ForkJoinPool-1-…}. */
  static boolean includes(Thread thread) {
    String text = thread.toString();
    return text.lastIndexOf('@') > text.lastIndexOf(']');
  }

  /** Returns the stacks of all that have one, by their ids. It dumps the platform threads, which pauses the JVM. */
  static Map<Long, List<StackTraceElement>> stacks() {
    try {
      return parse(String.valueOf(ManagementFactory.getPlatformMBeanServer().invoke(
          new ObjectName("com.sun.management:type=DiagnosticCommand"), "threadPrint", new Object[] {new String[0]},
          new String[] {String[].class.getName()})));
    } catch (JMException e) {
      LOG.debug("This JVM does not dump its threads", e);
      return Map.of();
    }
  }

  private static Map<Long, List<StackTraceElement>> parse(String dump) {
    Map<Long, List<StackTraceElement>> stacks = new LinkedHashMap<>();
    List<StackTraceElement> stack = null; // null within a platform thread
    for (String line : (Iterable<String>) dump.lines()::iterator) {
      Matcher mounted = MOUNTED.matcher(line);
      if (mounted.matches()) {
        stack = stacks.computeIfAbsent(Long.valueOf(mounted.group(1)), any -> new ArrayList<>());
      } else if (line.isBlank()) {
        stack = null;
      } else if (stack != null && FRAME.matcher(line) instanceof Matcher frame && frame.matches()) {
        stack.add(new StackTraceElement(frame.group(1), frame.group(2), frame.group(3),
            frame.group(4) == null ? -1 : Integer.parseInt(frame.group(4))));
      }
    }
    return stacks;
  }
}
