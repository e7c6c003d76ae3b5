package io.borough.impl.view;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.error.ErrorCode;
import io.borough.error.UnavailableException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.feed.SnapshotProgress;
import io.borough.impl.probe.Probes;
import io.borough.impl.schema.OldForms;
import io.borough.impl.service.ActorCalls;
import io.borough.impl.topology.OwnPartitions;
import io.borough.info.ViewInfo;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Follows the feed of one view, and stores its rows, until a write finds another head. One step at a time takes changes
 * from the queue, calls the function on a worker, and writes the rows together with the cursor. A step that fails
 * leaves its changes in the queue, and is repeated.
 *
 * <p>Thread: the keeper's context.
 */
final class ViewFollower {
  /** How many revisions the feed may pass without a change of the view before its cursor is stored. */
  static final long CHECKPOINT_REVISIONS = 64;

  private static final EscapingLog LOG = new EscapingLog(ViewFollower.class);
  private static final Backoff RETRIES = new Backoff(100, 4_000);
  private static final long PAUSE_MS = 10; // between two writes, so that the changes of that time share one
  private static final long HEARTBEAT_MS = 750;
  private static final long CHECKPOINT_MS = 1_000;
  private static final long QUIET_CHECKPOINT_MS = 60_000;
  private static final long RECHECK_MS = 2_000;
  private static final long CHECK_TIMEOUT_MS = 15_000; // a feed waits five seconds for a replica that is down
  private static final long MAX_FUNCTION_MS = 250; // then the rows that are made so far are stored
  private static final int MAX_MESSAGE_CHARS = 1_000;

  private final Context context;
  private final ViewHost host;
  private final ViewDeclaration declared;
  private final ViewStore store;
  private final ChangeStream feed;
  private final ChangeQueue queue;
  private final Consumer<Throwable> overloaded;
  private final long stepBytes;
  private final Promise<Void> ended = Promise.promise();
  private final LogLimiter skipWarnings = new LogLimiter(1, Duration.ofMinutes(1));
  private ViewHead head;
  private int stepChanges = ChangeQueue.MAX_STEP_CHANGES;
  private int failures; // in a row
  private boolean busy; // a step runs, or the pause behind it
  private boolean calling; // the function, or the reads for its rows
  private long writtenNanos;
  private Future<Boolean> check = Future.succeededFuture(); // whether the stored cursor has left the history
  private ChangeCursor checked; // the position at the last check
  private long checkedNanos;
  private ChangeCursor compacted; // a stored cursor that has left it, or null
  private volatile boolean closed; // also read by the worker

  /**
   * The results of the function for the first items of a step.
   *
   * @param rows null for an item that has none: a clear, a drop, or a skipped put
   * @param failure of the item behind them; null when the function has not failed
   */
  private record Results(List<EntryRows> rows, Throwable failure) {}

  /**
   * Begins to follow. The head names this node.
   *
   * @param overloaded takes the failure of each step that is refused with {@code OVERLOADED}
   */
  ViewFollower(Context context, ViewHost host, ViewDeclaration declared, ViewStore store, ViewHead head,
      boolean fromSnapshot, Consumer<Throwable> overloaded) {
    this.overloaded = overloaded;
    this.context = context;
    this.host = host;
    this.declared = declared;
    this.store = store;
    this.head = head;
    this.stepBytes = host.stepBytes();
    this.writtenNanos = host.ticker().nanos();
    this.checkedNanos = writtenNanos;
    ChangeCursor from = fromSnapshot ? null : head.isBuilding() ? head.progress() : head.cursor();
    if (from != null && head.isBuilding()) {
      Probes.reached("a view's build continues under another follower");
      LOG.info("the view " + declared.name() + ", version " + declared.version() + ", continues its build");
    }
    ChangeOptions options = declared.scope().options().setInterleaved(true).setStartOver(true);
    this.feed = host.feed(declared.scope(), from == null ? options.setSnapshot(true) : options.setAfter(from));
    this.queue = new ChangeQueue(feed, declared.scope(), from);
    this.busy = true;
    this.calling = true;
    feed.exceptionHandler(this::end).handler(this::changed);
    new RowCheck(context, host, declared).run(head, false).onSuccess(misread -> {
      calling = false;
      if (misread == null) {
        step();
      } else {
        LOG.warn(misread.message());
        stayStuck(misread);
      }
    });
  }

  /** Adds no rows to those that the function has not made. The repeated write keeps other nodes from taking over. */
  private void stayStuck(ViewInfo.Failure row) {
    if (!closed) {
      failures++;
      ViewInfo.Failure counted = new ViewInfo.Failure(row.partition(), row.key(), row.message(), failures);
      store.write(store.partition().batch(), head.stuck(counted)).onFailure(this::end).onSuccess(stored -> {
        head = stored;
        Contexts.setTimer(context, RETRIES.delayMs(failures - 1), later -> stayStuck(row));
      });
    }
  }

  /** Returns a future that fails with the feed's failure, and succeeds when another node follows or after a close. */
  Future<Void> ended() {
    return ended.future();
  }

  ViewHead head() {
    return head;
  }

  /** Returns the age of the oldest change that is read and not stored. */
  long lagMs() {
    Change first = queue.first();
    long sinceMs = head.isBuilding() ? head.timeMs()
        : first == null || first.time() == null ? Long.MAX_VALUE : first.time().toEpochMilli();
    return Math.max(0, host.clock().wallMs() - sinceMs);
  }

  void close() {
    end(null);
  }

  private void end(Throwable cause) {
    if (!closed) {
      closed = true;
      feed.close();
      ended.complete(null, cause);
    }
  }

  /** Called twice a second: shows other nodes that a slow step is alive, or stores a cursor that has moved on. */
  void tick() {
    if ((calling || head.isBuilding() && head.failure() == null) && host.msSince(writtenNanos) >= HEARTBEAT_MS) {
      writtenNanos = host.ticker().nanos();
      store.partition().batch().expect(ViewLayout.HEAD, head.revision()).put(ViewLayout.HEARTBEAT, Buffer.buffer())
          .write(); // a failure costs at most a takeover
    } else if (!busy && queue.size() == 0 && !head.isBuilding() && queue.positionAfter(0) != null) {
      checkpointIfDue(queue.positionAfter(0));
    }
  }

  /**
   * Stores the position of an idle view. That moves the feeds by one revision, so few revisions are rarely a reason:
   * idle views would wake each other. But a few large writes can fill the history, and a restart of the replicas
   * empties it without any write. A read finds out both.
   */
  private void checkpointIfDue(ChangeCursor position) {
    ChangeCursor stored = head.cursor();
    long revisions = position.revisionsSince(stored);
    long pauseMs = revisions >= CHECKPOINT_REVISIONS ? CHECKPOINT_MS : QUIET_CHECKPOINT_MS;
    if (stored.equals(compacted) || revisions > 1 && host.msSince(writtenNanos) >= pauseMs) {
      busy = true;
      compacted = null;
      write(store.partition().batch(), head.at(position, host.clock().wallMs()), 0).onComplete(this::stepped);
    } else if (check.isComplete()
        && (revisions > 1 && !position.equals(checked) || revisions > 0 && host.msSince(checkedNanos) >= RECHECK_MS)) {
      checked = position;
      checkedNanos = host.ticker().nanos();
      check = new ViewProbe(host, declared.scope(), context)
          .isCompacted(stored, Deadline.after(host.ticker(), CHECK_TIMEOUT_MS))
          .onSuccess(lost -> compacted = lost ? stored : null);
    }
  }

  private void changed(Change change) {
    if (closed) {
      return;
    }
    queue.add(change);
    if (!busy && queue.size() > 0) {
      busy = true;
      context.runOnContext(later -> step()); // behind the rest of the feed's page
    }
  }

  private void step() {
    List<ChangeQueue.Item> items = closed ? List.of() : queue.next(stepChanges);
    busy = !items.isEmpty();
    if (busy) {
      (items.get(0).isMark() ? mark(items.get(0)) : apply(items)).onComplete(this::stepped);
    }
  }

  /** Begins a build, or serves its rows. The same write removes the generation that is replaced. */
  private Future<Void> mark(ChangeQueue.Item item) {
    boolean begins = item.change().kind() == Change.Kind.SNAPSHOT_BEGIN;
    long replaced = begins ? head.builds().building() : head.builds().served();
    WriteBatch batch = store.partition().batch();
    if (replaced != ViewHead.NONE) {
      batch.clear(ViewLayout.generation(replaced));
    }
    return write(batch, begins ? head.building() : head.switched(item.after(), host.clock().wallMs()), 1)
        .onSuccess(written -> LOG.info("the view " + declared.name() + ", version " + declared.version()
            + (begins ? ", is being built from a snapshot" : ", is built")));
  }

  private Future<Void> apply(List<ChangeQueue.Item> items) {
    long generation = head.written();
    boolean[] endsWrite = new boolean[items.size()]; // the worker must not read what this context still changes
    for (int i = 0; i < endsWrite.length; i++) {
      endsWrite[i] = items.get(i).endsWrite();
    }
    calling = true;
    Set<String> written = items.stream().map(ChangeQueue.Item::change).filter(each -> each.kind() == Change.Kind.PUT)
        .map(Change::partition).collect(Collectors.toSet());
    Future<Results> called = declared.forms().of(written, context)
        .compose(forms -> context.executeBlocking(() -> call(items, endsWrite, generation, forms), false));
    return called.compose(results -> {
      List<ChangeQueue.Item> done = items.subList(0, results.rows().size());
      List<ChangeQueue.Item> taken = results.failure() == null ? done : ChangeQueue.wholeWrites(done);
      if (taken.isEmpty()) {
        return closed ? Future.<Void>succeededFuture() : failed(items.get(done.size()), results.failure());
      }
      List<EntryRows> rows = results.rows().subList(0, taken.size());
      RowBatch batch = new RowBatch(store, generation, stepBytes);
      return batch.load(rows.stream().filter(Objects::nonNull).map(EntryRows::sourceKey).distinct().toList())
          .compose(loaded -> fill(batch, taken, rows, 0))
          .compose(count -> batch.toBatch().compose(writes -> write(writes,
              batch.countedIn(headAt(queue.positionAfter(count))), count)));
    }).andThen(done -> calling = false);
  }

  /**
   * Returns the head after a write of rows. A progress names no partition that the view does not follow, because the
   * erasure of such a partition leaves the view's files alone.
   */
  private ViewHead headAt(ChangeCursor position) {
    if (!head.isBuilding()) {
      return head.at(position, host.clock().wallMs());
    }
    SnapshotProgress progress = position instanceof SnapshotProgress all ? all.naming(head.scope()::includes) : null;
    return head.stuck(null)
        .withProgress(progress == null || progress.toString().length() > host.progressBytes() ? null : progress);
  }

  /** Calls the function until it fails, or its results are enough for a write. Thread: a worker. */
  private Results call(List<ChangeQueue.Item> items, boolean[] endsWrite, long generation,
      Map<String, OldForms> forms) {
    Deadline enough = Deadline.after(host.ticker(), MAX_FUNCTION_MS);
    List<EntryRows> results = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < items.size() && bytes < stepBytes && !closed; i++) {
      try {
        results.add(items.get(i).isSkipped() ? null : rowsOf(items.get(i).change(), generation, forms));
      } catch (Throwable e) { // also an Error of the application's, such as a missing class
        return new Results(results, e);
      }
      bytes += results.get(i) == null ? 0 : results.get(i).bytes();
      if (endsWrite[i] && (bytes >= stepBytes / 2 || enough.hasPassed())) {
        break;
      }
    }
    return new Results(results, null);
  }

  private EntryRows rowsOf(Change change, long generation, Map<String, OldForms> forms) {
    if (clearedBy(change) != null) {
      return null;
    }
    boolean hasRows = change.kind() == Change.Kind.PUT
        && OwnPartitions.isFollowed(declared.scope().prefix(), change.partition(), change.key());
    List<ViewRow> rows;
    try {
      rows = !hasRows ? List.of() : declared.rows(change.partition(),
          new Entry(change.key(), change.value(), change.revision(), change.expiresAt()),
          forms.getOrDefault(change.partition(), OldForms.NONE));
    } catch (Exception e) { // also a checked one, which other languages need not declare
      if (!ActorCalls.skipsUnreadable(declared.function())) {
        throw e;
      }
      if (skipWarnings.allows()) {
        LOG.warn("the view " + declared.name() + " skips an entry of " + change.partition(), e);
      }
      return EntryRows.skipped(generation, failureAt(change, e, 1), host.options());
    }
    return EntryRows.of(generation, change.partition(), change.key(), rows, declared.scope().totals(),
        declared.amounts(), host.options());
  }

  private static KeyRange clearedBy(Change change) {
    return change.kind() == Change.Kind.DROPPED ? KeyRange.all()
        : change.kind() == Change.Kind.CLEAR ? change.range() : null;
  }

  /** Adds items to a batch until it is full, and returns how many it has whole. A clear may need further batches. */
  private Future<Integer> fill(RowBatch batch, List<ChangeQueue.Item> items, List<EntryRows> rows, int from) {
    for (int i = from; i < items.size(); i++) {
      if (i > 0 && (items.get(i - 1).endsWrite() ? batch.isHalfFull() : batch.isFull())) {
        return Future.succeededFuture(i);
      }
      Change change = items.get(i).change();
      KeyRange cleared = clearedBy(change);
      if (cleared != null) {
        int at = i;
        return (change.kind() == Change.Kind.DROPPED ? batch.drop(change.partition())
            : batch.clear(change.partition(), cleared))
            .compose(all -> all ? fill(batch, items, rows, at + 1) : Future.succeededFuture(at));
      } else if (rows.get(i) != null) {
        batch.replace(rows.get(i));
      }
    }
    return Future.succeededFuture(items.size());
  }

  /**
   * Skips a value that has been replaced or removed since, because the feed still brings that change. Without this
   * rule, correcting the entry would not help.
   */
  private Future<Void> failed(ChangeQueue.Item item, Throwable cause) {
    Change change = item.change();
    return host.partitions().apply(change.partition()).getEntry(change.key()).compose(present -> {
      if (present != null && present.revision() == change.revision() && present.value().equals(change.value())) {
        return stuck(change, cause);
      }
      item.skip();
      return head.failure() == null ? Future.succeededFuture() : write(store.partition().batch(), head.stuck(null), 0);
    });
  }

  private static ViewInfo.Failure failureAt(Change change, Throwable cause, int attempts) {
    String message = cause.toString();
    return new ViewInfo.Failure(change.partition(), change.key() == null ? Buffer.buffer() : change.key(),
        message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS)), attempts);
  }

  private Future<Void> stuck(Change change, Throwable cause) {
    failures++;
    if (head.failure() == null) {
      LOG.warn("the view " + declared.name() + " is stuck at an entry of " + change.partition(), cause);
    }
    return store.write(store.partition().batch(), head.stuck(failureAt(change, cause, failures))).map(stored -> {
      head = stored;
      return null;
    });
  }

  private Future<Void> write(WriteBatch batch, ViewHead next, int items) {
    return closed ? Future.succeededFuture() : store.write(batch, next).map(stored -> {
      head = stored;
      failures = 0;
      writtenNanos = host.ticker().nanos();
      stepChanges = Math.min(ChangeQueue.MAX_STEP_CHANGES, stepChanges + stepChanges / 8 + 1);
      queue.remove(items);
      return null;
    });
  }

  private void stepped(AsyncResult<Void> step) {
    Throwable cause = step.cause();
    Change first = queue.first();
    if (closed || ViewStore.has(cause, ErrorCode.REVISION_MISMATCH)) {
      close(); // also when a write of this follower was applied without a reply: the keeper reads the head again
    } else if (ViewStore.has(cause, ErrorCode.BATCH_TOO_LARGE) && stepChanges > 1) { // of the sources that were read
      stepChanges = Math.max(1, stepChanges / 8);
      step();
    } else if (cause instanceof UnavailableException || cause instanceof UnknownOutcomeException) {
      if (ViewStore.has(cause, ErrorCode.OVERLOADED)) {
        overloaded.accept(cause);
      }
      failures++;
      pause();
    } else if (cause != null && first != null && !first.isMark()) {
      stuck(first, cause).onSuccess(shown -> pause()).onFailure(this::end);
    } else if (cause != null) {
      end(cause);
    } else {
      pause();
    }
  }

  private void pause() {
    if (failures == 0 && (queue.size() >= stepChanges || head.isBuilding())) {
      context.runOnContext(later -> step());
    } else {
      Contexts.setTimer(context, failures == 0 ? PAUSE_MS : RETRIES.delayMs(failures - 1), now -> step());
    }
  }
}
