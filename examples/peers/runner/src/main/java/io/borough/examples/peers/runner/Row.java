package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Result;
import io.borough.examples.peers.harness.Work;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A work with the way in which it is measured, written as {@code put/64}, {@code put/64+slow} or {@code turn/64:1x60}.
 *
 * @param name how the report calls it
 * @param slowFollower whether a {@link SlowFollower} disturbs it
 * @param rounds how often it is measured
 * @param seconds how long, each time
 */
record Row(String name, Work work, boolean slowFollower, int rounds, double seconds) {
  private static final Pattern FORM =
      Pattern.compile("([^+:]+)(\\+slow)?(:([1-9]\\d{0,5})x([1-9]\\d{0,5}))?");
  private static final int WARM_UP_IN_FLIGHT = 64;

  /**
   * Reads it.
   *
   * @param rounds of a row that does not name its own; the seconds likewise
   * @throws IllegalArgumentException when it has another form
   */
  static Row parse(String text, int rounds, double seconds) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(text + " is no work: only +slow and :ROUNDSxSECONDS may follow one");
    }
    Work work = Work.parse(parts.group(1));
    boolean slow = parts.group(2) != null;
    if (slow && (work.needsActors() || work.partitions() > 1)) {
      throw new IllegalArgumentException(text + ": +slow is for the puts and gets of one partition");
    }
    String name = work + (slow ? parts.group(2) : "");
    return parts.group(3) == null ? new Row(name, work, slow, rounds, seconds) : new Row(name + parts.group(3), work,
        slow, Integer.parseInt(parts.group(4)), Integer.parseInt(parts.group(5)));
  }

  /** Returns whether its first and its last seconds are apart. */
  boolean isSustained() {
    return seconds >= 2 * Result.WINDOW_SECONDS;
  }

  /** Returns what warms a system up for it: a low rate would leave the compilers little to do. */
  Work warmUp() {
    return work.fixedRate() ? new Work(work.operation(), WARM_UP_IN_FLIGHT, false, work.partitions()) : work;
  }

  /** Returns whether the other row differs only by having one partition where this one has more. */
  boolean spreads(Row other) {
    return work.partitions() > 1 && other.work.partitions() == 1 && other.work.operation() == work.operation()
        && isDrivenLike(other);
  }

  /** Returns whether the other row differs only by making turns where this one makes transfers. */
  boolean transfersLike(Row other) {
    return work.operation() == Work.Operation.TRANSFER && other.work.operation() == Work.Operation.TURN
        && other.work.partitions() == work.partitions() && isDrivenLike(other);
  }

  private boolean isDrivenLike(Row other) {
    return !other.slowFollower && rounds == other.rounds && seconds == other.seconds
        && work.amount() == other.work.amount() && work.fixedRate() == other.work.fixedRate();
  }
}
