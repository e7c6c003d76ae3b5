package io.borough.verticles.bench;

import com.sun.management.ThreadMXBean;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Counts what each thread of this process uses between two requests of the benchmark, which come as lines. It runs
 * within a node, because only the JVM knows its threads' allocations and whole names. A thread that ends between the
 * requests is missed.
 *
 * <p>Thread: its own, which it does not count.
 */
public final class ThreadCounter {
  static final String BEGIN = "begin";
  static final String END = "end";

  private static final String NAME = "bench-counter"; // Linux keeps 15 letters of a name
  private static final Pattern DUMPED = Pattern.compile("(?m)^\"(.*)\".* nid=(\\w+)");
  private static final Pattern WAKE_UPS = Pattern.compile("(?m)^voluntary_ctxt_switches:\\s*(\\d+)");

  private final ThreadMXBean jvm = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Path tasks;
  private Map<Long, Use> scheduledBefore = Map.of();
  private Map<Long, Use> allocatedBefore = Map.of();

  /** What a thread has used. Linux and the JVM tell different parts, so a thread has one of these from each. */
  record Use(String thread, long cpuNanos, long wakeUps, long bytes) {
    static final Use NONE = new Use("", 0, 0, 0);

    Use since(Use before, String name) {
      return new Use(name, cpuNanos - before.cpuNanos, wakeUps - before.wakeUps, bytes - before.bytes);
    }

    static List<Use> decode(JsonObject answer) {
      return answer.getJsonArray("threads").stream().map(JsonArray.class::cast)
          .map(use -> new Use(use.getString(0), use.getLong(1), use.getLong(2), use.getLong(3))).toList();
    }

    static JsonObject encode(List<Use> uses) {
      return JsonObject.of("threads", new JsonArray(
          uses.stream().map(use -> JsonArray.of(use.thread, use.cpuNanos, use.wakeUps, use.bytes)).toList()));
    }
  }

  /** Creates a counter that reads Linux's figures from a folder, which other systems lack. */
  ThreadCounter(Path tasks) {
    this.tasks = tasks;
  }

  /** Starts a thread that answers each request with a line of JSON. */
  public static void serve(InputStream requests, PrintStream answers) {
    Thread thread = new Thread(() -> {
      ThreadCounter counter = new ThreadCounter(Path.of("/proc/self/task"));
      for (Scanner lines = new Scanner(requests); lines.hasNextLine();) {
        if (lines.nextLine().equals(BEGIN)) {
          counter.begin();
          answers.println(new JsonObject());
        } else {
          answers.println(Use.encode(counter.end()));
        }
      }
    }, NAME);
    thread.setDaemon(true);
    thread.start();
  }

  void begin() {
    allocatedBefore = allocated();
    scheduledBefore = scheduled();
  }

  List<Use> end() {
    Map<Long, Use> scheduled = scheduled();
    List<Use> uses = new ArrayList<>();
    allocated().forEach((id, use) -> uses.add(use.since(allocatedBefore.getOrDefault(id, Use.NONE), use.thread)));
    Map<Long, String> names = scheduled.isEmpty() ? Map.of() : wholeNames(); // last, since it stops all threads
    scheduled.forEach((id, use) ->
        uses.add(use.since(scheduledBefore.getOrDefault(id, Use.NONE), names.getOrDefault(id, use.thread))));
    uses.removeIf(use -> use.thread.equals(NAME));
    return uses;
  }

  /** Returns the allocations by Java's ids of the threads. */
  private Map<Long, Use> allocated() {
    Map<Long, Use> found = new HashMap<>();
    for (ThreadInfo thread : jvm.getThreadInfo(jvm.getAllThreadIds())) {
      long bytes = thread == null ? -1 : jvm.getThreadAllocatedBytes(thread.getThreadId());
      if (bytes >= 0) { // otherwise the thread has just ended
        found.put(thread.getThreadId(), new Use(thread.getThreadName(), 0, 0, bytes));
      }
    }
    return found;
  }

  /** Returns the processor time and the wake-ups by Linux's ids of the threads, or nothing on another system. */
  private Map<Long, Use> scheduled() {
    Map<Long, Use> found = new HashMap<>();
    try (Stream<Path> folders = Files.list(tasks)) {
      for (Path task : folders.toList()) {
        Use use = read(task);
        if (use != null) {
          found.put(Long.valueOf(task.getFileName().toString()), use);
        }
      }
      return found;
    } catch (IOException noProc) {
      return Map.of();
    }
  }

  /** Returns null for a thread that has just ended. */
  private static Use read(Path task) {
    try {
      return new Use(Files.readString(task.resolve("comm")).strip(),
          Long.parseLong(Files.readString(task.resolve("schedstat")).split(" ")[0]),
          WAKE_UPS.matcher(Files.readString(task.resolve("status"))).results()
              .mapToLong(line -> Long.parseLong(line.group(1))).sum(), 0);
    } catch (IOException ended) {
      return null;
    }
  }

  /** Returns the names by Linux's ids, which only a dump of the threads connects. */
  private static Map<Long, String> wholeNames() {
    Map<Long, String> names = new HashMap<>();
    try {
      String dump = (String) ManagementFactory.getPlatformMBeanServer().invoke(
          new ObjectName("com.sun.management:type=DiagnosticCommand"), "threadPrint", new Object[] {new String[0]},
          new String[] {String[].class.getName()});
      DUMPED.matcher(dump).results().forEach(thread -> names.put(Long.decode(thread.group(2)), thread.group(1)));
      return names;
    } catch (JMException otherJvm) {
      return names; // the short names serve
    }
  }
}
