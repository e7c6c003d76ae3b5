package io.borough.workflows.impl.engine;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.workflows.impl.Blockage.BOUND_PASSED;
import static io.borough.workflows.impl.Blockage.CHANGED_CODE;
import static io.borough.workflows.impl.Blockage.CHANGED_RESULT;
import static io.borough.workflows.impl.Blockage.FAULTY_CODE;
import static io.borough.workflows.impl.Blockage.UNKNOWN_VERSION;
import static io.borough.workflows.impl.Blockage.UNREADABLE_STATE;

import io.borough.BlockingCall;
import io.borough.BlockingRun;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.UndoableStep.Undo;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.DecodedResult;
import io.borough.workflows.impl.StepMatching;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.StepRow.State;
import io.borough.workflows.impl.StoredUndo;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One call of a workflow's method against the stored steps of a run. It changes nothing: it finds the steps that would
 * begin, and how the call has ended. Its public methods are those of {@link Flow} and its steps, which describe them.
 *
 * <p>A run that has stopped begins no step of the method, and is replayed only to find its undos. A named run needs
 * that only for those that it has not {@link NamedUndos stored}.
 *
 * <p>Thread: one, without I/O and without a clock.
 */
public final class Replay<I, R> {
  static final int MAX_STEPS = 1_000;
  public static final int MAX_OPEN_STEPS = 100;
  private static final int MAX_OUTCOME_BYTES = 1 << 20;
  private static final int MAX_UNDO_BYTES = 1 << 20;
  static final int MAX_ARGUMENT_BYTES = 2 << 20; // of one turn: half of what it may write by default
  private static final String UNDO_ADVICE = ". The function of an undo must make exactly one call of its"
      + " first argument, or none if it takes the step's result and that needs no undo. Await an earlier step into a"
      + " variable outside it, and put any condition that is not about the result around the call of undo";
  private static final String LARGE_DATA = "Keep large data in an actor, and pass its key";

  /** Ends the call of the method. It is shared, so it has no stack trace and takes no suppressed exceptions. */
  private static final class Suspension extends Error {
    private static final long serialVersionUID = 1L;

    Suspension() {
      super("ends this call of a workflow's method, and must not be caught", null, false, false);
    }
  }

  private static final Suspension SUSPENSION = new Suspension();

  /**
   * A step that is not stored yet.
   *
   * @param call of a task or a call, with its arguments encoded; otherwise null
   */
  public record NewStep(StepRow row, DescribedCall<?> call, int argumentBytes) {}

  /** A wait that the method asks for, and one that holds the signal which the first one is to get. */
  record Claim(StepRow waiting, StepRow holder) {}

  private final Run<I, R> run;
  private final List<StepRow> stored; // without the undos
  private final StepRow undoing; // the step whose undo is wanted, or null
  private final List<Call<?, ?>> uncommitted = new ArrayList<>();
  private final List<NewStep> begun = new ArrayList<>();
  private final Map<String, Integer> usesOfNames = new HashMap<>();
  private final List<StepRow> undoable = new ArrayList<>();
  private final Map<StepRow, Supplier<Optional<DescribedCall<?>>>> undosOfBegun = new HashMap<>();
  private final Set<StepRow> describing; // the steps whose undos this call is only made to describe
  private final Map<StepRow, StoredUndo> described = new LinkedHashMap<>();
  private final Map<StepRow, DescribedCall<?>> describedCalls = new HashMap<>();
  private final Map<DescribedCall<?>, String> doubts = new LinkedHashMap<>();
  private final List<Begun> signalWaits = new ArrayList<>();
  private final List<StepRow> holders = new ArrayList<>(); // the waits that hold a signal, until they are asked for
  private final StepMatching matcher;
  private final Thread thread = Thread.currentThread();
  private volatile boolean isParallel; // the only field that another thread writes
  private int awaits;
  private Instant now;
  private boolean suspended;
  private StepRow describedUndo; // the step whose undo's function is running, or null
  private HandlerException lastRefusal; // that an await has thrown
  private StepRow lastRefused;

  private WorkflowFailure blockage;
  private WorkflowFailure warning;
  private WorkflowFailure failure;
  private boolean returned;
  private R result;
  private I nextInput;
  private NewStep undo;
  private boolean undoesNothing; // the wanted undo has made no call
  private Claim claim;
  private boolean undoNeedsResult; // of a step that has given up, and so has none

  private Replay(Run<I, R> run, StepRow undoing, Set<StepRow> describing) {
    this.run = run;
    this.stored = run.stepsOfMethod();
    this.undoing = undoing;
    this.describing = describing;
    this.now = run.row.started;
    this.matcher = run.newMatching();
  }

  /** Calls the method, and runs the function of no undo. */
  static <I, R> Replay<I, R> of(Run<I, R> run) {
    return new Replay<>(run, null, Set.of()).replay();
  }

  /**
   * Finds the next {@link #undo} of a run that has stopped. If there is one, a second call runs its function where the
   * method names it, because the method may later change the objects that the function uses.
   */
  Replay<I, R> withNextUndo() {
    StepRow next = blockage == null ? nextToUndo() : null;
    return next == null ? this : undoing(run, next);
  }

  /** Finds the {@link #undo} of one step. Only that and the blockage count then. */
  static <I, R> Replay<I, R> undoing(Run<I, R> run, StepRow step) {
    return new Replay<>(run, step, Set.of()).replay();
  }

  /** Calls the method, and runs the functions of some undos. Only {@link #described} and the doubts count then. */
  static <I, R> Replay<I, R> describing(Run<I, R> run, List<StepRow> steps) {
    return new Replay<>(run, null, Set.copyOf(steps)).replay();
  }

  /** Passes what may be a mistake in the method to the log and the strict mode. */
  void reportDoubts() {
    doubts.forEach(DescribedCall::warn);
  }

  /** Returns the first difference between the code and the run that does not block the run, or null. */
  WorkflowFailure warning() {
    return warning;
  }

  private void warn(WorkflowFailure difference) {
    warning = warning == null ? difference : warning;
  }

  /** Returns the steps for whose undos the arguments are known. They count despite a blockage. */
  List<StepRow> undoable() {
    return undoable;
  }

  /** Runs the function of a {@link #begun} step's undo after the method has ended. The result is then void. */
  Optional<StoredUndo> describeAfterwards(StepRow step) {
    suspended = false;
    return undosOfBegun.getOrDefault(step, Optional::empty).get().map(StoredUndo::of);
  }

  Map<StepRow, StoredUndo> described() {
    return described;
  }

  /** Returns the call of a {@link #described} undo, or null. */
  DescribedCall<?> describedCall(StepRow step) {
    return describedCalls.get(step);
  }

  /** Returns why the code cannot continue the run, or null. Only in that case do the other results count. */
  WorkflowFailure blockage() {
    return blockage;
  }

  List<NewStep> begun() {
    return begun;
  }

  /** Returns the refusal that fails the run, or null. */
  WorkflowFailure failure() {
    return failure;
  }

  boolean hasReturned() {
    return returned;
  }

  R result() {
    return result;
  }

  /** Returns the input with which a method that {@link #hasReturned} continues, or null. */
  I nextInput() {
    return nextInput;
  }

  /**
   * Returns the waits for signals that the method has left without reading them: the losers of races, and all unread
   * waits of a named run whose method has returned. In an inferred run such a wait holds up the round's end.
   */
  List<StepRow> unreadWaits() {
    boolean leavesAll = run.row.named && returned;
    return signalWaits.stream().filter(wait -> !wait.isRead && (leavesAll || wait.isLeft)).map(wait -> wait.row)
        .toList();
  }

  /** Returns the waits for signals that the method has awaited or raced. */
  Stream<StepRow> askedWaits() {
    return signalWaits.stream().filter(wait -> wait.isAsked).map(wait -> wait.row);
  }

  /** Returns the claim at which the method was suspended, or null. */
  Claim claim() {
    return claim;
  }

  /** Returns the numbers of the waits that have a signal, and that the method has not got past. */
  List<Integer> waitsWithUnreadSignal() {
    return signalWaits.stream().filter(wait -> wait.row.signal != 0 && !wait.isPassed).map(wait -> wait.row.number)
        .toList();
  }

  /** Returns the undo that {@link #withNextUndo} has found, or null when nothing is left to undo. */
  NewStep undo() {
    return undo;
  }

  /** Returns the step whose {@link #undo} was wanted if its result needs none, and otherwise null. */
  StepRow withNothingToUndo() {
    return undoesNothing && blockage == null ? undoing : null;
  }

  /** Returns the call that the method has for an open or uncertain step, or null when it has not met the step. */
  DescribedCall<?> callOf(StepRow step) {
    return uncommitted.stream().filter(each -> each.row == step).findFirst().map(each -> each.call).orElse(null);
  }

  /** Returns whether {@link #callOf} may differ from the call with which the step has begun. */
  boolean hasOtherCallFor(StepRow step) {
    return matcher.isDoubtful(step) || matcher.changeOf(step) != null;
  }

  private Replay<I, R> replay() {
    return run.row.reading(this::callMethod);
  }

  private Replay<I, R> callMethod() {
    if (!run.code.versions().contains(version())) {
      blockage = UNKNOWN_VERSION.at(null, "the run has the version " + version() + ", and the code has only "
          + run.code.versions());
      return this;
    }
    Throwable thrown = null;
    try {
      result = DescribedCall.replay(this::applyMethod);
    } catch (Throwable e) { // the suspension, or anything that the application's code throws
      thrown = BoroughException.unwrap(e);
    }
    if (isParallel) {
      blockage = FAULTY_CODE.at(null, "the method begins or awaits a step in a parallel stream or on another thread."
          + " Use a plain loop: steps that begin before an await run side by side");
    } else if (suspended && thrown != SUSPENSION) {
      block(FAULTY_CODE, null, "the method has caught the Error by which a step ends its call, or has replaced it");
    } else if (!suspended && thrown != null && !(thrown instanceof HandlerException)) {
      block(FAULTY_CODE, null, "the method has thrown " + describe(thrown));
    }
    boolean fits = hasMetAllStepsAndUndos();
    if (undoing != null && undoing.state == State.GAVE_UP ? undo != null || undoNeedsResult
        : fits && run.hasStopped() && (undoing == null || undo != null || undoesNothing)) {
      blockage = null; // what the method does after its stored steps does not concern their undos
    } else if (blockage == null && !suspended) {
      end((HandlerException) thrown);
    } else if (blockage == null && nextInput != null) {
      end(null);
    }
    assert !returned && failure == null || returned == (failure == null) && matcher.firstUnmet() == null
        || broken("a method both returns and fails, or ends before its stored steps");
    return this;
  }

  private R applyMethod() {
    return run.code.method().apply(this, read(null, run.input));
  }

  /** Names where something was thrown. That may be deep in a library, so the workflow method's line follows. */
  private static String describe(Throwable thrown) {
    StackTraceElement[] stack = thrown.getStackTrace();
    String text = thrown + (stack.length == 0 || thrown instanceof RejectedException ? "" : " at " + stack[0]);
    for (int i = 3; i < stack.length; i++) {
      if (stack[i].getClassName().equals(Replay.class.getName()) && stack[i].getMethodName().equals("applyMethod")) {
        return text + ", called from " + stack[i - 2]; // the frame between them is the declaration's
      }
    }
    return text;
  }

  private boolean hasMetAllStepsAndUndos() {
    StepRow unmet = matcher.firstUnmet();
    if (unmet != null) {
      block(CHANGED_CODE, unmet.name, "the method does not reach the run's step " + unmet + matcher.advice());
      return false;
    }
    for (Call<?, ?> each : uncommitted) {
      if (each.row.undoable && !each.hasUndo || each.row == undoing && undo == null && !undoesNothing) {
        block(CHANGED_CODE, each.row.name, "the method no longer has the undo of " + each.row);
        return false;
      }
    }
    return true;
  }

  /** Takes the refusal that has left the method, or null when the method has returned. */
  private void end(HandlerException refusal) {
    if (refusal != null) {
      failure = RunRefusals.failureOf(refusal == lastRefusal ? lastRefused.name : null, refusal);
      return;
    }
    for (Call<?, ?> each : uncommitted) {
      if (!each.awaited && !each.hasLost && each.row.hasFailed()) {
        failure = RunRefusals.failureOf(each.row.name, RunRefusals.of(each.row.failure));
        return;
      }
    }
    returned = true;
    assert uncommitted.stream().noneMatch(each -> each.row.hasFailed() && !each.awaited && !each.hasLost)
        || broken("a method returns past a failure that it has not seen");
    if (result != null && run.code.result() != null) {
      asStored("the result", run.code.result(), result);
    }
  }

  /** Returns a value as it is read back, or blocks the run and returns null. */
  private <T> T asStored(String what, WorkflowCode.Stored<T> declared, T value) {
    try {
      Buffer json = declared.codec().encode(value);
      T read = declared.codec().decode(json);
      if (json.length() <= Run.MAX_VALUE_BYTES) {
        return read;
      }
      block(BOUND_PASSED, null, what + " has " + json.length() + " bytes, of at most " + Run.MAX_VALUE_BYTES + ". "
          + LARGE_DATA);
    } catch (RuntimeException e) { // whatever Jackson or a method of the value throws
      block(FAULTY_CODE, null, what + " cannot be stored: " + e.getMessage());
    }
    return null;
  }

  private StepRow nextToUndo() {
    int lastUndone = run.lastUndone();
    return uncommitted.stream().filter(each -> each.hasUndo).map(each -> each.row)
        .filter(row -> row.number < lastUndone && row.state == State.SUCCEEDED && !row.nothingToUndo)
        .max(Comparator.comparingInt(row -> row.number)).orElse(null);
  }

  public <S, T> Call<S, T> callTask(String name, Class<S> tasks, Function<S, Future<T>> function) {
    DescribedCall<T> call = record(name, tasks, function);
    if (!call.returnsFuture()) {
      throw new IllegalArgumentException("the function must return the future of its task's method as it is."
          + " A method without one takes callBlockingTask or runBlockingTask");
    }
    return call(name, Kind.TASK, tasks, null, call);
  }

  public <S, T> Call<S, T> callBlockingTask(String name, Class<S> tasks, BlockingCall<S, T> function) {
    return call(name, Kind.TASK, tasks, null, record(name, tasks, DescribedCall.plain(function)));
  }

  public <S> Call<S, Void> runBlockingTask(String name, Class<S> tasks, BlockingRun<S> function) {
    return call(name, Kind.TASK, tasks, null, record(name, tasks, DescribedCall.plainVoid(function)));
  }

  public <S, T> Call<S, T> call(String name, Class<S> service, String partition,
      Function<S, Future<T>> function) {
    return call(name, Kind.CALL, service, partition, record(name, service, function));
  }

  public <C, T, W extends Workflow<C, T>> Call<W, T> child(String name, Class<W> workflow, String partition,
      C input) {
    DescribedCall<Void> start = record(name, workflow, child -> child.start(input));
    return call(name, Kind.CHILD, workflow, partition, start.withResultOf(Workflow.class.getTypeParameters()[1]));
  }

  /** The method must not catch the refusal of a function, and take it for the failure of the step. */
  private <S, T> DescribedCall<T> record(String name, Class<S> type, Function<S, Future<T>> function) {
    try {
      return DescribedCall.of(type, function);
    } catch (RejectedException e) {
      throw halt(FAULTY_CODE, StepRow.isValidName(name) ? name : null,
          "the function of the step " + name + " is refused: " + describe(e));
    }
  }

  /** Every replay describes the call, because its function may await a step or change a variable of the method. */
  private <S, T> Call<S, T> call(String name, Kind kind, Class<S> type, String partition, DescribedCall<T> call) {
    Call<S, T> step = new Call<>(meet(name, kind, type, partition, call), type, call);
    step.row.service = type;
    uncommitted.add(step);
    return step;
  }

  public Wait<Void> sleep(String name, Duration duration) {
    return new Wait<>(meetWait(name, Kind.SLEEP, Objects.requireNonNull(duration, "duration")), row -> null);
  }

  public <T> Wait<T> signal(Signal<T> signal, Codec<T> codec) {
    return new Wait<>(meetWait(declaredName(signal), Kind.SIGNAL, null), row -> {
      if (row.signal == 0) {
        throw halt(CHANGED_CODE, row.name, row + " has ended by a timeout, which the method no longer has");
      }
      return valueOf(row, codec);
    });
  }

  public <T> Wait<Optional<T>> signal(Signal<T> signal, Codec<T> codec, Duration timeout) {
    return new Wait<>(meetWait(declaredName(signal), Kind.SIGNAL, Objects.requireNonNull(timeout, "timeout")),
        row -> row.signal == 0 ? Optional.empty() : Optional.of(valueOf(row, codec)));
  }

  private String declaredName(Signal<?> signal) {
    requireOwnThread();
    if (!run.code.signals().containsKey(signal)) {
      throw halt(FAULTY_CODE, signal.name(), "the workflow's declaration lacks the signal " + signal.name()
          + ": add it to signals()");
    }
    return signal.name();
  }

  private <T> T valueOf(StepRow row, Codec<T> codec) {
    return outcomeOf(row, run.inbox.valueOf(row),
        json -> codec.decode(Objects.requireNonNull(json, "its signal is gone")));
  }

  private <T> T outcomeOf(StepRow row, Buffer json, Function<Buffer, T> decoder) {
    T value = row.decoded.get(() -> read(row, () -> decoder.apply(json)));
    if (!DecodedResult.isImmutable(value)) {
      matcher.read(row, json, () -> decoder.apply(json));
    }
    return value;
  }

  private StepRow meetWait(String name, Kind kind, Duration limit) {
    StepRow row = meet(name, kind, null, null, null);
    if (limit != null) {
      Instant until = Run.after(now, limit);
      row.until = isNew(row) ? until : row.until;
      requireNo(matcher.meetWait(row, now, until));
    }
    return row;
  }

  public void awaitAll(List<Begun> steps) {
    requireRunning();
    steps.forEach(step -> step.isRead = true);
    askFor(steps, true);
    steps.forEach(step -> reach(step.row));
    steps.forEach(step -> step.awaited = true);
    steps.forEach(step -> step.isPassed = true);
    steps.stream().map(step -> step.row).filter(row -> !row.hasFailed()).forEach(this::pass);
    steps.stream().map(step -> step.row).filter(StepRow::hasFailed).findFirst().ifPresent(this::pass);
  }

  /** Returns the winner's index. */
  public int first(String name, List<Begun> steps) {
    StepRow row = meet(name, Kind.FIRST, null, null, null);
    List<Integer> rivals = steps.stream().map(step -> step.row.number).toList();
    if (isNew(row)) {
      if (steps.isEmpty()) {
        throw halt(FAULTY_CODE, row.name, row + " has no steps");
      }
      steps.forEach(step -> requireNotLost(step.row));
      row.rivals = rivals;
    } else if (row.state == State.OPEN ? !Set.copyOf(rivals).equals(Set.copyOf(row.rivals))
        : row.winner != 0 && !rivals.contains(row.winner)) {
      throw halt(CHANGED_CODE, row.name, row + " has begun with other steps than the method gives it now");
    }
    steps.forEach(step -> step.isLeft = false);
    askFor(steps, row.state == State.OPEN);
    reach(row);
    steps.forEach(step -> step.endRace(step.row.number == row.winner));
    return rivals.indexOf(row.winner);
  }

  @SuppressWarnings("unchecked") // its class is checked, and reading it back checks the rest
  public <N, T> T continueWith(N input) {
    requireRunning();
    Class<?> type = run.code.input().type();
    if (!type.isInstance(input)) {
      throw halt(FAULTY_CODE, null, "the next input must be of " + type + ", and is "
          + (input == null ? "null" : "of " + input.getClass()));
    }
    nextInput = asStored("the next input", run.code.input(), (I) input);
    throw suspend();
  }

  public void commit(String name) {
    requireOwnThread();
    for (Call<?, ?> each : uncommitted) {
      if (each.hasLost) {
        reach(each.row);
      } else if (!each.awaited) {
        each.awaitEnd();
      }
    }
    meet(name, Kind.COMMIT, null, null, null);
    assert uncommitted.stream().allMatch(each -> each.row.hasOutcome()) || broken("a commit passes an open step");
    uncommitted.clear();
  }

  public Instant now() {
    return now;
  }

  public String id() {
    return run.row.id;
  }

  public int version() {
    return run.row.version;
  }

  /** Returns the stored row of the method's next step, or a new one. */
  private StepRow meet(String given, Kind kind, Class<?> type, String partition, DescribedCall<?> call) {
    requireRunning();
    String storable = matcher.storedName(given);
    int use = usesOfNames.merge(storable, 1, Integer::sum);
    String name = use == 1 ? storable : storable + "#" + use;
    String method = call == null ? null : StepRow.methodOf(kind, type, call);
    StepRow wanted = new StepRow(run.steps.size() + begun.size() + 1, name, kind, method, partition);
    wanted.place = stored.size() + begun.size();
    wanted.task = kind == Kind.TASK ? run.storedNameOf(type, call) : null;
    Arguments arguments = call == null ? null
        : encode(wanted, () -> matcher.argumentsOf(wanted, call, List.of(now, run.row.started)));
    wanted.digest = arguments == null ? null : arguments.digest();
    StepMatching.Match match = matcher.next(wanted, arguments);
    requireNo(match.blockage());
    if (match.row() == null) {
      return begin(given, wanted, call, arguments);
    }
    if (call != null && match.row().needsOperator()) {
      encode(match.row(), call::arguments); // for a retry
    }
    WorkflowFailure change = matcher.changeOf(match.row());
    if (change != null) {
      warn(change);
      if (describing.isEmpty()) {
        doubts.put(call, matcher.warningOfChanges());
      }
    }
    return match.row();
  }

  private StepRow begin(String givenName, StepRow row, DescribedCall<?> call, Arguments arguments) {
    if ((run.hasStopped() || undoing != null || !describing.isEmpty()) && matcher.firstUnmet() == null) {
      throw suspend(); // only the stored steps concern such a replay
    } else if (matcher.hasLostOrder()) {
      isParallel = true;
      throw suspend();
    }
    requireNo(matcher.admit(row, givenName, call, arguments, begun.stream().map(NewStep::row)));
    begun.add(newStep(row, call));
    requireAtMost(MAX_STEPS, row.place + 1, "steps. Give each step a batch of items, or use child or continueWith",
        row);
    requireAtMost(MAX_OPEN_STEPS, run.open().stream().filter(this::countsAsOpen).count() + begun.stream()
        .filter(each -> countsAsOpen(each.row) && each.row.kind != Kind.COMMIT && each.row.kind != Kind.FIRST).count(),
        "open steps. Await some steps before further ones begin", row);
    requireAtMost(MAX_OUTCOME_BYTES, run.outcomeBytes(), "bytes of outcomes. " + LARGE_DATA, row);
    if (run.row.named) {
      requireAtMost(MAX_UNDO_BYTES, StoredUndo.bytesOf(stored), "bytes of arguments of undos. " + LARGE_DATA, row);
    }
    requireAtMost(MAX_ARGUMENT_BYTES, run.unsentBytes() + begun.stream().mapToLong(NewStep::argumentBytes).sum(),
        "bytes of arguments in steps that begin together. Await some steps before further ones begin", row);
    return row;
  }

  /** The method of a named run may leave any number of waits for signals, which stay open. */
  private boolean countsAsOpen(StepRow step) {
    return !step.detached && !(run.row.named && step.kind == Kind.SIGNAL);
  }

  private NewStep newStep(StepRow row, DescribedCall<?> call) {
    return new NewStep(row, call, call == null ? 0 : encode(row, call::arguments).length());
  }

  /** Blocks the run if a step's arguments cannot be encoded. */
  private <T> T encode(StepRow row, Supplier<T> encoder) {
    try {
      return encoder.get();
    } catch (RuntimeException e) { // whatever Jackson or a method of an argument throws
      throw halt(FAULTY_CODE, row.name, row + " cannot begin: " + e.getMessage());
    }
  }

  private void requireAtMost(int bound, long actual, String what, StepRow row) {
    if (actual > bound) {
      throw halt(BOUND_PASSED, row.name, row + " cannot begin: a run has at most " + bound + " " + what);
    }
  }

  private boolean isNew(StepRow row) {
    return row.place >= stored.size();
  }

  /**
   * Notes that the method awaits or races some steps, and suspends it if one of them has a {@link Claim}. An outcome
   * from which a stored step may have followed is final.
   */
  private void askFor(List<? extends Begun> steps, boolean isUndecided) {
    for (Begun step : steps) {
      step.isAsked = true;
      holders.remove(step.row);
    }
    if (holders.isEmpty() || !isUndecided || matcher.firstUnmet() != null) {
      return;
    }
    claim = steps.stream().map(step -> step.row).sorted(Comparator.comparingInt(row -> row.number))
        .flatMap(wait -> holders.stream().filter(wait::claimsSignalOf).min(Comparator.comparingInt(row -> row.signal))
            .map(holder -> new Claim(wait, holder)).stream())
        .findFirst().orElse(null);
    if (claim != null) {
      throw suspend();
    }
  }

  /** Returns when a step has an outcome, and otherwise suspends the method. */
  private void reach(StepRow row) {
    requireRunning();
    awaits++;
    if (!row.hasOutcome()) {
      requireNotLost(row);
      throw suspend();
    }
    now = row.ended.isAfter(now) ? row.ended : now;
    assert row.state != State.UNCERTAIN && !now.isBefore(row.ended) && !now.isBefore(run.row.started)
        || broken("a method passes step " + row.number + " before its outcome");
  }

  private void requireNotLost(StepRow row) {
    if (row.state == State.CANCELLED && !run.hasStopped()) {
      throw halt(FAULTY_CODE, row.name, row + " has lost in first(), and will never end. Begin a new wait");
    }
  }

  /** Returns when a step has succeeded. Otherwise it throws the step's refusal, or suspends the method. */
  private void pass(StepRow row) {
    reach(row);
    if (row.hasFailed()) {
      lastRefused = row;
      lastRefusal = RunRefusals.of(row.failure);
      throw lastRefusal;
    }
    assert row.state == State.SUCCEEDED || broken("the await of a step returns that is " + row.state);
    matcher.awaited(row);
  }

  /** Decodes a step's outcome, or the input if the step is null. */
  private <T> T read(StepRow row, Supplier<T> decoder) {
    try {
      return decoder.get();
    } catch (RuntimeException e) { // whatever Jackson or a constructor throws
      throw halt(UNREADABLE_STATE, row == null ? null : row.name,
          (row == null ? "the input" : "the outcome of " + row) + " cannot be read: " + e.getMessage());
    }
  }

  private void requireNo(WorkflowFailure obstacle) {
    if (obstacle != null) {
      blockage = blockage == null ? obstacle : blockage;
      throw suspend();
    }
  }

  private void requireOwnThread() {
    if (Thread.currentThread() != thread) {
      isParallel = true;
      throw SUSPENSION;
    }
  }

  private void requireRunning() {
    requireOwnThread();
    if (suspended) {
      throw halt(FAULTY_CODE, null, "the method begins or awaits a step after a step has ended its call, as in a"
          + " finally block or after catching an Error");
    } else if (describedUndo != null) {
      throw halt(FAULTY_CODE, describedUndo.name, "the undo of " + describedUndo + " begins or awaits a step"
          + UNDO_ADVICE);
    }
  }

  private Suspension suspend() {
    suspended = true;
    return SUSPENSION;
  }

  /** Blocks the run in a way that the method cannot catch by mistake. */
  private Suspension halt(Blockage reason, String step, String message) {
    block(reason, step, message);
    return suspend();
  }

  /** The first blockage is the cause of any later one. */
  private void block(Blockage reason, String step, String message) {
    if (blockage == null) {
      blockage = reason.at(step, message);
    }
  }

  /** A step in this call of the method. */
  public abstract static class Begun {
    final StepRow row;
    boolean awaited;
    boolean isAsked; // the method has awaited or raced it
    boolean hasLost; // in first(), so its refusal does not fail the run
    boolean isRead; // the method has asked for its outcome, or has got it as a winner
    boolean isPassed; // of a wait: as isRead, but an await that has suspended the method does not count
    boolean isLeft; // it has lost its last race, and is in no open one

    Begun(StepRow row) {
      this.row = row;
    }

    void endRace(boolean wins) {
      hasLost = !wins;
      isLeft = !wins;
      isRead |= wins;
      isPassed |= wins;
    }
  }

  /** A sleep, or a wait for a signal. */
  public final class Wait<T> extends Begun {
    private final Function<StepRow, T> outcome;

    private Wait(StepRow row, Function<StepRow, T> outcome) {
      super(row);
      this.outcome = outcome;
      if (row.kind == Kind.SIGNAL) {
        signalWaits.add(this);
      }
      if (row.holds && row.signal != 0) {
        holders.add(row);
      }
    }

    public T await() {
      requireRunning();
      isRead = true;
      askFor(List.of(this), true);
      pass(row);
      isPassed = true;
      return outcome.apply(row);
    }
  }

  /** A task, a call or a child. */
  public final class Call<S, T> extends Begun {
    private final Class<S> type;
    private final DescribedCall<T> call;
    private final int awaitsBefore = awaits;
    private boolean hasUndo;
    private boolean undoTakesResult;
    private boolean undoMadeNoCall;

    private Call(StepRow row, Class<S> type, DescribedCall<T> call) {
      super(row);
      this.type = type;
      this.call = call;
    }

    public T await() {
      awaitEnd();
      return outcome();
    }

    private void awaitEnd() {
      requireRunning();
      awaited = true;
      pass(row);
    }

    private T outcome() {
      String loss = row.isResultChecked ? null : call.checkResult(row.result);
      requireNo(loss == null ? null : CHANGED_RESULT.at(row.name, loss));
      row.isResultChecked = true;
      T value = outcomeOf(row, row.result, call::readResult);
      requireNo(value == null ? null : matcher.obstacleToResult(row));
      return value;
    }

    public void giveUpAfter(Duration limit) {
      requireOwnThread();
      if (row.kind != Kind.TASK) {
        throw halt(FAULTY_CODE, row.name, row + " cannot give up, since only a task can. Use first() with a sleep");
      } else if (awaits != awaitsBefore || isNew(row) && (row.limit != null || limit.compareTo(Duration.ZERO) <= 0)) {
        throw halt(FAULTY_CODE, row.name, row + " takes one limit of more than zero, before the next await");
      } else if (isNew(row)) {
        row.limit = limit;
      }
      requireUndoWithoutResult();
    }

    /** In an inferred run such an undo is skipped, and the task's effect stays. */
    private void requireUndoWithoutResult() {
      if (run.row.named && isNew(row) && row.limit != null && undoTakesResult) {
        throw halt(FAULTY_CODE, row.name, row + " may give up without a result, so its undo must not take one. Pass a"
            + " reference of your own to both calls, such as one made from flow.id()");
      }
    }

    public void undo(Undo<S, T> function) {
      Objects.requireNonNull(function, "undo");
      if (row == undoing && row.state == State.GAVE_UP) {
        undoNeedsResult = true;
        throw suspend();
      }
      undoTakesResult = true;
      requireUndoWithoutResult();
      nameUndo(target -> function.run(target, outcome()), row.state == State.SUCCEEDED);
    }

    public void undo(BlockingRun<S> function) {
      nameUndo(Objects.requireNonNull(function, "undo"), row.state != State.REFUSED);
    }

    private void nameUndo(BlockingRun<S> function, boolean hasArguments) {
      requireOwnThread();
      if (hasUndo || awaits != awaitsBefore) {
        throw halt(FAULTY_CODE, row.name, "the undo of " + row + " must be named once, and before the next await");
      }
      hasUndo = true;
      row.undoable |= isNew(row);
      if (row == undoing) {
        DescribedCall<?> chosen = chooseUndo(function);
        undoesNothing = chosen == null;
        undo = undoesNothing ? null : newStep(row.newUndo(run.steps.size() + 1, chosen), chosen);
      } else if (describing.contains(row)) {
        tryUndo(function).filter(present -> row.undo != null || matcher.fitsWhatWasDone(row, present))
            .ifPresent(present -> {
              described.put(row, StoredUndo.of(present));
              describedCalls.put(row, present);
            });
        if (undoMadeNoCall) {
          described.put(row, StoredUndo.NOTHING);
        }
      } else if (hasArguments && row.digest != null && !row.nothingToUndo) {
        undoable.add(row);
        if (isNew(row)) {
          undosOfBegun.put(row, () -> tryUndo(function));
        }
      }
    }

    /** Prefers the stored undo, unless a release has replaced its method, or can no longer make it. Null for none. */
    private DescribedCall<?> chooseUndo(BlockingRun<S> function) {
      if (row.undo != null) {
        DescribedCall<?> known = tryUndo(function).filter(present -> row.undo.isOf(present)
            || matcher.changeOf(row) == null && !present.method().equals(row.undo.method())).orElse(null);
        known = known != null ? known : matcher.callOf(row.undo, type);
        if (known != null) {
          return known;
        }
      }
      DescribedCall<?> present = describeUndo(function);
      if (present == null ? row.undo != null : row.undo != null && row.undo.arguments() == null
          || !encode(row, () -> matcher.fitsWhatWasDone(row, present))) {
        throw halt(CHANGED_CODE, row.name, "the undo of " + row + " may not undo what was done, because the method has"
            + " other arguments than when the step began, and the run has no stored undo that this code can make."
            + " Deploy code that gives the step its former arguments, or whose undo takes only the step's result");
      }
      return present;
    }

    /** Describes and encodes an undo that the run may never need, so a fault of it must not block the run. */
    private Optional<DescribedCall<?>> tryUndo(BlockingRun<S> function) {
      WorkflowFailure blockedBefore = blockage;
      boolean wasSuspended = suspended;
      try {
        DescribedCall<?> present = describeUndo(function);
        if (present == null) {
          undoMadeNoCall = !suspended;
          return Optional.empty();
        }
        StoredUndo.of(present);
        return suspended ? Optional.empty() : Optional.of(present);
      } catch (Throwable e) { // the suspension, or anything that the application's code throws
        if (describing.contains(row) && described.isEmpty() && blockage != null
            && blockage.reason().equals(FAULTY_CODE.name())) {
          doubts.put(call, "the undo of this step of a workflow fails, and would block its run" + UNDO_ADVICE);
        }
        return Optional.empty();
      } finally {
        blockage = blockedBefore;
        suspended = wasSuspended;
      }
    }

    /** Returns null if the function has seen the step's result, and has decided to make no call. */
    private DescribedCall<?> describeUndo(BlockingRun<S> function) {
      Consumer<S> recorded = target -> {
        try {
          function.run(target);
        } catch (Exception e) {
          throw faultyUndo(e);
        }
      };
      describedUndo = row;
      try {
        if (!undoTakesResult || row.state != State.SUCCEEDED) {
          return DescribedCall.ofAny(type, recorded);
        }
        DescribedCall<?> made = DescribedCall.ofAnyIfMade(type, recorded);
        if (made == null && UndoCode.ignoresTarget()) {
          throw halt(FAULTY_CODE, row.name, "the undo of " + row + " never uses its first argument" + UNDO_ADVICE);
        }
        return made;
      } catch (RuntimeException e) { // the function has called no method, or several
        throw faultyUndo(e);
      } finally {
        describedUndo = null;
      }
    }

    /** The method must not catch the exception, and take another path than the run has taken. */
    private Suspension faultyUndo(Exception thrown) {
      return halt(FAULTY_CODE, row.name, "the undo of " + row + " has thrown " + describe(thrown) + UNDO_ADVICE);
    }
  }
}
