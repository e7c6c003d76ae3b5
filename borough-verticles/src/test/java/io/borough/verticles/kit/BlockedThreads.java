package io.borough.verticles.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.RunningTime;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class in which Vert.x warned of a blocked thread, or something else was logged that a class may name: it
 * goes to the log, where nobody sees it.
 *
 * <p>Listens to what is logged on {@link System#err} from the first test to the last, and passes it on.
 */
public final class BlockedThreads implements BeforeAllCallback, AfterAllCallback {
  private static final String WARNING = "has been blocked for";
  private static final long REPORTING_MS = 200; // from the check of a thread to its line in the log
  private static final Pattern TIMES = Pattern.compile(WARNING + " (\\d+) ms, time limit is (\\d+) ms");
  private static final Pattern WATCHDOG = Pattern.compile("Event loop (\\S+) of this node (.*)");

  private final List<String> unwanted;
  private final Queue<String> warnings = new ConcurrentLinkedQueue<>(); // none, as a rule
  private PrintStream before;

  /** Looks for the warning of blocked threads. */
  public BlockedThreads() {
    this(List.of());
  }

  /** Looks for lines with one of these texts, too. */
  public BlockedThreads(List<String> more) {
    unwanted = Stream.concat(Stream.of(WARNING), more.stream()).toList();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    RunningTime.nanos(); // begins to watch for stalls
    before = System.err;
    System.setErr(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
      @Override
      public void println(String line) {
        note(line);
        before.println(line);
      }

      @Override
      public void write(byte[] bytes, int offset, int count) {
        note(new String(bytes, offset, count, StandardCharsets.UTF_8));
        before.write(bytes, offset, count);
      }

      @Override
      public void print(String text) {
        note(text);
        before.print(text);
      }

      @Override
      public void println(Object thing) {
        before.println(thing);
      }
    });
  }

  /**
   * Returns those of Vert.x's warnings in a node's log for which a stack shows that code has blocked the thread.
   *
   * <p>A warning alone is a time, which a thread without a processor and a pause of the process exceed too. It counts
   * if the watchdog has found the loop blocked before it responded again, or if its own stack has a call that waits. It
   * does not count while the loop waits for a processor or for a class, which a starved thread may be loading.
   */
  static List<String> blocked(String log) {
    Map<String, Silence> silences = new HashMap<>(); // by the name of the thread
    List<String> blocked = new ArrayList<>();
    for (String entry : log.split("\\n(?!\\t|[\\w.]+Exception: )")) { // a line with its stack
      Matcher told = WATCHDOG.matcher(entry);
      Matcher warned = Silence.WARNED.matcher(entry);
      if (told.find()) {
        if (told.group(2).startsWith("responds again")) {
          silences.remove(told.group(1));
        } else {
          silences.computeIfAbsent(told.group(1), thread -> new Silence()).judged(told.group(2), entry, blocked);
        }
      } else if (warned.find()) {
        silences.computeIfAbsent(warned.group(1), thread -> new Silence()).warned(entry, blocked);
      }
    }
    return blocked;
  }

  /** What a log has said about one thread since it last responded. */
  private static final class Silence {
    static final Pattern WARNED = Pattern.compile("Thread (\\S+) " + WARNING);
    static final Pattern LOADS = Pattern.compile("ClassLoader\\.|\\.<clinit>|Class\\.forName|MethodHandleNatives\\.");
    static final Pattern WAITS = Pattern.compile("Unsafe\\.park|Thread\\.sleep|Object\\.wait|FileChannelImpl\\."
        + "|sun\\.nio\\.fs\\.|java\\.io\\.(File|RandomAccessFile)|org\\.rocksdb\\.|InetAddress\\.getAllByName");

    private String unexplained; // the last warning that no stack has confirmed
    private boolean starved;
    private boolean confirmed;

    void judged(String verdict, String entry, List<String> blocked) {
      starved = verdict.startsWith("has waited for a processor");
      confirmed = !starved && !LOADS.matcher(entry).find();
      if (confirmed && unexplained != null) {
        blocked.add(unexplained);
      }
      unexplained = null;
    }

    void warned(String entry, List<String> blocked) {
      String warning = entry.lines().findFirst().orElseThrow();
      if (confirmed || !starved && WAITS.matcher(entry).find() && !LOADS.matcher(entry).find()) {
        blocked.add(warning);
      } else {
        unexplained = warning;
      }
    }
  }

  private void note(String text) {
    if (text != null && unwanted.stream().anyMatch(text::contains) && !isOfAStall(text)) {
      warnings.add(text.strip());
    }
  }

  /** Returns whether a thread that was just reported has kept its limit but for the stalls of the whole process. */
  private static boolean isOfAStall(String warning) {
    Matcher times = TIMES.matcher(warning);
    if (!times.find()) {
      return false;
    }
    long blockedMs = Long.parseLong(times.group(1));
    long stalledMs = RunningTime.stalledMsOfLast(blockedMs + REPORTING_MS);
    return stalledMs > 0 && blockedMs - stalledMs < Long.parseLong(times.group(2));
  }

  @Override
  public void afterAll(ExtensionContext context) {
    System.setErr(before);
    assertThat(warnings).as("what must not be logged").isEmpty();
  }
}
