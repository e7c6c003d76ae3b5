package io.borough.verticles.cli.shell;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import java.util.Locale;
import java.util.function.LongConsumer;

/** Says on stderr how far a long copy or sweep is, at most once in two seconds. One thread. */
public final class ProgressLines {
  private static final long EVERY_MS = 2_000;
  private static final double MIB = 1 << 20;

  private final Console console;
  private Deadline next = Deadline.after(Ticker.SYSTEM, EVERY_MS);
  private long done;

  public ProgressLines(Console console) {
    this.console = console;
  }

  /** Returns a size for people. */
  public static String mebibytes(long bytes) {
    return String.format(Locale.ROOT, "%.1f MiB", bytes / MIB);
  }

  /** Notes how far a copy is; its total is 0 while it is not known. */
  public void at(String what, long doneBytes, long totalBytes) {
    done = doneBytes;
    say(what + ": " + (totalBytes == 0 ? "waiting for the checkpoints"
        : mebibytes(doneBytes) + " of " + mebibytes(totalBytes)));
  }

  /** Prints a line if one is due. */
  public void say(String line) {
    if (next.hasPassed()) {
      next = Deadline.after(Ticker.SYSTEM, EVERY_MS);
      console.err().println(line);
    }
  }

  /** Returns what adds the size of each copied file, when their total is not known. */
  public LongConsumer adding(String what) {
    return bytes -> {
      done += bytes;
      say(what + ": " + mebibytes(done));
    };
  }

  /** Returns what adds the size of each copied file. */
  public LongConsumer adding(String what, long totalBytes) {
    return bytes -> at(what, done + bytes, totalBytes);
  }
}
