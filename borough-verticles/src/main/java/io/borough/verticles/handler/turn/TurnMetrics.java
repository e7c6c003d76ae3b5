package io.borough.verticles.handler.turn;

import io.borough.verticles.handler.turn.Activation.End;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What a node's actors have done, for its metrics. Any thread. */
public final class TurnMetrics {
  private final LongAdder turns = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder replays = new LongAdder();
  private final LongAdder waiting = new LongAdder();
  private final LongAdder activations = new LongAdder();
  private final AtomicLong actors = new AtomicLong();
  private final Map<End, LongAdder> ends = new EnumMap<>(End.class);
  private final Set<Open> open = ConcurrentHashMap.newKeySet(); // at most one for each active partition

  /** A turn whose future has not completed. Equal to itself alone. */
  static final class Open {
    private final long sinceNanos = System.nanoTime();
  }

  public TurnMetrics() {
    for (End why : End.values()) {
      ends.put(why, new LongAdder());
    }
  }

  /** Notes that an actor is called for a turn; to be passed to {@link #ended(Open)} when its future has completed. */
  Open begun() {
    Open turn = new Open();
    turns.increment();
    open.add(turn);
    return turn;
  }

  void ended(Open turn) {
    open.remove(turn);
  }

  void failed() {
    failures.increment();
  }

  void read() {
    reads.increment();
  }

  void replayed() {
    replays.increment();
  }

  void queued(int more) {
    waiting.add(more);
  }

  void activated() {
    activations.increment();
    actors.incrementAndGet();
  }

  void ended(End why) {
    ends.get(why).increment();
    actors.decrementAndGet();
  }

  /** Returns how often actors were called for a turn. */
  public long turns() {
    return turns.sum();
  }

  /** Returns how many turns have failed, without those that their actors refused. */
  public long failures() {
    return failures.sum();
  }

  /** Returns how many requests actors have answered by reading. */
  public long reads() {
    return reads.sum();
  }

  /** Returns how many requests got the stored reply of an earlier one. */
  public long replays() {
    return replays.sum();
  }

  /** Returns how many requests wait for their turn now. */
  public long waiting() {
    return waiting.sum();
  }

  /** Returns for how many whole seconds the oldest open turn has run; 0 when there is none. */
  public long oldestSeconds() {
    return oldestSeconds(System.nanoTime());
  }

  long oldestSeconds(long nowNanos) {
    return TimeUnit.NANOSECONDS.toSeconds(
        open.stream().mapToLong(turn -> nowNanos - turn.sinceNanos).max().orElse(0));
  }

  /** Returns how many actors there are now. */
  public long actors() {
    return actors.get();
  }

  /** Returns how many actors were made. */
  public long activations() {
    return activations.sum();
  }

  /** Returns how many actors were evicted because they had no requests. */
  public long idle() {
    return ends.get(End.IDLE).sum();
  }

  /** Returns how many actors were evicted because another node leads, or this one in another term. */
  public long moved() {
    return ends.get(End.LEADERSHIP_LOST).sum();
  }

  /** Returns how many actors were evicted because a turn has failed or was not applied. */
  public long spoilt() {
    return ends.get(End.FAILED).sum();
  }

  /** Returns how many actors were evicted because somebody wrote to their partition directly. */
  public long overwritten() {
    return ends.get(End.WRITTEN_DIRECTLY).sum();
  }

  /** Returns how many actors were undeployed. */
  public long undeployed() {
    return ends.get(End.UNDEPLOYED).sum();
  }
}
