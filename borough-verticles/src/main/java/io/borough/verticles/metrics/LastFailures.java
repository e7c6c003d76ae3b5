package io.borough.verticles.metrics;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.FailedCall;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The last failed turns, reads and attempts of a node, in memory. Their texts may hold their partitions' data.
 *
 * <p>Thread: any. Bounds: {@link FailedCall#MAX_PER_METHOD}, {@link #MAX_KEPT} and {@link #MAX_CHARACTERS}.
 */
public final class LastFailures {
  static final int MAX_KEPT = 100; // of all methods together
  static final int MAX_CHARACTERS = 500;

  private final Ticker ticker;
  private final Map<CalledMethod, List<FailedCall>> byMethod = new LinkedHashMap<>(); // the last to fail is last
  private final long[] erasedNanos = new long[1_024]; // by the hash of the name, so that no erased name is kept
  private int kept;

  public LastFailures(Ticker ticker) {
    this.ticker = ticker;
    Arrays.fill(erasedNanos, ticker.nanos() - 1);
  }

  /**
   * Keeps a failure, unless its call began before an erasure of its partition: the attempt of a task may outlast that.
   *
   * @param timeMs by the node's clock, since 1970
   */
  public void add(CalledMethod method, String partition, Throwable failure, long begunNanos, long timeMs) {
    Throwable thrown = failure instanceof BoroughException turn && turn.code() == ErrorCode.TURN_FAILED
        && turn.getCause() != null ? turn.getCause() : failure;
    add(new FailedCall(method, partition, timeMs, shortened(thrown.getClass().getName()),
        shortened(Failures.messageOf(failure)), shortened(placeOf(thrown))), begunNanos);
  }

  private synchronized void add(FailedCall call, long begunNanos) {
    if (begunNanos - erasedNanos[slotOf(call.partition())] <= 0) {
      return;
    }
    List<FailedCall> own = byMethod.containsKey(call.method()) ? byMethod.remove(call.method()) : new ArrayList<>();
    byMethod.put(call.method(), own);
    own.add(call);
    kept++;
    if (own.size() > FailedCall.MAX_PER_METHOD) {
      removeOldest(own);
    } else if (kept > MAX_KEPT) { // a method that fails often must not displace the only failure of another one
      removeOldest(byMethod.values().stream().reduce((a, b) -> b.size() > a.size() ? b : a).orElseThrow());
      byMethod.values().removeIf(List::isEmpty);
    }
  }

  private void removeOldest(List<FailedCall> calls) {
    calls.remove(0);
    kept--;
  }

  /** Returns the innermost frame outside the JDK, or an empty text. */
  private static String placeOf(Throwable thrown) {
    return Stream.of(thrown.getStackTrace()).filter(frame -> !frame.getClassName().startsWith("java.")
        && !frame.getClassName().startsWith("jdk.")).findFirst().map(StackTraceElement::toString).orElse("");
  }

  private static String shortened(String text) {
    if (text.length() <= MAX_CHARACTERS) {
      return text;
    }
    int end = MAX_CHARACTERS - 1;
    return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + "…";
  }

  private int slotOf(String partition) {
    return Math.floorMod(partition.hashCode(), erasedNanos.length);
  }

  /** Forgets the failures of a partition, also those of its calls that are still running. */
  public synchronized void erase(String partition) {
    erasedNanos[slotOf(partition)] = ticker.nanos();
    retain(other -> !other.equals(partition));
  }

  /** Forgets the failures of all other partitions. */
  public synchronized void retain(Predicate<String> partitions) {
    byMethod.values().forEach(calls -> calls.removeIf(call -> !partitions.test(call.partition())));
    byMethod.values().removeIf(List::isEmpty);
    kept = byMethod.values().stream().mapToInt(List::size).sum();
  }

  /** Returns the failures; those of each method with the oldest first. */
  public synchronized List<FailedCall> all() {
    return byMethod.values().stream().flatMap(List::stream).toList();
  }
}
