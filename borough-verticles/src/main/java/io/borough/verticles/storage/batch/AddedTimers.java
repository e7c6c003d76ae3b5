package io.borough.verticles.storage.batch;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.TimerRange;
import io.borough.impl.probe.Probes;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeyLayout.Expiring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Notes the timers that are set for a time which the reader of due timers has passed. So the reader finds them without
 * going through a backlog again. Only in memory: it changes nothing that a replica stores.
 *
 * <p>The reader first gives {@link #take} the time up to which it will read, and then reads the store. The applier
 * first writes a timer, and then compares the timer with that time. If the write precedes {@code take}, the reader can
 * find the timer in the store. Otherwise the applier sees the reader's time, and notes the timer here.
 *
 * <p>Threads: the one that applies entries, and the reader's. Bound: {@link #MAX_PARTITIONS}.
 */
public final class AddedTimers {
  public static final int MAX_PARTITIONS = 1_024;

  private final List<byte[]> staged = new ArrayList<>(); // the pointers of the entry that is being applied
  private final Map<String, TimerRange> ranges = new HashMap<>(); // this and the fields below are guarded by this
  private long watchedMs = -1;
  private long missedMs; // 0 at first, because the reader may have passed any time in a former database

  /** See {@link io.borough.impl.message.timer.TimerMessages.DueTimers}. */
  public record Taken(List<TimerRange> ranges, long missedMs) {
    public static final Taken NOTHING = new Taken(List.of(), Long.MAX_VALUE);
  }

  /** Notes the pointer of a timer that is about to be written. */
  void stage(byte[] pointer) {
    staged.add(pointer);
  }

  /** Notes that the staged timers can be read. */
  void written() {
    if (!staged.isEmpty()) {
      noteStaged();
      staged.clear();
    }
  }

  private synchronized void noteStaged() {
    for (byte[] pointer : staged) {
      if (Expiring.TIMERS.pointerMs(pointer) <= watchedMs) {
        DueTimer timer = KeyLayout.timerOf(pointer);
        Probes.reached("a timer is set for a time that its reader has passed");
        if (ranges.size() < Probes.limit("the partitions with added timers", MAX_PARTITIONS, 1)
            || ranges.containsKey(timer.partition())) {
          ranges.merge(timer.partition(), new TimerRange(timer, timer), TimerRange::span);
        } else {
          missedMs = Math.min(missedMs, timer.atMs());
        }
      }
    }
  }

  /** Returns what was noted since the last call, and notes the timers up to a time from now on. */
  public synchronized Taken take(long upToMs) {
    Taken taken = new Taken(List.copyOf(ranges.values()), missedMs);
    ranges.clear();
    missedMs = Long.MAX_VALUE;
    watchedMs = upToMs;
    return taken;
  }

  /** See {@code StoreMemory.checkAtRest}. */
  boolean checkAtRest() {
    return staged.isEmpty() || broken("the reader of timers is not told of " + staged.size() + " new timers");
  }
}
