package io.borough.workflows.impl.engine;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.TaskResult;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.Flow;
import io.borough.workflows.Step;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.borough.workflows.WorkflowStatus.OpenStep;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.Inbox;
import io.borough.workflows.impl.NamedSteps;
import io.borough.workflows.impl.ReplayedRun;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepMatching;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.StepRow.State;
import io.borough.workflows.impl.StoredUndo;
import io.borough.workflows.impl.engine.Replay.NewStep;
import io.borough.workflows.impl.inferred.InferredRun;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A run in memory, and what its events do to it. A turn reports one event, calls {@link #advance}, and writes the
 * changes. An event is stored whether or not the code fits the run. A method that refuses an event does so before it
 * changes anything.
 *
 * <p>Thread: one, without I/O and without a clock.
 */
public final class Run<I, R> implements ReplayedRun {
  public static final String INPUT = "input";
  public static final String RESULT = "result";
  public static final int MAX_VALUE_BYTES = 256 << 10; // of the input, and of the result

  private static final int RUN_BYTES = 2_000; // of the heap, for the objects of a run and of its actor
  private static final int STEP_BYTES = 1_000; // likewise, with the step's names, digests and arguments
  private static final Duration LONGEST_WAIT = Duration.ofDays(36_500);

  final WorkflowCode<I, R> code;
  public final Supplier<I> input; // decodes a new object for each replay
  public final RunRow row;
  public final List<StepRow> steps = new ArrayList<>();
  public final Inbox inbox = new Inbox();
  private final List<StepRow> stepsOfMethod = new ArrayList<>();
  private final List<StepRow> open = new ArrayList<>(); // the steps that need an outcome
  private Function<Class<?>, String> storedNames = tasks -> null;
  private InferredRun inferred; // null until a run that is not named needs it
  private int lastUndone = Integer.MAX_VALUE;
  private Changes<I, R> changes = new Changes<>();

  /** What a turn has to write, besides the run's own row. */
  public static final class Changes<I, R> {
    public final Set<StepRow> rows = new LinkedHashSet<>();
    /** The steps whose task, message or timer is to be created. */
    public final List<NewStep> begun = new ArrayList<>();
    /** The steps that have ended without their task or timer, which is to be cancelled. */
    public final List<StepRow> abandoned = new ArrayList<>();
    final List<StepRow> cancelledChildren = new ArrayList<>();
    public boolean endsDeadline;
    public boolean reportsToParent;
    public Map<String, Long> unreadSignals = Map.of(); // of the round with which the run ends in this turn
    public R result;
    public I nextInput; // of the round that is to replace this one
  }

  /**
   * The turn in which a run advances.
   *
   * @param check throws when the turn could not begin a step
   */
  public record Moment(Instant now, long revision, Consumer<NewStep> check) {}

  /** Takes a stored run. The entries have its steps and signals by their keys, and perhaps others. */
  public Run(WorkflowCode<I, R> code, Supplier<I> input, RunRow row, SortedMap<String, Buffer> entries) {
    this.code = code;
    this.input = input;
    this.row = row;
    entries.forEach(inbox::load);
    SavedRuns.stepsIn(entries).forEach(this::append);
  }

  /** Returns the row of a new run. */
  public static RunRow rowOfNew(WorkflowCode<?, ?> code, String id, Instant now) {
    RunRow row = new RunRow(id, code.versions().getLast(), now);
    row.named = true;
    row.level = RunRow.LEVEL_13;
    row.idsByPosition = true;
    row.deadline = code.deadline() == null ? null : after(now, code.deadline());
    return row;
  }

  /** Returns a later time in whole milliseconds, as timers have them. */
  public static Instant after(Instant from, Duration wait) {
    Duration bounded = wait.isNegative() ? Duration.ZERO : wait.compareTo(LONGEST_WAIT) > 0 ? LONGEST_WAIT : wait;
    return from.plus(bounded).plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
  }

  public static HandlerException noRun() {
    return new HandlerException(404, "NO_RUN", "the partition has no run: none was started, or it has been cleared");
  }

  private void append(StepRow step) {
    steps.add(step);
    if (step.undoes == 0) {
      step.place = stepsOfMethod.size();
      stepsOfMethod.add(step);
    } else {
      step(step.undoes).isUndoBegun = true;
      lastUndone = step.detached ? lastUndone : step.undoes;
    }
    if (step.needsOutcome()) {
      open.add(step);
    } else if (step.signal != 0) {
      inbox.takenBy(step);
    }
  }

  /** Sets what returns the stored name of an interface of tasks, or null if that is not known. */
  public Run<I, R> withStoredNames(Function<Class<?>, String> names) {
    storedNames = names;
    return this;
  }

  /** Returns the stored name of a task, or null if it is not known. */
  String storedNameOf(Class<?> tasks, DescribedCall<?> call) {
    String name = storedNames.apply(tasks);
    return name == null ? null : name + "." + call.method();
  }

  /** Returns the matching of a new replay. */
  StepMatching newMatching() {
    if (row.named) {
      return new NamedSteps(stepsOfMethod);
    } else if (inferred == null) {
      inferred = new InferredRun(this, code.forInferredRun(() -> row.reading(input)));
    }
    return inferred.newMatching();
  }

  @Override
  public RunRow row() {
    return row;
  }

  @Override
  public Inbox inbox() {
    return inbox;
  }

  public StepRow step(int number) {
    return steps.get(number - 1);
  }

  @Override
  public List<StepRow> stepsOfMethod() {
    return stepsOfMethod;
  }

  public List<StepRow> open() {
    return open;
  }

  /** Returns the number of the succeeded step whose undo began last, or a number above those of all steps. */
  int lastUndone() {
    return lastUndone;
  }

  long outcomeBytes() {
    long bytes = 0;
    for (StepRow step : steps) {
      bytes += step.outcomeBytes;
    }
    return bytes;
  }

  /** Estimates the memory of the run. An outcome counts twice, because its step may also keep it decoded. */
  public long heapBytes() {
    long bytes = RUN_BYTES + inbox.waitingBytes() + (inferred == null ? 0 : inferred.heapBytes());
    for (StepRow step : steps) {
      bytes += STEP_BYTES + 2L * step.outcomeBytes + (step.undo == null ? 0 : step.undo.bytes())
          + (step.report == null ? 0 : step.report.length());
    }
    return bytes;
  }

  /** Returns the bytes of the arguments that this turn has to write so far. */
  long unsentBytes() {
    return changes.begun.stream().mapToLong(NewStep::argumentBytes).sum();
  }

  @Override
  public boolean isUnsent(StepRow step) {
    return changes.begun.stream().anyMatch(each -> each.row() == step);
  }

  @Override
  public boolean hasStopped() {
    return row.failure != null;
  }

  public boolean hasCommitted() {
    return steps.stream().anyMatch(step -> step.kind == Kind.COMMIT);
  }

  /** Returns whether the method has continued, and the next round has not begun. */
  public boolean isBetweenRounds() {
    return row.state == WorkflowState.RUNNING && open.isEmpty();
  }

  private boolean awaitsOnlyDetachedUndos() {
    return open.stream().allMatch(step -> step.detached);
  }

  public Buffer toBuffer() {
    return row.toBuffer(open.stream().map(step -> step.name).toList());
  }

  public WorkflowStatus<R> status(R result) {
    return new WorkflowStatus<>(row.number, row.id, row.version, row.state, result, row.failure, row.blockedBy,
        row.refusedSettlement, open.stream().map(step -> new OpenStep(step.name, step.began, step.until)).toList());
  }

  /** Returns the step that a callback is for, or null when the step is settled or the callback is another step's. */
  public StepRow awaiting(int number, long revision) {
    StepRow step = number >= 1 && number <= steps.size() ? steps.get(number - 1) : null;
    return step != null && step.awaitsWork() && step.revision == revision ? step : null;
  }

  /** Takes the result of a task or a call, which is JSON. */
  public void succeeded(StepRow step, Buffer result, Instant now) {
    end(step, State.SUCCEEDED, now, step.undoes == 0 ? result : null, null);
  }

  /** Takes a refusal. The id is that of a task, or null for a call, which never has had an effect then. */
  public void refused(StepRow step, HandlerException refusal, String taskId, Instant now) {
    boolean uncertain = taskId != null
        && List.of(TaskResult.TOO_MANY_FAILURES, TaskResult.UNUSABLE_RESULT).contains(refusal.reason());
    step.taskId = uncertain ? taskId : step.taskId;
    if (uncertain) {
      mayHaveHadEffect(step, RunRefusals.failureOf(null, refusal), now);
    } else {
      end(step, State.REFUSED, now, null, RunRefusals.failureOf(null, refusal));
    }
  }

  /** Takes the refusal of a child's start. A retried step has kept its failure, and its child may have run before. */
  public void startRefused(StepRow step, HandlerException refusal, Instant now) {
    if (step.failure == null) {
      refused(step, refusal, null, now);
    } else {
      mayHaveHadEffect(step, new WorkflowFailure(null, 500, StepRow.WORK_LOST,
          "its retry was refused with " + refusal.reason(), null), now);
    }
  }

  private void mayHaveHadEffect(StepRow step, WorkflowFailure why, Instant now) {
    if (step.mayGiveUp()) {
      giveUp(step, "after " + why.reason() + ": " + why.message(), now);
    } else {
      end(step, State.UNCERTAIN, now, null, why);
    }
  }

  private void giveUp(StepRow step, String when, Instant now) {
    end(step, State.GAVE_UP, now, null,
        RunRefusals.failureOf(null, new HandlerException(504, Step.GAVE_UP, step + " has given up " + when)));
  }

  /** Keeps the first parts of a child's outcome. */
  void keepReport(StepRow step, String report) {
    step.report = report;
    changes.rows.add(step);
  }

  /** Takes the timer of a step. A turn's time is an estimate, and may lie just before the timer's. */
  public void timeIsUp(StepRow step, Instant now) {
    Instant ended = now.isBefore(step.until) ? step.until : now;
    if (step.mayGiveUp()) {
      abandon(step);
      giveUp(step, "without a result by " + step.until, ended);
    } else {
      end(step, State.SUCCEEDED, ended, null, null);
    }
  }

  /**
   * Takes a {@link Checkup}, and returns whether the run must advance.
   *
   * @param lost the steps whose task or message is gone
   */
  public boolean checkedUp(List<StepRow> lost, Instant now) {
    for (StepRow step : lost) {
      String why = switch (step.kind) {
        case TASK -> "its task was cancelled or replaced, or an import or a rewind has not brought it back";
        case CHILD -> "an import, a rewind, a drop or an erasure has removed its child, or the child's outcome";
        default -> "its answer has become a dead letter, or an import, a rewind or an erasure has left it no message";
      };
      mayHaveHadEffect(step, new WorkflowFailure(null, 500, StepRow.WORK_LOST, why, null), now);
    }
    return catchUp(now);
  }

  /** Ends the waits whose timers are late or gone, and returns whether the run must advance. */
  public boolean catchUp(Instant now) {
    forEachOpen(open.stream().filter(step -> hasCome(step.until, now)).sorted(Comparator.comparing(step -> step.until))
        .toList(), step -> timeIsUp(step, now));
    return !changes.rows.isEmpty() || hasCome(row.deadline, now);
  }

  /** Skips the steps that end meanwhile, as the losers of a race do. */
  private static void forEachOpen(List<StepRow> candidates, Consumer<StepRow> action) {
    for (StepRow step : List.copyOf(candidates)) {
      if (step.state == State.OPEN) {
        action.accept(step);
      }
    }
  }

  private static boolean hasCome(Instant time, Instant now) {
    return time != null && !now.isBefore(time);
  }

  private void end(StepRow step, State outcome, Instant now, Buffer result, WorkflowFailure failure) {
    assert open.contains(step) || step.kind == Kind.SIGNAL && outcome == State.CANCELLED
        || broken("step " + step.number + " is " + step.state + ", and ends again as " + outcome);
    step.end(outcome, now, result, failure);
    if (!step.needsOutcome()) {
      open.remove(step);
    }
    changes.rows.add(step);
    if (step.hasOutcome() && !hasStopped()) {
      decideRace(now);
    }
  }

  /** Ends the step of {@link Flow#first} if one of its rivals has an outcome, and returns whether it did. */
  private boolean decideRace(Instant now) {
    StepRow race = open.stream().filter(step -> step.kind == Kind.FIRST).findFirst().orElse(null); // it is awaited
    List<StepRow> rivals = race == null ? List.of() : race.rivals.stream().map(this::step).toList();
    StepRow winner = rivals.stream().filter(StepRow::hasOutcome)
        .reduce((earliest, next) -> next.hasEndedBefore(earliest) ? next : earliest).orElse(null);
    if (winner != null) {
      assert rivals.stream().noneMatch(rival -> rival.hasOutcome() && rival.hasEndedBefore(winner))
          || broken("step " + winner.number + " wins against an earlier one");
      race.winner = winner.number;
      race.rivals = List.of();
      end(race, State.SUCCEEDED, winner.ended, null, null);
      forEachOpen(rivals.stream().filter(step -> !step.hasEffect()).toList(), loser -> cancelStep(loser, now));
    }
    return winner != null;
  }

  private void cancelStep(StepRow step, Instant now) {
    abandon(step);
    end(step, State.CANCELLED, now, null, step.failure);
  }

  private void cancelChild(StepRow step) {
    if (step.kind == Kind.CHILD) {
      changes.cancelledChildren.add(step);
    }
  }

  /** Keeps the task or timer of an open step from ending it. A message cannot be recalled; its answer is ignored. */
  private void abandon(StepRow step) {
    boolean isUnsent = changes.begun.removeIf(each -> each.row() == step);
    if (!isUnsent && step.state == State.OPEN && (step.kind == Kind.TASK || step.until != null)) {
      changes.abandoned.add(step);
    }
  }

  /** Takes a signal, and returns its number. */
  public int signal(String name, Buffer value) {
    if (hasStopped() || row.state.hasEnded()) {
      throw ended();
    }
    return inbox.add(name, value);
  }

  HandlerException ended() {
    return new HandlerException(409, "RUN_ENDED",
        row.state.hasEnded() ? "the run has ended as " + row.state : "the run is being undone");
  }

  /** Takes a cancellation, and returns whether it changes anything. */
  public boolean cancel(Instant now) {
    if (row.state.hasEnded() && !row.cancelled) {
      throw ended();
    } else if (hasCommitted()) {
      throw new HandlerException(409, "RUN_COMMITTED", "the run has committed, and can no longer be cancelled");
    } else if (hasStopped()) {
      return false;
    }
    row.cancelled = true;
    stop(new WorkflowFailure(null, 409, "CANCELLED", "the run was cancelled", null), now);
    return true;
  }

  /** Stops the run at its deadline, which must not be void. */
  public void deadlinePassed(Instant now) {
    stop(new WorkflowFailure(null, 504, "DEADLINE_PASSED", "the run has not ended by " + row.deadline, null), now);
  }

  private void stop(WorkflowFailure failure, Instant now) {
    assert !hasStopped() && row.ended == null || broken("a run stops that has stopped or ended");
    row.failure = failure;
    endDeadline();
    forEachOpen(open, step -> {
      if (!step.hasEffect()) {
        cancelStep(step, now);
      } else if (step.mayGiveUp()) {
        step.undoable &= !isUnsent(step);
        abandon(step);
        giveUp(step, "because its run has stopped with " + failure.reason(), now);
      } else {
        cancelChild(step);
      }
    });
  }

  /** Ends an open run at once, without undoing anything. */
  void terminate(WorkflowFailure failure, Instant now) {
    for (StepRow step : List.copyOf(open)) {
      cancelChild(step);
      cancelStep(step, now);
    }
    endDeadline();
    row.failure = failure;
    row.cancelled = false;
    row.blockedBy = null;
    row.ended = now;
    row.state = WorkflowState.FAILED;
    changes.unreadSignals = recordUnreadSignals();
  }

  /**
   * Adds the signals that end unread with this round to the row, and returns their counts. Those that wait pass to the
   * next round, if there is one. This needs no replay, since the method of a run that has stopped may fit it no longer.
   */
  public Map<String, Long> recordUnreadSignals() {
    Map<String, Long> unread = row.ended != null ? inbox.waitingCounts() : new TreeMap<>();
    stepsOfMethod.stream().filter(step -> step.signal != 0 && row.unreadWaits.contains(step.number))
        .forEach(wait -> unread.merge(wait.givenName(), 1L, Long::sum));
    row.unreadWaits.clear();
    unread.forEach((name, count) -> row.unreadSignals.merge(name, count, Long::sum));
    return unread;
  }

  /** Begins the work of a step that needs an operator again. Its ids stay, because its name and its cause do. */
  void reopen(NewStep again, Moment at) {
    StepRow step = again.row();
    step.end(State.OPEN, null, null, step.kind == Kind.CHILD ? step.failure : null);
    step.began = at.now();
    step.revision = at.revision();
    if (row.named && step.undoes != 0) { // its method may have been unknown
      step.method = StepRow.methodOf(step.kind, step(step.undoes).service, again.call());
    }
    changes.rows.add(step);
    changes.begun.add(again);
    if (hasStopped()) {
      cancelChild(step);
    }
  }

  private void endDeadline() {
    changes.endsDeadline |= row.deadline != null;
    row.deadline = null;
  }

  /** Takes the payload of a settlement's timer. One that does not fit changes no step, and is shown in the status. */
  public void settle(Buffer payload, Instant now) {
    String name = null;
    try {
      SettledOutcome.Order order = SettledOutcome.read(payload);
      name = order.step();
      SettledOutcome outcome = order.outcome();
      StepRow step = outcome.stepAmong(open, name);
      if (step.revision != order.revision()) {
        throw SettledOutcome.invalid("the step " + name + " has the revision " + step.revision);
      } else if (step.hasEffect() && step.undoes == 0 && outcome.result() != null) {
        requireReadable(step, outcome.result());
      }
      abandon(step);
      step.settled = true;
      row.refusedSettlement = null;
      if (outcome.refusal() != null) {
        cancelChild(step);
        refused(step, outcome.refusal(), null, now);
      } else {
        succeeded(step, step.hasEffect() ? outcome.result() : null, now);
      }
    } catch (HandlerException refusal) {
      row.refusedSettlement = RunRefusals.failureOf(name, refusal);
    }
  }

  /** An outcome is final, so one that the code cannot read would block the run for ever. */
  private void requireReadable(StepRow step, Buffer result) {
    DescribedCall<?> call = Replay.of(this).callOf(step);
    if (call == null && row.named && hasStopped()) {
      return; // its undos do not need the method
    } else if (call == null) {
      throw SettledOutcome.invalid("the result cannot be checked, because the method does not reach " + step);
    }
    try {
      call.requireComplete(result);
    } catch (RuntimeException e) { // whatever Jackson or a constructor throws
      throw SettledOutcome.invalid(step + " cannot have this result: " + e.getMessage());
    }
  }

  /** Does all that the run can do after an event, and returns the changes since the last call. */
  public Changes<I, R> advance(Moment at) {
    if (row.ended == null) {
      proceed(at);
    }
    return takeChanges();
  }

  /**
   * Advances without an event, since the code may have changed.
   *
   * @throws HandlerException the cause, when the run stays blocked as it was. Nothing has changed then
   */
  public Changes<I, R> retry(Moment at) {
    WorkflowFailure blockedBy = row.blockedBy;
    boolean hadStopped = hasStopped();
    proceed(at);
    WorkflowFailure cause = row.blockedBy;
    if (blockedBy != null && cause != null && cause.reason().equals(blockedBy.reason()) && changes.rows.isEmpty()
        && hasStopped() == hadStopped) { // the message may differ at each attempt
      row.blockedBy = blockedBy;
      throw new HandlerException(cause.status(), cause.reason(), "the run is blocked: " + cause.message());
    }
    return takeChanges();
  }

  private Changes<I, R> takeChanges() {
    assert checkRows();
    row.number++;
    if (row.ended != null) {
      reportToParent();
    }
    Changes<I, R> taken = changes;
    changes = new Changes<>();
    return taken;
  }

  private void reportToParent() {
    if (row.parent != null && !row.reported) {
      row.reported = true;
      changes.reportsToParent = true;
    }
  }

  private void proceed(Moment at) {
    if (hasCome(row.deadline, at.now())) { // its timer may be late, or wait behind an earlier one
      deadlinePassed(at.now());
    }
    passSignals(at.now()); // also in a blocked run, where the timeout would otherwise overtake them
    catchUp(at.now());
    row.blockedBy = waitForOperator(false);
    if (row.named && (row.blockedBy != null || hasStopped()) && changes.rows.stream().anyMatch(StepRow::lacksUndo)) {
      keepUndos(Replay.of(this)); // later code may not reach the step any more
    }
    beginDetachedUndos(at);
    while (row.blockedBy == null && !hasStopped()) {
      if (!runMethod(at)) {
        break;
      }
    }
    if (row.blockedBy == null && hasStopped() && awaitsOnlyDetachedUndos()) {
      undoNext(at);
    }
    if (row.blockedBy == null && awaitsOnlyDetachedUndos()) {
      endDeadline(); // the method has ended, and a provider's outage must not undo what it has done instead
      if (hasStopped() && open.stream().allMatch(undo -> step(undo.undoes).state == State.GAVE_UP)) {
        reportToParent(); // whose undos must not wait for that provider either
      }
      row.blockedBy = waitForOperator(true);
    }
    if (row.ended != null) {
      endDeadline();
      row.state = !hasStopped() ? WorkflowState.SUCCEEDED
          : row.cancelled ? WorkflowState.CANCELLED : WorkflowState.FAILED;
      changes.unreadSignals = recordUnreadSignals();
    } else {
      row.state = row.blockedBy != null ? WorkflowState.BLOCKED
          : hasStopped() ? WorkflowState.UNDOING : WorkflowState.RUNNING;
    }
    assert checkProgress();
  }

  /**
   * Gives waiting signals to open steps, and returns whether there were any. The rivals of a named run's race come
   * first, because a sleep may decide the race before a replay claims the signal from another wait.
   */
  private boolean passSignals(Instant now) {
    List<Integer> rivals = open.stream().filter(step -> row.named && step.kind == Kind.FIRST)
        .flatMap(race -> race.rivals.stream()).toList();
    boolean passed = false;
    for (StepRow step : open.stream().sorted(Comparator.comparing(each -> !rivals.contains(each.number))).toList()) {
      step.signal = step.kind == Kind.SIGNAL && step.state == State.OPEN ? inbox.next(step.givenName()) : 0;
      if (step.signal != 0) {
        abandon(step);
        end(step, State.SUCCEEDED, now, null, null);
        hold(step);
        passed = true;
      }
    }
    return passed;
  }

  /** A wait holds its signal before the method asks for it, so that the signal counts for a timeout and in a race. */
  private void hold(StepRow wait) {
    inbox.takenBy(wait);
    wait.holds = row.named;
    row.unreadWaits.add(wait.number);
  }

  /** Gives a wait the signal that another one holds. That holder gets the wait's later signal, or waits again. */
  private void grant(StepRow wait, StepRow holder, Instant now) {
    int claimed = holder.signal;
    int later = wait.signal;
    Instant laterCame = wait.ended;
    inbox.takeBack(holder);
    inbox.takeBack(wait);
    abandon(wait);
    open.remove(wait);
    endWith(wait, claimed, holder.ended);
    holder.holds = false;
    changes.rows.add(holder);
    if (later != 0 && !hasCome(holder.until, laterCame)) {
      endWith(holder, later, laterCame);
    } else if (hasCome(holder.until, now)) {
      holder.end(State.SUCCEEDED, holder.until, null, null);
    } else {
      holder.end(State.OPEN, null, null, null);
      open.add(holder);
      open.sort(Comparator.comparingInt(step -> step.number));
      if (!changes.abandoned.remove(holder)) { // its timer is gone
        changes.begun.add(new NewStep(holder, null, 0));
      }
    }
  }

  /** Decides no race, because another rival may have a claim too. */
  private void endWith(StepRow wait, int signal, Instant came) {
    wait.signal = signal;
    wait.end(State.SUCCEEDED, came.isAfter(wait.began) ? came : wait.began, null, null);
    hold(wait);
    changes.rows.add(wait);
  }

  private WorkflowFailure waitForOperator(boolean detached) {
    for (StepRow step : open) {
      if (step.needsOperator() && step.detached == detached) {
        String why = step.failure.reason() + ": " + step.failure.message();
        String id = step.taskId == null ? "" : " under the id " + step.taskId;
        return step.state == State.UNCERTAIN
            ? Blockage.UNCERTAIN_STEP.at(step.name, step + " may have had its effect" + id
                + ", and must be settled or retried. It has ended with " + why)
            : Blockage.UNDO_REFUSED.at(step.name, step + " must be settled. It was refused with " + why);
      }
    }
    return null;
  }

  /** Replays the method once, and returns whether a new step has ended at once, so that the method can go further. */
  private boolean runMethod(Moment at) {
    Replay<I, R> replay = Replay.of(this);
    boolean goesOn = begin(replay, replay.begun(), at);
    if (!goesOn || !replay.hasReturned() || !open.isEmpty()) {
      keepUndos(replay);
    }
    if (!goesOn) {
      return false;
    } else if (!replay.begun().isEmpty() || replay.result() != null || replay.failure() != null
        || replay.nextInput() != null) {
      replay.reportDoubts(); // only now does something follow from them
    }
    row.unreadWaits.clear();
    row.unreadWaits.addAll(replay.waitsWithUnreadSignal());
    replay.askedWaits().filter(changes.rows::contains).forEach(wait -> wait.holds = false);
    if (replay.claim() != null) {
      grant(replay.claim().waiting(), replay.claim().holder(), at.now());
      return true;
    } else if (replay.failure() != null) {
      stop(replay.failure(), at.now());
      beginDetachedUndos(at);
      return false;
    }
    returnUnreadSignals(replay, at.now());
    if (!replay.hasReturned() || !open.isEmpty()) {
      return decideRace(at.now()) | passSignals(at.now());
    } else if (replay.nextInput() == null) {
      changes.result = replay.result();
      row.ended = at.now();
    } else {
      changes.nextInput = replay.nextInput();
    }
    return false;
  }

  /**
   * Puts the signals that the method has not read back into the inbox. It may still await a wait that has one, so that
   * happens only when another wait or the next round needs the signal. The waits that it has left open end with it.
   */
  private void returnUnreadSignals(Replay<I, R> replay, Instant now) {
    List<StepRow> unread = replay.unreadWaits();
    boolean continues = replay.nextInput() != null;
    for (StepRow wait : unread) {
      boolean isNeeded = row.named
          ? continues || (replay.hasReturned() ? wait.state == State.OPEN
              : open.stream().anyMatch(other -> other.kind == Kind.SIGNAL && other.hasNameOf(wait)))
          : continues && mayPassToNextRound(wait, unread);
      if (isNeeded && (wait.signal != 0 || wait.state == State.OPEN)) {
        inbox.takeBack(wait);
        cancelStep(wait, now);
      }
    }
  }

  /**
   * In an inferred run a program may await a loser after any other wait, and never sees a signal after a later
   * one of its name. So a loser's signal is returned only as the round ends, and only if none has overtaken it.
   */
  private boolean mayPassToNextRound(StepRow loser, List<StepRow> unread) {
    return open.isEmpty() && stepsOfMethod.stream()
        .noneMatch(other -> other.signal > loser.signal && other.hasNameOf(loser) && !unread.contains(other));
  }

  /** Begins the undos of the steps that have given up. Those that do not fit into this turn follow with later ones. */
  private void beginDetachedUndos(Moment at) {
    for (StepRow step : stepsOfMethod) {
      if (step.needsDetachedUndo() && row.blockedBy == null && hasRoom()) {
        beginDetachedUndo(step, at);
        if (row.blockedBy == null && !step.isUndoBegun) {
          step.undoSkipped = true;
          changes.rows.add(step);
        }
      }
    }
  }

  private void beginDetachedUndo(StepRow step, Moment at) {
    if (!row.named) {
      Replay<I, R> replay = Replay.undoing(this, step);
      begin(replay, replay.undo() == null ? List.of() : List.of(replay.undo()), at);
    } else {
      beginNamedUndo(step, at);
    }
  }

  /** An undo that cannot be made waits for an operator, and does not hold up the others. */
  private void beginNamedUndo(StepRow step, Moment at) {
    DescribedCall<?> call = NamedUndos.callOf(this, step);
    StepRow undo = step.newUndo(steps.size() + 1, call);
    List<NewStep> found = List.of(new NewStep(undo, call, call == null ? 0 : call.arguments().length()));
    row.blockedBy = call == null ? null : obstacleTo(found, at);
    undo.detached |= call == null;
    if (row.blockedBy == null) {
      appendAll(found, at);
    }
    if (call == null) {
      abandon(undo);
      refused(undo, NamedUndos.missing(step), null, at.now());
    }
  }

  /** Returns whether this turn may write the arguments of a further undo or retry. */
  boolean hasRoom() {
    return unsentBytes() < Replay.MAX_ARGUMENT_BYTES / 2;
  }

  private void undoNext(Moment at) {
    if (row.named) {
      undoNextStored(at);
      return;
    }
    Replay<I, R> first = Replay.of(this);
    keepUndos(first);
    Replay<I, R> replay = first.withNextUndo();
    while (replay.withNothingToUndo() != null) {
      noteNothingToUndo(replay.withNothingToUndo());
      replay = first.withNextUndo();
    }
    if (begin(replay, replay.undo() == null ? List.of() : List.of(replay.undo()), at) && open.isEmpty()) {
      row.ended = at.now();
    }
  }

  private void undoNextStored(Moment at) {
    if (lastUndone == Integer.MAX_VALUE) {
      keepUndos(Replay.of(this)); // a release may have added an undo since the last event
    }
    for (StepRow step : NamedUndos.pending(this)) {
      if (NamedUndos.needsNone(this, step)) {
        noteNothingToUndo(step);
        continue;
      }
      beginNamedUndo(step, at);
      if (row.blockedBy != null || !awaitsOnlyDetachedUndos()) {
        return;
      }
    }
    row.ended = open.isEmpty() ? at.now() : null;
  }

  /** Begins all steps that a replay has found and returns true, or begins none and blocks the run. */
  private boolean begin(Replay<I, R> replay, List<NewStep> found, Moment at) {
    row.blockedBy = replay.blockage() != null ? replay.blockage() : obstacleTo(found, at);
    if (row.blockedBy == null) {
      appendAll(found, at);
    }
    return row.blockedBy == null;
  }

  private void appendAll(List<NewStep> found, Moment at) {
    for (NewStep each : found) {
      StepRow step = each.row();
      assert checkNew(step);
      step.began = at.now();
      step.revision = at.revision();
      step.until = step.limit == null ? step.until : after(at.now(), step.limit);
      if (step.kind == Kind.COMMIT) {
        step.end(State.SUCCEEDED, at.now(), null, null);
        endDeadline();
      } else {
        changes.begun.add(each);
      }
      append(step);
      changes.rows.add(step);
    }
  }

  /** A named run leaves the undos that do not fit into this turn to later ones. Any other run keeps their digests. */
  private void keepUndos(Replay<I, R> replay) {
    Undos.missing(this, replay).forEach((step, undo) -> {
      boolean fits = StoredUndo.bytesOf(row.named ? changes.rows : steps) + undo.bytes() <= StoredUndo.MAX_BYTES;
      if (undo == StoredUndo.NOTHING) {
        noteNothingToUndo(step);
      } else if (fits || !row.named) {
        step.undo = fits ? undo : undo.withoutArguments();
        step.undoService = row.named ? step.service.getName() : null;
        changes.rows.add(step);
      }
    });
  }

  /** Keeps the decision, as a call would be kept, so that no later code undoes what was never done. */
  private void noteNothingToUndo(StepRow step) {
    step.nothingToUndo = true;
    step.undoable = false;
    changes.rows.add(step);
  }

  /** A step that the turn refuses would fail the turn, which could then not store its event. */
  static WorkflowFailure obstacleTo(List<NewStep> found, Moment at) {
    for (NewStep each : found) {
      try {
        at.check().accept(each);
      } catch (RuntimeException e) {
        return Blockage.FAULTY_CODE.at(each.row().name, each.row() + " cannot begin: " + e.getMessage());
      }
    }
    return null;
  }

  /** Returns why the code would block the run as it is, or else a {@link Blockage#isWarning warning}, or null. */
  public WorkflowFailure check() {
    if (row.named && hasStopped()) {
      return NamedUndos.pending(this).stream()
          .filter(step -> NamedUndos.callOf(this, step) == null && !NamedUndos.needsNone(this, step)).findFirst()
          .map(step -> Blockage.CHANGED_CODE.at(step.name, NamedUndos.missing(step).getMessage())).orElse(null);
    }
    Replay<I, R> replay = hasStopped() ? Replay.of(this).withNextUndo() : Replay.of(this);
    WorkflowFailure finding = replay.blockage() != null ? replay.blockage() : replay.warning();
    return finding != null || hasStopped() ? finding : Undos.firstChange(this, replay.undoable());
  }

  private boolean checkNew(StepRow step) {
    assert step.number == steps.size() + 1 || broken("step " + step.number + " follows step " + steps.size());
    if (step.undoes == 0) {
      return !hasStopped() || broken("step " + step.number + " begins in a run that has stopped");
    }
    StepRow done = step(step.undoes);
    boolean isNext = !row.named ? done.number < lastUndone : steps.stream().skip(done.number).noneMatch(later ->
        later.kind == Kind.COMMIT || later.state == State.SUCCEEDED && later.undoable && !later.isUndoBegun);
    return !done.isUndoBegun && (done.state == State.GAVE_UP
        || done.state == State.SUCCEEDED && hasStopped() && awaitsOnlyDetachedUndos() && isNext)
        || broken("the undo of step " + done.number + ", which is " + done.state + ", begins twice or out of turn");
  }

  /** What a run has left undone must wait for an event. */
  private boolean checkProgress() {
    assert (row.ended != null ? open.isEmpty() && row.blockedBy == null
        : !open.isEmpty() || row.blockedBy != null || changes.nextInput != null)
        || broken("a run is " + row.state + " with " + open.size() + " open steps");
    assert row.deadline == null || !hasStopped() && !hasCommitted() && row.ended == null
        || broken("a run keeps a deadline that is void");
    assert !(row.cancelled && hasCommitted()) || broken("a run has committed, and is cancelled");
    return open.stream().allMatch(step -> step.hasEffect()
        || !hasStopped() && (step.kind != Kind.SIGNAL || inbox.next(step.givenName()) == 0))
        || broken("a wait stays open although its signal is there or its run has stopped");
  }

  /** The lists, the inbox and the changes of a turn must agree with the rows. */
  private boolean checkRows() {
    assert open.equals(steps.stream().filter(StepRow::needsOutcome).toList())
        || broken("the " + open.size() + " open steps are not those that need an outcome");
    assert changes.begun.stream().map(NewStep::row)
        .allMatch(step -> changes.rows.contains(step) && (step.state == State.OPEN || !step.hasEffect()))
        && changes.abandoned.stream().allMatch(step -> changes.rows.contains(step) && step.state != State.OPEN)
        || broken("a turn begins or cancels work that does not fit its step's row");
    assert changes.result == null && changes.nextInput == null || open.isEmpty() && !hasStopped()
        || broken("a run returns or continues although it has open steps or has stopped");
    return inbox.checkTaken(stepsOfMethod);
  }
}
