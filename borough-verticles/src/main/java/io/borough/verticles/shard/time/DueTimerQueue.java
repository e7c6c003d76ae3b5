package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.message.StorageMessages.DueTimers;
import io.borough.impl.message.StorageMessages.DueTimersRequest;
import io.borough.impl.message.StorageMessages.TimerRange;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The due timers of one shard by partition. The store has them by time alone, where one partition's backlog lies before
 * the timers of all others.
 *
 * <p>A cursor, the front, passes each timer once. For each partition this queue keeps the next few timers, and the
 * range in which the front has passed further ones. That range is read again when the partition needs more. The store
 * reports the timers that are set behind the front.
 *
 * <p>Partitions take turns, each with one batch at a time. They wait in three lines, which take turns too: those that
 * have had no batch yet, those that have had one, and those whose last batch was refused.
 *
 * <p>Thread: the event loop. Bounds: {@link #MAX_PARTITIONS}, at which the front waits; each partition keeps an equal
 * share of {@link #SHARED_TIMERS}, and {@link #MIN_PARTITION_TIMERS} at least.
 */
final class DueTimerQueue {
  static final int MAX_PARTITIONS = 4_096;
  static final int PAGE_TIMERS = 2_048;
  private static final int SHARED_TIMERS = 4_096;
  private static final int MIN_PARTITION_TIMERS = 4;
  private static final int MAX_PARTITION_TIMERS = 512;
  /** After so many refusals in a row a partition's timers are read again, because they may have been cancelled. */
  private static final int REFUSALS_PER_READ = 10;

  private final int maxPartitions = Probes.limit("the partitions with due timers", MAX_PARTITIONS, 3);
  private final int pageTimers = Probes.limit("the due timers of a page", PAGE_TIMERS, 2);
  private final ShardId shard;
  private final Map<String, Backlog> backlogs = new LinkedHashMap<>();
  private final Set<Backlog> drained = new LinkedHashSet<>(); // with an unread range, and no timer in memory
  private final ArrayDeque<Backlog> newcomers = new ArrayDeque<>(); // ready for their first batch
  private final ArrayDeque<Backlog> served = new ArrayDeque<>(); // ready for a further one
  private final ArrayDeque<Backlog> refused = new ArrayDeque<>(); // ready for another attempt
  private final List<ArrayDeque<Backlog>> lines = List.of(newcomers, served, refused);
  private int nextLine;
  private int retries; // the batches that the line of the refused may still begin
  private DueTimer front = DueTimer.firstAt(0);
  private long readUpToMs;

  /** The due timers of one partition. */
  private static final class Backlog {
    private final String partition;
    private final TreeSet<DueTimer> timers = new TreeSet<>();
    private TimerRange unread; // null when the front has passed no others
    private int taken; // the timers of its open batch
    private int refusals; // of its batches, in a row
    private boolean ready;
    private boolean wasServed;

    Backlog(String partition) {
      this.partition = partition;
    }

    void addUnread(TimerRange range) {
      unread = unread == null ? range : unread.span(range);
    }
  }

  DueTimerQueue(ShardId shard) {
    this.shard = shard;
  }

  boolean isEmpty() {
    return backlogs.isEmpty();
  }

  /** Returns the number of timers in memory and in open batches. */
  int size() {
    return backlogs.values().stream().mapToInt(each -> each.timers.size() + each.taken).sum();
  }

  /** Returns the latest time that a timer in this queue may have. */
  long readUpToMs() {
    return readUpToMs;
  }

  /** Returns the request that moves the front towards a time, or null when it is there or has to wait. */
  DueTimersRequest readFront(long nowMs) {
    if (nowMs < readUpToMs || backlogs.size() >= maxPartitions) {
      return null;
    }
    readUpToMs = nowMs;
    return new DueTimersRequest(shard, front, nowMs, pageTimers, true);
  }

  /** Returns whether the front has more timers before it, and capacity for the partitions of a whole page. */
  boolean mayCatchUp() {
    return front.atMs() <= readUpToMs && backlogs.size() <= maxPartitions - pageTimers;
  }

  /** Returns the request for more timers of the partition that has needed some for longest, or null. */
  DueTimersRequest readBacklog() {
    if (drained.isEmpty()) {
      return null;
    }
    Backlog next = drained.iterator().next();
    drained.remove(next);
    drained.add(next); // behind the others, in case this page has none of its timers
    return new DueTimersRequest(shard, next.unread.first(), next.unread.last().atMs(), pageTimers, false);
  }

  /** Takes the reply to a request. One request is open at a time. */
  void add(DueTimersRequest request, DueTimers page) {
    if (request.watches()) {
      moveFront(page);
    }
    fill(request.from(), page);
    List.copyOf(backlogs.values()).forEach(this::file);
  }

  /** Notes that a request has failed. */
  void failed(DueTimersRequest request) {
    if (request.watches()) {
      front = DueTimer.firstAt(0); // the store may have reported timers in the reply that is lost
    }
  }

  private void moveFront(DueTimers page) {
    DueTimer missed = DueTimer.firstAt(page.missedMs());
    DueTimer next = missed.isBefore(front) ? missed : page.next();
    for (TimerRange range : page.added()) {
      if (range.first().isBefore(front) && !addUnread(range) && range.first().isBefore(next)) {
        next = range.first();
      }
    }
    for (DueTimer timer : page.timers()) {
      if (!addUnread(new TimerRange(timer, timer))) {
        next = timer.isBefore(next) ? timer : next;
        break;
      }
    }
    front = next;
  }

  /** Returns false when there is no capacity for another partition. */
  private boolean addUnread(TimerRange range) {
    String partition = range.first().partition();
    Backlog backlog = backlogs.size() < maxPartitions ? backlogs.computeIfAbsent(partition, Backlog::new)
        : backlogs.get(partition);
    if (backlog != null) {
      backlog.addUnread(range);
    }
    return backlog != null;
  }

  /** Takes a page's timers into memory, for every partition whose unread range begins within the page. */
  private void fill(DueTimer from, DueTimers page) {
    Map<String, Backlog> filling = new HashMap<>();
    for (Backlog each : backlogs.values()) {
      if (each.unread != null && !each.unread.first().isBefore(from) && each.unread.first().isBefore(page.next())) {
        filling.put(each.partition, each);
      }
    }
    int share = SHARED_TIMERS / Math.max(1, backlogs.size());
    int capacity = Probes.limit("the due timers of a partition in memory",
        Math.max(MIN_PARTITION_TIMERS, Math.min(MAX_PARTITION_TIMERS, share)), 1);
    for (DueTimer timer : page.timers()) {
      Backlog backlog = filling.get(timer.partition());
      if (backlog == null || timer.isBefore(backlog.unread.first()) || backlog.unread.last().isBefore(timer)) {
        continue;
      }
      if (backlog.timers.size() < capacity) {
        backlog.timers.add(timer);
      } else {
        backlog.unread = new TimerRange(timer, backlog.unread.last());
        filling.remove(timer.partition());
      }
    }
    for (Backlog each : filling.values()) {
      each.unread = each.unread.last().isBefore(page.next()) ? null : new TimerRange(page.next(), each.unread.last());
    }
  }

  /** Puts a partition where its state says, after a change. */
  private void file(Backlog backlog) {
    if (backlog.timers.isEmpty() && backlog.unread != null) {
      drained.add(backlog);
      return;
    }
    drained.remove(backlog);
    if (backlog.taken > 0 || backlog.ready) {
      return;
    }
    if (backlog.timers.isEmpty()) {
      backlogs.remove(backlog.partition);
    } else {
      backlog.ready = true;
      (backlog.refusals > 0 ? refused : backlog.wasServed ? served : newcomers).add(backlog);
    }
  }

  /** Sets how many batches the partitions whose last one was refused may begin from now on. */
  void allowRetries(int batches) {
    retries = batches;
  }

  /** Returns whether a partition may begin a batch. */
  boolean hasReady() {
    return readyForMany() > 0 || mayBegin(refused);
  }

  private boolean mayBegin(ArrayDeque<Backlog> line) {
    return !line.isEmpty() && (line != refused || retries > 0);
  }

  /** Returns the number of partitions that wait for a batch which may have several timers. */
  int readyForMany() {
    return newcomers.size() + served.size();
  }

  /**
   * Removes the oldest timers of the next partition that is ready; only one when its last batch was refused. The
   * partition gets no other batch until {@link #ended} or {@link #refused}.
   */
  List<DueTimer> take(int limit) {
    ArrayDeque<Backlog> line;
    do {
      line = lines.get(nextLine);
      nextLine = (nextLine + 1) % lines.size();
    } while (!mayBegin(line));
    retries -= line == refused ? 1 : 0;
    Backlog backlog = line.remove();
    assert backlog.ready && backlog.taken == 0 && !backlog.timers.isEmpty()
        || broken("a partition begins a batch with " + backlog.taken + " open timers of " + backlog.timers.size());
    List<DueTimer> batch = new ArrayList<>();
    while (batch.size() < (line == refused ? 1 : limit) && !backlog.timers.isEmpty()) {
      batch.add(backlog.timers.pollFirst());
    }
    backlog.ready = false;
    backlog.wasServed = true;
    backlog.taken = batch.size();
    file(backlog);
    return batch;
  }

  /**
   * Ends a partition's batch.
   *
   * @param left those of its timers that have to be fired again
   */
  void ended(List<DueTimer> batch, List<DueTimer> left) {
    Backlog backlog = backlogOf(batch);
    for (DueTimer timer : batch) {
      if (backlog.timers.remove(timer)) { // it was read again meanwhile: the store knows whether its turn has set it
        backlog.addUnread(new TimerRange(timer, timer));
      }
    }
    backlog.timers.addAll(left);
    backlog.taken = 0;
    backlog.refusals = 0;
    file(backlog);
  }

  /** Ends a partition's batch of which no timer has an outcome. */
  void refused(List<DueTimer> batch) {
    Backlog backlog = backlogOf(batch);
    backlog.timers.addAll(batch);
    backlog.taken = 0;
    if (++backlog.refusals % Probes.limit("the refused batches between two reads", REFUSALS_PER_READ, 1) == 0) {
      backlog.addUnread(new TimerRange(backlog.timers.first(), backlog.timers.last()));
      backlog.timers.clear();
    }
    file(backlog);
  }

  private Backlog backlogOf(List<DueTimer> batch) {
    Backlog backlog = backlogs.get(batch.get(0).partition());
    assert backlog != null && backlog.taken == batch.size() && !backlog.ready
        || broken("a batch of " + batch.size() + " timers ends in shard " + shard + ", but is not open");
    return backlog;
  }
}
