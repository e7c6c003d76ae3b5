package io.borough.verticles.shard.task;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Backoff;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.TaskChange;
import io.borough.impl.message.task.TaskMessages;
import io.borough.impl.message.task.TaskMessages.EndTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.message.task.TaskMessages.TaskTurnEnded;
import io.borough.impl.probe.Probes;
import io.borough.verticles.shard.term.LedTerm;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Has the outcomes of one shard's tasks run their turns.
 *
 * <p>A new outcome goes to its turn from memory, so that a task usually costs two entries of the log. It is stored when
 * that turn fails, or has not taken effect within {@link #PATIENCE_NANOS}: then the function is not called again after
 * a change of leaders, and a slow partition does not keep the slots of others. Stored outcomes have a queue.
 *
 * <p>A partition has a few turns open, which are pipelined. The cursor skips the stored outcomes of a partition that
 * has enough in memory, and returns to them after its pass, when that partition needs more.
 *
 * <p>Thread: the event loop. Bounds: the slots of attempts for new outcomes; {@link #MAX_STORED} for stored ones, and
 * {@link #MAX_STORED_BYTES} and a page.
 */
final class OutcomeTurns {
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int OPEN_TURNS = 8; // of a partition
  private static final int MAX_STORED = 2_048; // beyond half of them, a partition gets only one
  private static final int MAX_STORED_BYTES = 1 << 20; // likewise; long names and failures reach this bound first
  private static final int MAX_PARTITION_STORED = 128;
  private static final int PAGE = 512;
  private static final long TURN_MS = 60_000; // to wait for other turns of the partition, and to run for 30 s
  private static final Backoff AGAIN = new Backoff(20, 1_000); // after a turn could not begin, or had no outcome

  private final long patienceNanos = Probes.limit("the nanoseconds of an unstored outcome", PATIENCE_NANOS, 2_000_000);
  private final int openTurns = Probes.limit("the open turns of a partition's outcomes", OPEN_TURNS, 1);
  private final int maxStored = Probes.limit("the stored outcomes in memory", MAX_STORED, 2);
  private final LedTerm led;
  private final TaskMetrics metrics;
  private final QueueCursor cursor;
  private final Map<String, Backlog> backlogs = new HashMap<>();
  private final Set<Outcome> unstored = new LinkedHashSet<>(); // the oldest first
  private int stored; // outcomes from the queue that are in memory
  private int storedBytes;
  private TaskPosition nextPass = TaskPosition.END;

  /** The outcomes of one partition that are in memory. */
  private static final class Backlog {
    private final Set<Outcome> waiting = new LinkedHashSet<>();
    private final Map<Long, StoredTask> starts = new HashMap<>(); // the tasks of the waiting and the open outcomes
    private int open;
    private int stored;
    private int refusals; // in a row
    private TaskPosition skipped = TaskPosition.END;
  }

  /** The outcome of one task. */
  private static final class Outcome {
    private final StoredTask task;
    private final long addedNanos;
    private final Promise<Void> safe = Promise.promise();
    private Buffer encoded; // null when the store has it

    Outcome(StoredTask task, Buffer encoded, long addedNanos) {
      this.task = task;
      this.encoded = encoded;
      this.addedNanos = addedNanos;
    }
  }

  OutcomeTurns(LedTerm led, TaskMetrics metrics) {
    this.led = led;
    this.metrics = metrics;
    this.cursor = new QueueCursor(led, TaskMessages.OUTCOMES, this::proceed);
  }

  QueueCursor cursor() {
    return cursor;
  }

  /** Returns for how long the oldest stored outcome has been due, up to a bound; 0 if none is due. */
  long lateMs(long longestWaitMs) {
    TaskPosition first = nextPass;
    for (Backlog backlog : backlogs.values()) {
      first = first.min(backlog.skipped);
      for (StoredTask task : backlog.starts.values()) {
        first = task.ended() ? first.min(task.position()) : first;
      }
    }
    return Math.max(cursor.lateMs(longestWaitMs), Math.min(longestWaitMs, led.tasksMs() - first.atMs()));
  }

  /** Takes a new outcome. Completes when the outcome has taken effect or is stored, and after the term. */
  Future<Void> add(StoredTask task, Buffer encoded) {
    Outcome outcome = new Outcome(task, encoded, led.nanos());
    unstored.add(outcome);
    enqueue(backlogOf(task), outcome);
    return outcome.safe.future();
  }

  /** Stores the outcomes that have waited too long. */
  void poll() {
    assert stored == backlogs.values().stream().mapToInt(each -> each.stored).sum()
        || broken("the stored outcomes are miscounted as " + stored);
    assert backlogs.values().stream().allMatch(each -> each.open == openTurns
        || each.open > 0 && each.open < openTurns && each.waiting.isEmpty())
        || broken("an outcome waits although its partition may open another turn");
    long now = led.nanos();
    unstored.stream().takeWhile(each -> now - each.addedNanos > patienceNanos).toList().forEach(this::store);
    proceed();
  }

  void end() {
    List.copyOf(unstored).forEach(each -> each.safe.tryComplete());
    unstored.clear();
  }

  /** Reads the stored outcomes that are due. */
  void proceed() {
    if (!cursor.isReading() && !cursor.isDue()) {
      cursor.include(nextPass);
      nextPass = TaskPosition.END;
    }
    if (stored < maxStored && storedBytes < MAX_STORED_BYTES && cursor.isDue()) {
      cursor.read(Math.min(Probes.limit("the outcomes of a page", PAGE, 1), maxStored - stored), page -> {
        if (page != null) { // otherwise at the next poll
          page.forEach(due -> addStored(due.task()));
          proceed();
        }
      });
    }
  }

  private void addStored(StoredTask task) {
    Backlog backlog = backlogOf(task);
    boolean isHalfFull = stored >= maxStored / 2 || storedBytes >= MAX_STORED_BYTES / 2;
    if (backlog.starts.containsKey(task.started()) || backlog.stored >= (isHalfFull ? 1 : MAX_PARTITION_STORED)) {
      backlog.skipped = backlog.skipped.min(task.position());
    } else {
      stored++;
      storedBytes += task.heapBytes();
      backlog.stored++;
      assert stored <= maxStored || broken(stored + " stored outcomes are in memory");
      enqueue(backlog, new Outcome(task, null, 0));
    }
  }

  private Backlog backlogOf(StoredTask task) {
    return backlogs.computeIfAbsent(task.partition(), partition -> new Backlog());
  }

  private void enqueue(Backlog backlog, Outcome outcome) {
    backlog.starts.put(outcome.task.started(), outcome.task);
    backlog.waiting.add(outcome);
    beginTurns(backlog);
  }

  private void beginTurns(Backlog backlog) {
    while (backlog.open < openTurns && !backlog.waiting.isEmpty() && led.isCurrent()) {
      Outcome next = backlog.waiting.iterator().next();
      backlog.waiting.remove(next);
      backlog.open++;
      runTurn(backlog, next);
    }
  }

  private void runTurn(Backlog backlog, Outcome outcome) {
    led.<TaskTurnEnded>ask(new EndTask(led.shard(), outcome.task, outcome.encoded), TURN_MS).onComplete(ended -> {
      if (ended.failed()) {
        led.after(AGAIN.delayMs(backlog.refusals++), () -> refused(backlog, outcome));
        return;
      }
      backlog.refusals = 0;
      if (ended.result().failure() != null) {
        storeFailure(outcome, ended.result().failure()).onComplete(written -> close(backlog, outcome));
      } else {
        metrics.turnEnded(ended.result().tookEffect());
        metrics.note(outcome.task, 0);
        close(backlog, outcome);
      }
    });
  }

  private void refused(Backlog backlog, Outcome outcome) {
    if (outcome.encoded != null && led.isCurrent()) {
      runTurn(backlog, outcome);
      return;
    }
    if (outcome.task.ended()) { // any other comes to the cursor by its new position
      backlog.skipped = backlog.skipped.min(outcome.task.position());
    }
    close(backlog, outcome);
  }

  private Future<Void> storeFailure(Outcome outcome, String text) {
    StoredTask task = outcome.task;
    int before = task.ended() ? task.failures() : 0;
    TaskChange failure = new TaskChange.NoteFailure(task.key(), task.started(), true, before + 1, text,
        StoredTimer.pauseMs(before, led.random()));
    metrics.turnFailed();
    metrics.note(task, before + 1);
    unstored.remove(outcome);
    return led.writeUntilApplied(task.partition(),
        outcome.encoded == null ? List.of(failure) : List.of(storing(outcome), failure));
  }

  private void store(Outcome outcome) {
    unstored.remove(outcome);
    Backlog backlog = backlogOf(outcome.task);
    boolean waited = backlog.waiting.remove(outcome);
    Probes.reached("an outcome is stored while its turn is open", !waited);
    if (waited) { // the partition has open turns, whose end looks at its backlog again
      backlog.starts.remove(outcome.task.started());
    }
    led.writeUntilApplied(outcome.task.partition(), List.of(storing(outcome))).onComplete(written -> {
      outcome.encoded = null;
      outcome.safe.tryComplete();
    });
  }

  private static TaskChange storing(Outcome outcome) {
    return new TaskChange.StoreOutcome(outcome.task.key(), outcome.task.started(), outcome.encoded);
  }

  /** Forgets an outcome whose turn was open. */
  private void close(Backlog backlog, Outcome outcome) {
    assert led.checkThread();
    assert backlog.open > 0 && backlog.open <= openTurns && backlogs.get(outcome.task.partition()) == backlog
        || broken("a turn of an outcome ends in a backlog that is forgotten or has " + backlog.open + " open turns");
    unstored.remove(outcome);
    backlog.starts.remove(outcome.task.started());
    backlog.open--;
    if (outcome.task.ended()) {
      stored--;
      storedBytes -= outcome.task.heapBytes();
      backlog.stored--;
    }
    assert backlog.stored >= 0 && backlog.stored <= Math.min(stored, backlog.open + backlog.waiting.size())
        || broken("a partition's stored outcomes are miscounted as " + backlog.stored);
    if (backlog.stored == 0) {
      nextPass = nextPass.min(backlog.skipped);
      backlog.skipped = TaskPosition.END;
    }
    beginTurns(backlog);
    if (backlog.open == 0) {
      backlogs.remove(outcome.task.partition(), backlog);
    }
    outcome.safe.tryComplete();
    proceed();
  }
}
