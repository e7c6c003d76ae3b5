package io.borough.verticles.simulation.loop;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * What has happened in a run: its last lines for a reader, and a digest of all events and of the time of every task.
 *
 * <p>Thread: the world's.
 */
public final class Trace {
  private static final int KEPT_LINES = 20_000;

  private final LongSupplier nanos;
  private final Deque<Line> lines = new ArrayDeque<>();
  private long digest;
  private boolean ended;

  private record Line(long nanos, String who, String text) {
    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%11.6f %-10s %s", nanos / 1e9, who, text);
    }
  }

  Trace(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Adds an event. Its text is part of the digest, so it must have no path and no identity hash. */
  public void add(String who, String text) {
    mix(who.hashCode());
    mix(text.hashCode());
    note(who, text);
  }

  /** Adds a line that is no part of the digest, such as a line of a node's log. */
  public void note(String who, String text) {
    if (ended) {
      return;
    }
    if (lines.size() == KEPT_LINES) {
      lines.removeFirst();
    }
    lines.addLast(new Line(nanos.getAsLong(), who, text));
  }

  /** Adds a value to the digest alone. */
  public void mix(long value) {
    if (!ended) {
      digest = Long.rotateLeft((digest ^ value) * 0x9E3779B97F4A7C15L, 29) + 1;
    }
  }

  /** Ignores all further events, which come from threads that are being ended. */
  void end() {
    ended = true;
  }

  /** Returns a text that is equal for equal runs. */
  public String digest() {
    return HexFormat.of().toHexDigits(digest);
  }

  /** Returns the last lines, each of which begins with its virtual time in seconds. */
  public List<String> lines() {
    return lines.stream().map(Line::toString).toList();
  }
}
