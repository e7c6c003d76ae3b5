package io.borough.workflows;

import io.borough.Answer;
import io.borough.KeyRange;
import io.borough.Listing;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.ScanOptions;
import io.borough.ServiceActor;
import io.borough.Subscribers;
import io.borough.Table;
import io.borough.TableDeclaration;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.Value;
import io.borough.ValueDeclaration;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.Inbox;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Checkup;
import io.borough.workflows.impl.engine.ChildMessages;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.RunAction;
import io.borough.workflows.impl.engine.SavedRuns;
import io.borough.workflows.impl.engine.SettledOutcome;
import io.borough.workflows.impl.engine.StepWork;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The base class of a workflow's actor, which is deployed as any service is.
 *
 * <pre>{@code
 * interface Checkout extends Workflow<Purchase, Receipt> {
 *   void approve(Approval approval);
 * }
 *
 * final class CheckoutActor extends WorkflowActor<Purchase, Receipt> implements Checkout {
 *   static final Signal<Approval> APPROVAL = Signal.of("approval", Approval.class);
 *   static final WorkflowDeclaration<Purchase, Receipt> CHECKOUT =
 *       WorkflowDeclaration.named(Purchase.class, Receipt.class, CheckoutActor::run).signals(APPROVAL);
 *
 *   CheckoutActor() {
 *     super(CHECKOUT);
 *   }
 *
 *   static Receipt run(Flow flow, Purchase order) {
 *     flow.call("reserve", Stock.class, "stock/" + order.product(), stock -> stock.reserve(order.count()))
 *         .undo(stock -> stock.add(order.count())).await();
 *     flow.signal(APPROVAL).await();
 *     return flow.callTask("pay", Payments.class, bank -> bank.charge(order.card(), order.cents())).await();
 *   }
 *
 *   public void approve(Approval approval) {
 *     deliver(APPROVAL, approval);
 *   }
 * }
 * }</pre>
 *
 * <p>A subclass may override the methods of {@link Workflow} to check the input or the caller, and then call them. It
 * may declare state other than {@code input}, {@code result}, {@code run}, {@code steps} and {@code signal.*}, which is
 * cleared with the run. Its own timers must call methods, and must not have the ids {@code clear}, {@code version-*},
 * {@code run:*}, {@code step:*}, {@code settle:*} or {@code deadline}. Its own tasks must not have the names of steps
 * as their keys.
 *
 * @param <I> the input
 * @param <R> the result
 */
public abstract class WorkflowActor<I, R extends @Nullable Object> extends ServiceActor implements Workflow<I, R> {
  private static final ValueDeclaration<Buffer> RUN = ValueDeclaration.of(RunRow.VALUE, Codec.buffer(), null);
  private static final TableDeclaration<String, Buffer> STEPS =
      TableDeclaration.of(StepRow.TABLE, Codec.string(), Codec.buffer());

  /**
   * An open run has a timer of its version's name, which keeps code from dropping that version. It runs the {@link
   * Checkup}, and retries a blocked run.
   */
  private static final String VERSION_TIMERS = "version-";
  private static final String OVERDUE_TIMER = VERSION_TIMERS + "overdue"; // a single checkup, also on earlier releases
  private static final String DEADLINE_TIMER = "run:deadline";
  private static final String LEVEL_12_DEADLINE_TIMER = "deadline";
  private static final String CLEAR_TIMER = "clear";
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
  private static final int WATCHER_BYTES = 2 << 20; // several statuses with the largest result

  private final WorkflowDeclaration<I, R> declaration;
  private final Value<I> input;
  private final Value<R> result; // null for Void
  private final Value<Buffer> runRow;
  private final Table<String, Buffer> steps;
  private final Map<Signal<?>, Table<String, ?>> signals = new HashMap<>();
  private final Subscribers<WorkflowStatus<R>> watchers = new Subscribers<>(WATCHER_BYTES);
  private final Subscribers<WorkflowStatus<R>> awaiters = new Subscribers<>(WATCHER_BYTES); // of the end alone
  private final Subscribers<WorkflowStatus<R>> outsiders = new Subscribers<>(WATCHER_BYTES); // see OutsideStatus

  // Null without a run. A turn that changes it also writes, so the actor is evicted if that turn has no effect.
  private transient Run<I, R> run;
  private transient WeakReference<Turn> stoppingTurn; // the last that has written a stopped or ended run, or null

  /**
   * Declares the state and the versions of a workflow.
   *
   * @param declaration a constant
   */
  @SuppressWarnings("this-escape") // an actor's constructor is where declarations belong
  protected WorkflowActor(WorkflowDeclaration<I, R> declaration) {
    this.declaration = declaration;
    input = declareValue(declaration.input.value());
    result = declaration.result == null ? null : declareValue(declaration.result.value());
    runRow = declareValue(RUN);
    steps = declareTable(STEPS);
    declaration.signals.forEach(signal -> signals.put(signal, declareTable(signal.table)));
    declaration.versions.forEach(version -> declareTimer(VERSION_TIMERS + version));
  }

  /** Loads the steps and signals of a run that is open or may be restarted, so that its turns need no reads. */
  @Override
  public final Future<@Nullable Void> activate(ReadTurn state) {
    Buffer stored = runRow.get();
    if (stored == null) {
      weigh(state);
      return Future.succeededFuture();
    }
    RunRow row = RunRow.read(stored);
    SortedMap<String, Buffer> entries = new TreeMap<>();
    Future<?> loaded = row.state.hasEnded() && row.state != WorkflowState.FAILED ? Future.succeededFuture()
        : SavedRuns.collect(state.scan(new ScanOptions().setPrefix(Buffer.buffer(StepRow.KEYS))), entries)
            .compose(read -> signals.isEmpty() ? Future.succeededFuture()
                : SavedRuns.collect(state.scan(new ScanOptions().setPrefix(Buffer.buffer(Inbox.KEYS))), entries));
    return loaded.map(all -> {
      run = runOf(row, entries);
      weigh(state);
      return null;
    });
  }

  /** Tells the node what the run weighs. Few calls follow a run's end, so the node then keeps no actor for it. */
  private void weigh(ReadTurn call) {
    call.weighFields(run == null ? 0 : run.heapBytes(), run != null && !run.row.state.hasEnded());
  }

  @Override
  public Future<@Nullable Void> start(I given) {
    return operation(() -> {
      Buffer json = encode(declaration.input.codec(), given);
      RunRow.Parent parent = ChildMessages.parentOf(turn());
      if (run != null && parent != null) {
        return startChildAgain(parent, given);
      } else if (run != null) {
        if (!isFirstInput(given, json)) {
          throw new HandlerException(409, "OTHER_INPUT", "the partition's run was started with other input");
        }
        return null;
      } else if (json.length() > Run.MAX_VALUE_BYTES) {
        throw Inbox.tooLarge("the input", json, Run.MAX_VALUE_BYTES);
      }
      return startRun(parent, given);
    });
  }

  private boolean isFirstInput(I given, Buffer json) {
    if (run.row.firstInput != null) {
      return Arguments.isDigestOfValue(run.row.firstInput, given);
    }
    I first = input.get();
    return first.equals(given) || declaration.input.codec().encode(first).equals(json);
  }

  private Void startRun(RunRow.Parent parent, I given) {
    input.set(given);
    RunRow row = Run.rowOfNew(declaration.code(), idOfNewRun(), now());
    row.parent = parent;
    boolean keepsKeys =
        parent != null ? ChildMessages.startsChildOfLevel13(turn()) : DescribedCall.givesFormerKeys(turn());
    row.home = keepsKeys ? null : turn().partition();
    row.keepsOrder = DescribedCall.isBeyondRelease14(turn());
    return begin(row, new TreeMap<>(), false);
  }

  /** After a retry or a rewind the parent sends the same start again, and its new step takes the child over. */
  private Void startChildAgain(RunRow.Parent parent, I given) {
    boolean isOwnChild = run.row.parent != null && run.row.parent.partition().equals(parent.partition());
    if (isOwnChild && RunRow.areRoundsOfOneRun(run.row.id, idOfNewRun())) {
      run.row.parent = parent;
      run.row.reported = false;
      return run.row.state.hasEnded() ? writeAfterEnd() : advance();
    } else if (!isOwnChild || !run.row.state.hasEnded()) {
      throw new HandlerException(409, "OTHER_RUN", "the partition " + turn().partition() + " has another run");
    }
    removeRound();
    return startRun(parent, given);
  }

  /** Replaces the run by its next round, which has the stored input and the given entries of signals. */
  private Void beginNextRound(SortedMap<String, Buffer> waiting) {
    RunRow row = Run.rowOfNew(declaration.code(), run.row.idOfNextRound(), now());
    row.number = run.row.number;
    row.round = run.row.round + 1;
    row.firstInput = run.row.firstInput;
    row.parent = run.row.parent;
    row.home = run.row.home;
    row.keepsOrder = run.row.keepsOrder;
    row.unreadSignals.putAll(run.row.unreadSignals);
    boolean isCancelled = run.row.cancelsNextRound;
    removeRound();
    waiting.forEach((key, value) -> turn().put(Buffer.buffer(key), value));
    return begin(row, waiting, isCancelled);
  }

  private void removeRound() {
    turn().cancelTimer(run.row.state.hasEnded() ? CLEAR_TIMER : versionTimer());
    steps.clear();
    if (!signals.isEmpty()) {
      turn().clear(KeyRange.prefix(Buffer.buffer(Inbox.KEYS)));
    }
    if (result != null && run.row.state == WorkflowState.SUCCEEDED) {
      result.delete();
    }
  }

  /** A round that continues at once leaves its successor to the next turn, so that no turn loops without an end. */
  private Void begin(RunRow row, SortedMap<String, Buffer> entries, boolean isCancelled) {
    run = runOf(row, entries);
    if (isCancelled) {
      run.cancel(now());
    } else if (row.deadline != null) {
      turn().setTimer(deadlineTimer(), row.deadline, null);
    }
    return write(null, run.advance(moment()));
  }

  /** The ids of the work that {@link #advanced} begins at the deadline follow from the timer's id. */
  private String deadlineTimer() {
    return run.row.hasIdsOfLevel12() ? LEVEL_12_DEADLINE_TIMER : DEADLINE_TIMER;
  }

  private String versionTimer() {
    return VERSION_TIMERS + run.row.version;
  }

  private Run<I, R> runOf(RunRow row, SortedMap<String, Buffer> entries) {
    return new Run<>(declaration.code(), input::get, row, entries)
        .withStoredNames(tasks -> DescribedCall.storedNameOf(turn(), tasks));
  }

  private static <T> Buffer encode(Codec<T> codec, T value) {
    if (value == null) {
      throw new HandlerException(400, "NO_INPUT", "the input of a run and the value of a signal must not be null");
    }
    return codec.encode(value);
  }

  /**
   * The ids of messages and tasks are unique, and a restored cluster repeats them, so it repeats the run's id too. A
   * caller may reuse the id of a request, which therefore counts only together with the moment of its turn.
   */
  private String idOfNewRun() {
    Turn turn = turn();
    String ofChild = ChildMessages.causeOfChild(turn);
    String cause = ofChild != null ? "child " + ofChild
        : turn.sender() != null ? "message " + turn.id()
        : turn.taskResult() != null ? "task " + turn.taskResult().id()
        : turn.timer() != null ? "timer " + turn.timer().due() + " " + turn.timer().id()
        : "request " + turn.now() + " " + turn.revision() + " " + turn.id();
    return Arguments.digestOf(ChildMessages.startsChildByName(turn) ? cause : cause + "\n" + turn.partition());
  }

  /**
   * Gives the run a signal, which waits until a step takes it. Call this in a method of the service. If the workflow's
   * method never reads the signal, {@link Workflows#unreadSignals} and the log name it after the run's end.
   *
   * @param signal one that the workflow {@link WorkflowDeclaration#signals declares}
   * @param value not null, and at most 64 KiB as JSON
   * @param <T> the value's type
   * @return has a refusal, which fails the turn unless the method handles it: 404 {@code NO_RUN}; 409 {@code
   *     RUN_ENDED}, also while the run is being undone; 429 {@code TOO_MANY_SIGNALS} when 1,000 signals or 1 MiB would
   *     wait; 400 {@code NO_INPUT} and 413 {@code INPUT_TOO_LARGE}
   * @throws IllegalArgumentException when the signal is not declared
   */
  protected final <T> Future<@Nullable Void> deliver(Signal<T> signal, T value) {
    Table<String, ?> table = signals.get(signal);
    if (table == null) {
      throw new IllegalArgumentException("the workflow's declaration lacks the signal " + signal.name());
    }
    return operation(() -> {
      Buffer json = encode(signal.codec, value);
      signal.codec.decode(json); // a value that cannot be read would block the run
      table.asBytes().put(Buffer.buffer(StepRow.keyOf(admit(signal.name(), json))), json);
      return advance();
    });
  }

  /**
   * Takes a signal, and returns its number. It must not overtake a timeout, and is refused if that stops the run. A
   * refusal takes back all that its turn has written, and the run's timers may be gone. So a timer that is no part of
   * this turn then has the run catch up again. If that write is lost, the next signal repeats it.
   */
  private int admit(String name, Buffer json) {
    boolean wasOverdue = started().catchUp(now());
    if (wasOverdue) {
      advance();
    }
    try {
      return run.signal(name, json);
    } catch (HandlerException refusal) {
      if (wasOverdue) { // the write waits for this turn, which therefore must not wait for it
        turn().otherPartition(turn().partition()).setTimer(OVERDUE_TIMER, now(), null).otherwiseEmpty();
      }
      throw withoutUnstoredEnd(refusal);
    }
  }

  /** Keeps a refusal from reporting a state that only its own turn has written, and that it therefore takes back. */
  private HandlerException withoutUnstoredEnd(HandlerException refusal) {
    return refusal.reason().equals("RUN_ENDED") && stoppingTurn != null && stoppingTurn.refersTo(turn())
        ? new HandlerException(409, "RUN_ENDED", "the call comes too late: an overdue wait or deadline, or an earlier"
            + " part of the call, would stop or end the run first")
        : refusal;
  }

  @Override
  public Future<@Nullable Void> cancel() {
    return operation(() -> {
      try {
        return cancelRun();
      } catch (HandlerException refusal) {
        throw withoutUnstoredEnd(refusal);
      }
    });
  }

  private Void cancelRun() {
    boolean awaitsWork = !Checkup.working(started()).isEmpty();
    if (run.cancel(now())) {
      advance();
    }
    if (awaitsWork && run.row.state == WorkflowState.UNDOING) { // the caller may have cancelled that work too
      turn().setNamedTimer(versionTimer(), FIRST_RETRY);
    }
    return null;
  }

  /** A child that has committed finishes its round, and is cancelled only if it continues. */
  private Void cancelAsChildOf(RunRow.Parent parent) {
    boolean applies = run != null && parent.equals(run.row.parent) && !run.row.state.hasEnded() && !run.hasStopped()
        && !run.row.cancelsNextRound;
    if (applies && run.hasCommitted()) {
      run.row.cancelsNextRound = true;
      return advance();
    }
    return applies ? cancelRun() : null;
  }

  @Override
  public Future<WorkflowStatus<R>> status() {
    boolean outside = OutsideStatus.isAskedBy(state().payload());
    return checkedStatus().map(status -> outside ? OutsideStatus.of(status) : status);
  }

  private Future<WorkflowStatus<R>> checkedStatus() {
    if (run == null || run.row.blockedBy != null || state() instanceof Turn) {
      return refusing(this::currentStatus);
    }
    WorkflowStatus<R> stored = currentStatus();
    return Checkup.hasLostTimers(run, state()).map(lost -> !lost ? stored
        : new WorkflowStatus<>(stored.number(), stored.id(), stored.version(), WorkflowState.BLOCKED, null,
            stored.failure(), Blockage.LOST_TIMERS.at(null, "a wait or the deadline is overdue, and the run's timers"
                + " are gone. Settle the wait, or cancel the run"),
            stored.refusedSettlement(), stored.open()));
  }

  @Override
  public Future<ReadStream<WorkflowStatus<R>>> watch() {
    return refusing(() -> {
      boolean outside = OutsideStatus.isAskedBy(state().payload());
      WorkflowStatus<R> status = outside ? OutsideStatus.of(currentStatus()) : currentStatus();
      Subscribers<WorkflowStatus<R>> group = status.state().hasEnded() ? new Subscribers<>(WATCHER_BYTES)
          : outside ? outsiders : awaitsResult() ? awaiters : watchers;
      ReadStream<WorkflowStatus<R>> stream = group.add(new Listing<>(List.of(status), false), 1);
      if (status.state().hasEnded()) {
        group.end();
      }
      return stream;
    });
  }

  private boolean awaitsResult() {
    Payload request = state().payload();
    return request != null && request.headers().contains(AwaitedResult.HEADER);
  }

  private WorkflowStatus<R> currentStatus() {
    return started().status(result == null ? null : result.get());
  }

  private Run<I, R> started() {
    if (run == null) {
      throw Run.noRun();
    }
    return run;
  }

  /** Makes a refusal the failure of an operation of the turn, which fails the turn unless the method handles it. */
  private Future<Void> operation(Supplier<Void> work) {
    Future<Void> done = refusing(work);
    return done.succeeded() ? done : turn().getMany(List.of()).transform(_ -> done);
  }

  private static <T> Future<T> refusing(Supplier<T> work) {
    try {
      return Future.succeededFuture(work.get());
    } catch (HandlerException refusal) {
      return Future.failedFuture(refusal);
    }
  }

  @Override
  public final Future<@Nullable Void> stepEnded(int number, long revision) {
    if (ChildMessages.isCancellation(turn())) {
      return Future.succeededFuture(cancelAsChildOf(new RunRow.Parent(turn().sender(), number, revision)));
    }
    StepRow step = run == null ? null : run.awaiting(number, revision);
    if (step == null) {
      return Future.succeededFuture();
    }
    TaskResult task = turn().taskResult();
    Answer answer = turn().answer();
    if (task != null && task.succeeded()) {
      run.succeeded(step, DescribedCall.resultJson(task.payload()), now());
    } else if (task != null) {
      run.refused(step, task.failure(), task.id(), now());
    } else if (answer != null && answer.succeeded()) {
      run.succeeded(step, Buffer.buffer(answer.json()), now());
    } else if (answer != null) {
      run.refused(step, answer.refusal(), null, now());
    } else if (ChildMessages.isReport(turn())) {
      ChildMessages.takeReport(turn(), run, step, now());
    } else if (turn().undelivered() != null) {
      run.startRefused(step, turn().undelivered().refusal(), now());
    } else if (turn().timer() != null && step.until != null) {
      run.timeIsUp(step, now());
    } else {
      return Future.failedFuture(new HandlerException(400, "NO_OUTCOME", "only a step's own end calls stepEnded"));
    }
    return Future.succeededFuture(advance());
  }

  /** Runs the timers of the version, the deadline, the clearing and settlements. */
  @Override
  protected final Future<@Nullable Void> timer(Timer timer) {
    String id = timer.id();
    if (id.startsWith(VERSION_TIMERS)) {
      return run == null || run.row.state.hasEnded() ? Future.succeededFuture()
          : Checkup.lostSteps(run, turn(), runRow.get()).compose(lost -> refusing(() -> checkedUp(lost)));
    } else if (id.startsWith(SettledOutcome.TIMERS)) {
      return refusing(() -> settle(timer));
    } else if (id.equals(DEADLINE_TIMER) || id.equals(LEVEL_12_DEADLINE_TIMER)) {
      if (run != null && run.row.deadline != null) {
        run.deadlinePassed(now());
        advance();
      }
    } else if (id.equals(CLEAR_TIMER)) {
      if (run != null && run.row.state.hasEnded()) {
        turn().clear(KeyRange.all());
        run = null;
        weigh(turn());
      }
    } else {
      return super.timer(timer);
    }
    return Future.succeededFuture();
  }

  /** A checkup that finds nothing is no event of the run. */
  private Void checkedUp(List<StepRow> lost) {
    if (run.hasStopped()) { // a child that was rewound has forgotten its cancellation
      Checkup.working(run).stream().filter(step -> step.kind == StepRow.Kind.CHILD)
          .forEach(step -> ChildMessages.cancel(turn(), step));
    }
    if (run.checkedUp(lost, now()) || run.row.state == WorkflowState.BLOCKED || run.isBetweenRounds()) {
      return writeOrContinue(null, run.retry(moment()));
    }
    setCheckup(null, true);
    return null;
  }

  /** Without a run, no status can show the refusal. So the timer fails once, which the node logs, and then ends. */
  private Void settle(Timer timer) {
    if (run == null && timer.failures() > 0) {
      return null;
    }
    WorkflowState before = started().row.state; // a termination changes it
    Buffer order = SettledOutcome.textOf(timer.payload());
    RunAction action = RunAction.ofTimer(timer.id());
    if (action == null) {
      run.settle(order, now());
    } else if (action.take(run, order, moment()) && action == RunAction.RESTART) {
      return beginNextRound(new TreeMap<>());
    } else if (before.hasEnded()) {
      return writeAfterEnd();
    }
    return writeOrContinue(before, run.advance(moment()));
  }

  private Instant now() {
    return turn().now().truncatedTo(ChronoUnit.MILLIS);
  }

  private Run.Moment moment() {
    Turn turn = turn();
    return new Run.Moment(now(), turn.revision(), step -> StepWork.check(turn, step));
  }

  private Void advance() {
    WorkflowState before = run.row.state;
    return writeOrContinue(before, run.advance(moment()));
  }

  private Void writeOrContinue(WorkflowState before, Run.Changes<I, R> changes) {
    if (changes.nextInput == null) {
      return write(before, changes);
    }
    writeWork(changes);
    if (run.row.firstInput == null) {
      run.row.firstInput = Arguments.digestOfValue(input.get());
    }
    input.set(changes.nextInput);
    UnreadSignalLog.warnOnCommit(turn(), "ended a round", run.recordUnreadSignals());
    return beginNextRound(run.inbox.waitingEntries());
  }

  /** Leaves out {@link #advanced}, where a subclass may count the run's end or act on it. */
  private Void writeAfterEnd() {
    writeWork(run.advance(moment()));
    runRow.set(run.toBuffer());
    return null;
  }

  private void writeWork(Run.Changes<I, R> changes) {
    StepWork.write(turn(), run.row, changes);
    if (changes.endsDeadline) {
      turn().cancelTimer(deadlineTimer());
    }
    if (changes.reportsToParent) {
      R value = result == null ? null : result.get();
      ChildMessages.report(turn(), run.row,
          value == null ? Buffer.buffer("null") : declaration.result.codec().encode(value));
    }
  }

  /**
   * Writes what an event has changed.
   *
   * @param before the run's state before the event; null when the run has no timer of its version
   */
  private Void write(WorkflowState before, Run.Changes<I, R> changes) {
    Turn turn = turn();
    runRow.set(run.toBuffer());
    changes.rows.forEach(step -> steps.put(StepRow.keyOf(step.number), step.toBuffer()));
    if (changes.result != null && result != null) {
      result.set(changes.result);
    }
    writeWork(changes);
    UnreadSignalLog.warnOnCommit(turn, "ended as " + run.row.state, changes.unreadSignals);
    stoppingTurn = run.hasStopped() || run.row.state.hasEnded() ? new WeakReference<>(turn) : null;
    setTimersOfState(turn, before);
    weigh(turn);
    WorkflowStatus<R> status = currentStatus();
    try {
      advanced(status);
    } catch (RuntimeException e) { // a refused outcome would not come again, and its step would stay open
      throw BoroughException.unwrap(e) instanceof HandlerException refusal
          ? new IllegalStateException("advanced() cannot refuse an event", refusal) : e;
    }
    if (watchers.count() > 0 || outsiders.count() > 0 || awaiters.count() > 0 && status.state().hasEnded()) {
      turn.onCommit(revision -> publish(status));
    }
    return null;
  }

  /**
   * Runs at the end of each turn that stores an event of the run. A subclass may write its own state here, such as a
   * summary for a view or a feed. An exception fails the turn, so the event is not stored until an attempt succeeds.
   *
   * <p>The id of a task that begins here follows from the turn's event. After a restore another event may end the run,
   * for example a late sleep's timer instead of the deadline's. So call {@link io.borough.Turn#setCause} first, with
   * the run's id and its state, if such a task must keep its id.
   *
   * @param status the status after the event
   */
  protected void advanced(WorkflowStatus<R> status) {}

  /** {@return the run's input, or null without a run} */
  protected final @Nullable I input() {
    return input.get();
  }

  /** The timer of a run that stays blocked is left alone, so that its failures add up and report the run as stuck. */
  private void setTimersOfState(Turn turn, WorkflowState before) {
    WorkflowState state = run.row.state;
    boolean blocked = state == WorkflowState.BLOCKED;
    if (state.hasEnded() && state != before) {
      turn.cancelTimer(versionTimer()).setTimer(CLEAR_TIMER, Run.after(now(), declaration.keepFor), null);
    } else if (blocked && before != WorkflowState.BLOCKED) {
      turn.setNamedTimer(versionTimer(), FIRST_RETRY);
    } else if (!blocked && !state.hasEnded()) {
      setCheckup(before, false);
    }
  }

  /** Quick steps of a named run share one timer. A run that was blocked or is being undone may have another. */
  private void setCheckup(WorkflowState before, boolean hasLooked) {
    Duration delay = Checkup.delay(run, now(), hasLooked);
    if (before != WorkflowState.RUNNING || !Checkup.keepsFirstTimer(run, now(), delay)) {
      turn().setNamedTimer(versionTimer(), delay);
    }
  }

  private void publish(WorkflowStatus<R> status) {
    watchers.publish(status);
    if (outsiders.count() > 0) {
      outsiders.publish(OutsideStatus.of(status));
    }
    if (status.state().hasEnded()) {
      watchers.end();
      outsiders.end();
      awaiters.publish(status);
      awaiters.end();
    }
  }
}
