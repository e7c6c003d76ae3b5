package io.borough.verticles.shard.timer;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimers;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimerRange;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * <p>A partition with a new timer is <i>promoted</i> to a fourth line, whose batches have places of their own. It
 * brings its oldest timers along, which the front need not have reached. So the timers in memory are always the oldest
 * of their partition, and the front alone guarantees that every timer is found.
 *
 * <p>Thread: the event loop. Bounds: {@link #MAX_PARTITIONS}, at which the front waits, {@link #MAX_PASSING} ahead of
 * the front, and {@link #limitBytes}; each partition keeps an equal share of {@link #SHARED_TIMERS},
 * {@link #MIN_PARTITION_TIMERS} at least, and those that it has brought along.
 */
final class DueTimerQueue {
  static final int MAX_PARTITIONS = 4_096;
  static final int PAGE_TIMERS = 2_048;
  static final int MAX_PASSING = 2_048;
  /** The most timers that a promoted partition brings along. */
  static final int PROMOTED_TIMERS = 32;
  private static final int SHARED_TIMERS = 4_096;
  private static final int MIN_PARTITION_TIMERS = 4;
  private static final int TIMER_BYTES = 160; // in memory, besides the name of its partition
  private static final int MAX_PARTITION_TIMERS = 512;
  /** After so many refusals in a row a partition's timers are read again, because they may have been cancelled. */
  private static final int REFUSALS_PER_READ = 10;
  /** After so many refusals in a row a partition loses its promotion. */
  private static final int PROMOTED_REFUSALS = 3;

  private final int maxPartitions = Probes.limit("the partitions with due timers", MAX_PARTITIONS, 3);
  private final int pageTimers = Probes.limit("the due timers of a page", PAGE_TIMERS, 2);
  private final int maxPassing = Probes.limit("the partitions that pass a backlog", MAX_PASSING, 2);
  private final ShardId shard;
  private final Map<String, Backlog> backlogs = new LinkedHashMap<>();
  private final Set<Backlog> drained = new LinkedHashSet<>(); // with an unread range, and no timer in memory
  private final Set<Backlog> newcomers = new LinkedHashSet<>(); // ready for their first batch
  private final Set<Backlog> served = new LinkedHashSet<>(); // ready for a further one
  private final Set<Backlog> refused = new LinkedHashSet<>(); // ready for another attempt
  private final Set<Backlog> promoted = new LinkedHashSet<>(); // ready, with a new timer
  private final List<Set<Backlog>> lines = List.of(newcomers, served, refused);
  private long maxBytes = Long.MAX_VALUE;
  private long bytes; // of the partitions that the front has added
  private long passingBytes; // of those that a promotion has added
  private int passing; // the number of the latter
  private int nextLine;
  private int retries; // the batches that the line of the refused may still begin
  private DueTimer front = DueTimer.firstAt(0);
  private long readUpToMs;

  /** The due timers of one partition. */
  private static final class Backlog {
    private final String partition;
    private final long bytes; // an estimate
    private final boolean passes; // a promotion has added it
    private final TreeSet<DueTimer> timers = new TreeSet<>();
    private TimerRange unread; // null when the front has passed no others
    private List<DueTimer> taken = List.of(); // its open batch
    private int refusals; // of its batches, in a row
    private Set<Backlog> line; // null unless it is ready for a batch
    private boolean wasServed;
    private boolean isPromoted; // for its next batch
    private boolean wasPromoted; // for its last one
    private boolean reached; // the front relies on it for a timer

    Backlog(String partition, long bytes, boolean passes) {
      this.partition = partition;
      this.bytes = bytes;
      this.passes = passes;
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
    return backlogs.values().stream().mapToInt(each -> each.timers.size() + each.taken.size()).sum();
  }

  /** Returns the latest time that a timer in this queue may have. */
  long readUpToMs() {
    return readUpToMs;
  }

  /** Returns the position of the front. */
  DueTimer front() {
    return front;
  }

  /** Returns whether a timer that becomes due now would wait behind others. */
  boolean isBehind() {
    return readyForMany() > 0 || front.atMs() <= readUpToMs || isFull();
  }

  private boolean isFull() {
    return backlogs.size() - passing >= maxPartitions || bytes >= maxBytes;
  }

  /** Sets the bytes of the partitions at which the front waits. Half as many may pass the front. */
  void limitBytes(long most) {
    maxBytes = most;
  }

  /** Returns the bytes of a partition with so many timers, each of which has a copy of its name. */
  private static long bytesOf(String partition, int timers) {
    return (2L + timers) * (TIMER_BYTES + partition.length());
  }

  /** Notes that another cursor reads up to a time. Returns false when it must not, because the clock was set back. */
  boolean tryReadUpTo(long nowMs) {
    readUpToMs = Math.max(readUpToMs, nowMs);
    return readUpToMs == nowMs;
  }

  /** Returns the request that moves the front towards a time, or null when it is there or has to wait. */
  DueTimersRequest readFront(long nowMs) {
    return isFull() || !tryReadUpTo(nowMs) ? null : new DueTimersRequest(shard, front, nowMs, pageTimers, true);
  }

  /** Returns whether the front has more timers before it, and capacity for the partitions of a whole page. */
  boolean mayCatchUp() {
    return front.atMs() <= readUpToMs && backlogs.size() - passing <= maxPartitions - pageTimers
        && bytes <= maxBytes / 2;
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

  /** Takes what the store has reported to another cursor that watches. */
  void addReported(DueTimers page) {
    DueTimer back = takeReports(page);
    front = back == null ? front : back;
    page.added().stream().map(range -> backlogs.get(range.first().partition())).filter(Objects::nonNull)
        .forEach(this::file);
  }

  /** Notes that a request has failed. */
  void failed(DueTimersRequest request) {
    if (request.watches()) {
      front = DueTimer.firstAt(0); // the store may have reported timers in the reply that is lost
    }
  }

  private void moveFront(DueTimers page) {
    DueTimer back = takeReports(page);
    DueTimer next = back == null ? page.next() : back;
    for (DueTimer timer : page.timers()) {
      if (!addUnread(new TimerRange(timer, timer))) {
        next = timer.isBefore(next) ? timer : next;
        break;
      }
    }
    front = next;
  }

  /** Notes the timers that were set behind the front. Returns where the front must go back to for some, or null. */
  private DueTimer takeReports(DueTimers page) {
    DueTimer back = DueTimer.firstAt(page.missedMs());
    for (TimerRange range : page.added()) {
      if (range.first().isBefore(front) && !addUnread(range) && range.first().isBefore(back)) {
        back = range.first();
      }
    }
    return back.isBefore(front) ? back : null;
  }

  /** Returns false when there is no capacity for another partition. */
  private boolean addUnread(TimerRange range) {
    String partition = range.first().partition();
    Backlog backlog = backlogs.get(partition);
    if (backlog == null && !isFull()) {
      backlog = new Backlog(partition, bytesOf(partition, MIN_PARTITION_TIMERS), false);
      backlogs.put(partition, backlog);
      bytes += backlog.bytes;
    }
    if (backlog != null) {
      backlog.reached = true;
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
    if (!backlog.taken.isEmpty() || backlog.line != null) {
      return;
    }
    if (backlog.timers.isEmpty()) {
      remove(backlog);
    } else {
      backlog.line = backlog.isPromoted ? promoted
          : backlog.refusals > 0 ? refused : backlog.wasServed ? served : newcomers;
      backlog.line.add(backlog);
    }
  }

  private void remove(Backlog backlog) {
    backlogs.remove(backlog.partition);
    if (backlog.passes) {
      passing--;
      passingBytes -= backlog.bytes;
    } else {
      bytes -= backlog.bytes;
    }
    assert !backlogs.isEmpty() || passing == 0 && passingBytes == 0 && bytes == 0
        || broken("a queue without timers counts " + passing + " partitions and " + (bytes + passingBytes) + " bytes");
  }

  /** Returns how many partitions may be promoted now, so that at most a number of them wait. */
  int roomForPromotions(int maxWaiting) {
    return passingBytes >= maxBytes / 2 ? 0 : Math.min(maxWaiting - promoted.size(), maxPassing - passing);
  }

  /** Promotes a partition if it has as many timers in memory as it could bring along. Returns whether it has. */
  boolean promoteIfRead(String partition) {
    Backlog backlog = backlogs.get(partition);
    boolean isRead = backlog != null && backlog.timers.size() >= PROMOTED_TIMERS;
    if (isRead) {
      promote(partition, List.of());
    }
    return isRead;
  }

  /**
   * Lets a partition's next batch pass those of the backlog.
   *
   * @param oldest its oldest due timers without a gap, or none
   */
  void promote(String partition, List<DueTimer> oldest) {
    Backlog backlog = backlogs.get(partition);
    if (backlog == null) {
      Probes.reached("a partition passes the front of the timers", !oldest.isEmpty());
      backlog = new Backlog(partition, bytesOf(partition, oldest.size()), true);
      passingBytes += backlog.bytes;
      backlogs.put(partition, backlog);
      passing++;
      assert passing <= maxPassing || broken(passing + " partitions pass the front of shard " + shard);
    }
    for (DueTimer timer : oldest) {
      if (!backlog.taken.contains(timer)) {
        backlog.timers.add(timer);
      }
    }
    backlog.isPromoted = backlog.refusals < PROMOTED_REFUSALS;
    if (backlog.isPromoted && backlog.line != null && backlog.line != promoted) {
      backlog.line.remove(backlog);
      backlog.line = null;
    }
    file(backlog);
  }

  /** Sets how many batches may be refused again from now on, of the partitions whose last one was refused. */
  void allowRetries(int batches) {
    retries = batches;
  }

  /** Returns whether a partition that is not promoted may begin a batch. */
  boolean hasReady() {
    return readyForMany() > 0 || mayBegin(refused);
  }

  private boolean mayBegin(Set<Backlog> line) {
    return !line.isEmpty() && (line != refused || retries > 0);
  }

  /** Returns the number of partitions that are not promoted, and wait for a batch which may have several timers. */
  int readyForMany() {
    return newcomers.size() + served.size();
  }

  /** Returns the number of promoted partitions that wait for a batch. */
  int readyPromoted() {
    return promoted.size();
  }

  /**
   * Removes the oldest timers of the next partition that is ready; only one when its last batch was refused. The
   * partition gets no other batch until {@link #ended} or {@link #refused}.
   */
  List<DueTimer> take(int limit) {
    Set<Backlog> line;
    do {
      line = lines.get(nextLine);
      nextLine = (nextLine + 1) % lines.size();
    } while (!mayBegin(line));
    retries -= line == refused ? 1 : 0;
    return take(line, line == refused ? 1 : limit);
  }

  /** Does as {@link #take(int)} for the next promoted partition. */
  List<DueTimer> takePromoted(int limit) {
    return take(promoted, limit);
  }

  private List<DueTimer> take(Set<Backlog> line, int limit) {
    Backlog backlog = line.iterator().next();
    line.remove(backlog);
    assert backlog.line == line && backlog.taken.isEmpty() && !backlog.timers.isEmpty() || broken(
        "a partition begins a batch with " + backlog.taken.size() + " open timers of " + backlog.timers.size());
    List<DueTimer> batch = new ArrayList<>();
    while (batch.size() < limit && !backlog.timers.isEmpty()) {
      batch.add(backlog.timers.pollFirst());
    }
    backlog.line = null;
    backlog.wasServed = true;
    backlog.wasPromoted = backlog.isPromoted;
    backlog.isPromoted = false;
    backlog.taken = batch;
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
    backlog.taken = List.of();
    backlog.isPromoted |= backlog.wasPromoted && !left.isEmpty();
    retries += backlog.refusals > 0 && !backlog.wasPromoted ? 1 : 0;
    backlog.refusals = 0;
    file(backlog);
  }

  /** Ends a partition's batch of which no timer has an outcome. */
  void refused(List<DueTimer> batch) {
    Backlog backlog = backlogOf(batch);
    backlog.timers.addAll(batch);
    backlog.taken = List.of();
    backlog.isPromoted = ++backlog.refusals < PROMOTED_REFUSALS && (backlog.isPromoted || backlog.wasPromoted);
    if (!backlog.reached && (passing > maxPassing / 2 || passingBytes > maxBytes / 4)) {
      backlog.timers.clear(); // it makes room for other new timers, and waits for the front
      backlog.unread = null;
    } else if (backlog.refusals % Probes.limit("the refused batches between two reads", REFUSALS_PER_READ, 1) == 0) {
      backlog.addUnread(new TimerRange(backlog.timers.first(), backlog.timers.last()));
      backlog.timers.clear();
    }
    file(backlog);
  }

  private Backlog backlogOf(List<DueTimer> batch) {
    Backlog backlog = backlogs.get(batch.get(0).partition());
    assert backlog != null && backlog.taken == batch && backlog.line == null
        || broken("a batch of " + batch.size() + " timers ends in shard " + shard + ", but is not open");
    return backlog;
  }
}
