package io.borough.verticles.simulation.workload.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.feed.FeedWrites.Step;
import io.borough.verticles.simulation.workload.feed.FeedWrites.Write;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads one feed of {@link FeedWrites} on node after node, and keeps a copy of its entries. Between any two of its
 * cursors the feed has exactly the changes of the writes that the later cursor adds, whole and in order.
 */
final class FeedReader {

  private final Users users;
  private final FeedWrites writes;
  private final String name;
  private final boolean byPrefix;
  private final ChangeOptions options;
  private final List<Stretch> stretches = new ArrayList<>();
  private final List<Change> pending = new ArrayList<>(); // of a write that is not whole yet
  private final Map<String, Map<String, Entry>> copy = new TreeMap<>();
  private Stretch stretch; // null within a snapshot, and before the feed has a position
  private ChangeStream stream;
  private int openings; // the streams of former ones may still call their handlers
  private int compactions;

  /** What a feed has delivered since it began or started over. */
  private static final class Stretch {
    private final List<ChangeCursor> cursors = new ArrayList<>();
    private final Map<String, TreeMap<Long, List<Change>>> changes = new TreeMap<>(); // by partition and revision
    private int laterWrite = Integer.MAX_VALUE; // the index of the first write that began after the feed had started
    private boolean followsSnapshot;

    ChangeCursor last() {
      return cursors.get(cursors.size() - 1);
    }
  }

  /** Creates a reader of a partition or a prefix, which has not begun. */
  FeedReader(Users users, FeedWrites writes, String name, boolean byPrefix, ChangeOptions options) {
    this.users = users;
    this.writes = writes;
    this.name = name;
    this.byPrefix = byPrefix;
    this.options = options;
  }

  /** Returns a reader that resumes after one of this reader's cursors, usually the first. */
  FeedReader replay() {
    FeedReader again = new FeedReader(users, writes, name, byPrefix,
        new ChangeOptions(options).setSnapshot(false).setStartOver(false));
    List<ChangeCursor> all = stretches.stream().flatMap(each -> each.cursors.stream()).toList();
    again.begin(all.get(users.random().nextInt(3) > 0 ? 0 : users.random().nextInt(all.size())));
    return again;
  }

  /** Has the next opening begin anew. */
  void forget() {
    close();
    stretch = null;
    copy.clear();
  }

  void close() {
    openings++;
    pending.clear();
    if (stream != null) {
      stream.close();
    }
  }

  /** Resumes on a node, and stalls after so many items. */
  Future<Void> open(Borough node, long items) {
    int own = openings + 1;
    close();
    List<Write> earlier = writes.all().stream().filter(write -> write.revision > 0 && has(write.partition)).toList();
    ChangeOptions from = new ChangeOptions(options).setAfter(stretch == null ? null : stretch.last());
    ChangeStream opened = byPrefix ? node.changes(name, from) : node.partition(name).changes(from);
    if (own != openings) { // this thread was preempted
      return opened.close();
    }
    stream = opened;
    boolean fromNow = stretch == null && !options.isSnapshot();
    opened.pause().fetch(items).exceptionHandler(cause -> ifOpen(own, () -> failed(node, cause)));
    (fromNow ? opened.started() : Future.succeededFuture()).onSuccess(started -> ifOpen(own, () -> {
      if (fromNow) {
        begin(opened.cursor());
        stretch.laterWrite = writes.all().size();
        assertThat(earlier).as("the writes before %s", this).allMatch(write -> includes(stretch.last(), write));
      }
      opened.handler(change -> ifOpen(own, () -> take(change)));
    }));
    return Future.succeededFuture();
  }

  private void ifOpen(int opening, Runnable task) {
    if (opening == openings) {
      task.run();
    }
  }

  private void begin(ChangeCursor cursor) {
    stretch = new Stretch();
    stretch.cursors.add(cursor);
    stretches.add(stretch);
  }

  private void failed(Borough node, Throwable cause) {
    ErrorCode code = Failures.of(cause).code();
    if (code == ErrorCode.COMPACTED && !options.isStartOver()) {
      compactions++;
      forget();
      open(node, Long.MAX_VALUE);
    } else if (code != ErrorCode.STOPPED && code != ErrorCode.NOT_STARTED) {
      users.cluster().world().fail(new AssertionError(this + " has failed: " + cause, cause));
    }
  }

  private void take(Change change) {
    if (change.kind() == Kind.SNAPSHOT_BEGIN) {
      assertThat(stretch == null || options.isStartOver()).as("%s may begin a snapshot", this).isTrue();
      compactions += stretch == null ? 0 : 1;
      stretch = null;
      copy.clear();
    } else if (change.kind() == Kind.SNAPSHOT_END) {
      begin(stream.cursor());
      stretch.followsSnapshot = true;
    } else if (!change.isMark()) {
      pending.add(change);
    }
    if (change.last()) {
      pending.forEach(this::apply);
      pending.clear();
      if (stretch != null) {
        stretch.cursors.add(ChangeCursor.parse(stream.cursor().toString()));
      }
    }
  }

  private void apply(Change change) {
    Map<String, Entry> entries = copy.computeIfAbsent(change.partition(), first -> new TreeMap<>());
    String key = String.valueOf(change.key());
    if (!has(change.partition()) || change.key() != null && !options.getRange().contains(change.key())
        || change.kind() == Kind.EXPIRED && entries.containsKey(key) && entries.get(key).expiresAt() == null) {
      throw new AssertionError(this + " must not have " + change);
    }
    switch (change.kind()) {
      case PUT -> entries.put(key, new Entry(change.key(), change.value(), change.revision(), change.expiresAt()));
      case CLEAR -> entries.values().removeIf(entry -> change.range().contains(entry.key()));
      case DROPPED -> entries.clear();
      default -> entries.remove(key);
    }
    if (stretch != null) {
      TreeMap<Long, List<Change>> known = stretch.changes.computeIfAbsent(change.partition(), first -> new TreeMap<>());
      if (stretch.last().includes(change.partition(), change.revision())
          || known.higherKey(change.revision()) != null) {
        throw new AssertionError(this + " has delivered " + change + " twice or too late");
      }
      known.computeIfAbsent(change.revision(), first -> new ArrayList<>()).add(change);
    }
  }

  boolean has(String partition) {
    return byPrefix ? partition.startsWith(name) : partition.equals(name);
  }

  private static boolean includes(ChangeCursor cursor, Write write) {
    return cursor.includes(write.partition, write.revision);
  }

  boolean hasStarted() {
    return stretch != null;
  }

  /** Returns whether the reader has been told of a write, if its options ask for that. */
  boolean isToldOf(Write write) {
    return !has(write.partition) || !options.isProgress() && write.seenWith(options).isEmpty()
        || hasStarted() && includes(stretch.last(), write);
  }

  /** Returns whether the feed's cursor has passed a write, also without telling the reader. */
  boolean hasPassed(Write write) {
    return includes(stream.cursor(), write);
  }

  /** Returns how often the feed has lost its position. */
  int compactions() {
    return compactions;
  }

  /** Checks that the copy has what a scan of a partition has found, if the feed has begun with a snapshot. */
  void checkCopy(String partition, List<Entry> scanned) {
    assertThat(hasStarted()).as("%s has started", this).isTrue();
    if (stretch.followsSnapshot && has(partition)) {
      assertThat(List.copyOf(copy.getOrDefault(partition, Map.of()).values())).as("%s in %s", partition, this)
          .isEqualTo(scanned.stream().filter(entry -> options.getRange().contains(entry.key())).map(entry ->
              new Entry(entry.key(), options.isValues() ? entry.value() : null, entry.revision(), entry.expiresAt()))
              .toList());
    }
  }

  /**
   * Checks all that was delivered, once no write is under way.
   *
   * @param times those of the writes that other readers have got, by partition and revision
   * @return the number of writes
   */
  int check(Map<String, Instant> times) {
    Probes.reached("a feed's reader loses its position", compactions > 0);
    int count = 0;
    for (Stretch each : stretches) {
      for (String partition : FeedWrites.PARTITIONS.stream().filter(this::has).toList()) {
        Map<Long, List<Change>> got = each.changes.getOrDefault(partition, new TreeMap<>());
        got.forEach((revision, changes) -> {
          Instant time = changes.get(0).time();
          assertThat(time).isEqualTo(times.computeIfAbsent(partition + " " + revision, first -> time));
        });
        count += got.size();
        check(each, partition, new HashMap<>(got));
      }
    }
    return count;
  }

  private void check(Stretch read, String partition, Map<Long, List<Change>> left) {
    List<List<Step>> unanswered = new ArrayList<>();
    for (Write write : writes.all().stream().filter(each -> each.partition.equals(partition)).toList()) {
      if (write.revision == 0) {
        unanswered.add(write.refused ? List.of() : write.seenWith(options));
      } else if ((write.index >= read.laterWrite || !includes(read.cursors.get(0), write))
          && includes(read.last(), write)) {
        List<Change> got = left.remove(write.revision);
        assertThat(got == null ? List.of() : got.stream().map(Step::of).toList())
            .as("revision %d of %s in %s", write.revision, partition, this).isEqualTo(write.seenWith(options));
      }
    }
    for (List<Change> got : left.values()) {
      if (!got.stream().allMatch(change -> change.kind() == Kind.EXPIRED && change.requestId() == null)
          && !unanswered.remove(got.stream().map(Step::of).toList())) {
        throw new AssertionError(this + " has changes that no write has made: " + got);
      }
    }
  }

  @Override
  public String toString() {
    return "the feed of " + name + (byPrefix ? "* in " : " in ") + options.getRange();
  }
}
