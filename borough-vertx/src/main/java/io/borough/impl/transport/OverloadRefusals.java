package io.borough.impl.transport;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.RefusalCount;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts and logs what a node refuses with {@code OVERLOADED}, whichever bound was reached. The messenger and the
 * gateway report every failure that they answer with, so a new bound on calls needs no counter of its own.
 *
 * <p>Thread: any. Bound: a count for each second of the window, and a count and a line a minute for each limit.
 */
public final class OverloadRefusals {
  /** 60 s: the window of {@link #lasting}. */
  public static final int WINDOW_SECONDS = 60;
  /** 5: a node that has stalled refuses what has piled up within a second or two, and is healthy afterwards. */
  private static final int MIN_SECONDS = 5;
  /**
   * Accepted work that is refused comes again, and shows as a lag. A late status has its own report. The writes of a
   * bundle come again alone.
   */
  private static final Set<MessageType> UNCOUNTED = EnumSet.of(MessageType.FIRE_TIMER, MessageType.DELIVER,
      MessageType.END_TASK, MessageType.STATUS_REQUEST, MessageType.BUNDLE_REQUEST);
  /** Stands for all limits on calls: their failures may name partitions, which the status must not. */
  private static final String CALLS = "calls";
  private static final int MAX_LIMITS = 16;
  private static final EscapingLog LOG = new EscapingLog(OverloadRefusals.class);

  private final Ticker ticker;
  private final RecentCounts<String, ErrorCode> byLimit;
  private final Map<String, LogLimiter> lines = new ConcurrentHashMap<>(); // by the limit
  private final long startNanos;
  private final long[] counts = new long[WINDOW_SECONDS];
  private final long[] seconds = new long[WINDOW_SECONDS]; // that of each count, since the start
  private long total;

  public OverloadRefusals(Ticker ticker) {
    this.ticker = ticker;
    this.byLimit = new RecentCounts<>(ticker, MAX_LIMITS);
    this.startNanos = ticker.nanos();
  }

  /**
   * Counts a failure with which this node answers, if it is a refusal for overload. A failure that names a call is only
   * passed on: the node that has refused that call has counted it.
   */
  public void note(Throwable failure) {
    if (failure instanceof BoroughException known && known.code() == ErrorCode.OVERLOADED && known.call().isEmpty()) {
      refused(CALLS, known);
    }
  }

  /** Counts the failure of a message as {@link #note(Throwable)} does, unless the refusal only paces accepted work. */
  public void note(MessageType type, BoroughException failure) {
    if (!UNCOUNTED.contains(type)) {
      note(failure);
    }
  }

  /**
   * Counts and logs a refusal that is no answer to a call, such as that of a stream or of a socket.
   *
   * @param limit names the limit that was reached, and is one of a few constants
   */
  public void refused(String limit, BoroughException failure) {
    count();
    byLimit.add(limit, 1, failure.code());
    lines.computeIfAbsent(limit, first -> new LogLimiter(1, Duration.ofMinutes(1))).write(ticker.nanos(),
        omitted -> LOG.warn("This node refuses work with OVERLOADED: " + failure.getMessage() + omitted));
  }

  /** Returns the recent refusals by their limits, the latest first. */
  public List<RefusalCount> recent() {
    return byLimit.all().stream().map(each -> new RefusalCount(each.key(), each.count(), each.ageMs())).toList();
  }

  private synchronized void count() {
    long now = second();
    int slot = Math.floorMod(now, WINDOW_SECONDS);
    counts[slot] = seconds[slot] == now ? counts[slot] + 1 : 1;
    seconds[slot] = now;
    total++;
  }

  /** Returns the refusals since the node's start. */
  public synchronized long total() {
    return total;
  }

  /** Returns the refusals of the window if several of its seconds had some, and otherwise 0. */
  public synchronized long lasting() {
    long now = second();
    long sum = 0;
    int withRefusals = 0;
    for (int slot = 0; slot < WINDOW_SECONDS; slot++) {
      if (counts[slot] > 0 && now - seconds[slot] < WINDOW_SECONDS) {
        sum += counts[slot];
        withRefusals++;
      }
    }
    return withRefusals >= MIN_SECONDS ? sum : 0;
  }

  private long second() {
    return TimeUnit.NANOSECONDS.toSeconds(ticker.nanos() - startNanos);
  }
}
