package io.borough.verticles.shard.timer;

import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.OldestTimers;
import io.borough.impl.message.timer.TimerMessages.OldestTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimerRange;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the partitions whose timers become due while a {@link DueTimerQueue} is behind, and promotes them there. It
 * reads the oldest timers of each from the partition's own records, so a new timer passes no older one of its
 * partition.
 *
 * <p>This cursor stays near the present. It skips a further backlog, and whatever else it is too slow for. The queue's
 * front finds those timers.
 *
 * <p>Thread: the event loop. Bound: {@link #MAX_FOUND} names, and one page more.
 */
final class PresentCursor {
  /** For so long the cursor works on a burst, and the timers behind that burst wait. */
  static final long PATIENCE_MS = 400;

  private static final int PAGE_TIMERS = 128;
  private static final int MAX_FOUND = 1_024;
  private static final long BURST_MS = 8; // a page of timers within so short a time is a part of a burst
  private static final long MAX_LAG_MS = 5_000;
  private static final long RESUMED_LAG_MS = 1_000; // at which the cursor goes on when it has exceeded the former

  private final int pageTimers = Probes.limit("the new timers of a page", PAGE_TIMERS, 1);
  private final ShardId shard;
  private final DueTimerQueue queue;
  private final Set<String> found = new LinkedHashSet<>(); // partitions with new timers, which are not promoted yet
  private DueTimer position = DueTimer.firstAt(0);
  private long strideMs; // of the last skip; it doubles while a burst goes on
  private boolean active;
  private boolean isDue; // new timers have not been looked for in this round
  private boolean hasMore;

  PresentCursor(ShardId shard, DueTimerQueue queue) {
    this.shard = shard;
    this.queue = queue;
  }

  /** Works during the round if the queue is behind. Otherwise keeps up with its front, which needs no read. */
  void beginRound() {
    active = queue.isBehind();
    isDue = true;
    if (!active) {
      position = queue.front();
      strideMs = 0;
      found.clear();
    }
  }

  /** Returns whether the queue was behind when the round began. */
  boolean isActive() {
    return active;
  }

  /** Returns the request for the next page of new timers, or null. */
  DueTimersRequest readPage(long nowMs) {
    if (!active || !(isDue ? found.size() < MAX_FOUND : hasMore && found.isEmpty()) || !queue.tryReadUpTo(nowMs)) {
      return null;
    }
    isDue = false;
    if (position.atMs() < nowMs - MAX_LAG_MS) {
      position = DueTimer.firstAt(nowMs - RESUMED_LAG_MS);
    }
    return new DueTimersRequest(shard, position, nowMs, pageTimers, true);
  }

  /** Takes the reply to {@link #readPage}. */
  void add(DueTimersRequest request, DueTimers page) {
    queue.addReported(page);
    addReported(request, page);
    page.timers().forEach(timer -> found.add(timer.partition()));
    position = page.next();
    hasMore = position.atMs() <= request.upToMs();
    long latestMs = request.upToMs() - PATIENCE_MS;
    if (hasMore && position.atMs() < latestMs && position.atMs() - page.timers().get(0).atMs() < BURST_MS) {
      strideMs = Math.min(MAX_LAG_MS, Math.max(1, 2 * strideMs));
      position = DueTimer.firstAt(Math.min(latestMs, position.atMs() + strideMs));
    } else {
      strideMs = 0;
    }
  }

  /** Notes the timers that were due when they were set, which the store reports to whichever cursor reads next. */
  void addReported(DueTimersRequest request, DueTimers page) {
    for (TimerRange range : page.added()) {
      if (range.last().atMs() >= request.upToMs() - MAX_LAG_MS && found.size() < MAX_FOUND) {
        found.add(range.last().partition());
      }
    }
  }

  /** Returns the request for the oldest timers of partitions that were found, or null. */
  OldestTimersRequest readOldest() {
    if (!active) {
      return null;
    }
    found.removeIf(queue::promoteIfRead);
    List<String> next = found.stream().limit(Math.max(0, queue.roomForPromotions(pageTimers))).toList();
    return next.isEmpty() ? null
        : new OldestTimersRequest(shard, next, queue.readUpToMs(), DueTimerQueue.PROMOTED_TIMERS);
  }

  /** Takes the reply to {@link #readOldest}. */
  void add(OldestTimersRequest request, OldestTimers oldest) {
    Map<String, List<DueTimer>> timers = oldest.timers().stream().collect(Collectors.groupingBy(DueTimer::partition));
    for (String partition : request.partitions().subList(0, oldest.partitions())) {
      found.remove(partition);
      queue.promote(partition, timers.getOrDefault(partition, List.of()));
    }
  }
}
