package io.borough.workflows.impl;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A step as the table {@code steps} stores it. docs/reference/workflows.md has the format. One thread. */
public final class StepRow {
  public static final String TABLE = "steps";
  public static final String KEYS = ":" + TABLE + "/";

  /** With the suffixes of a repetition and an undo, a name must fit the 64 bytes of a task's key and a timer's id. */
  public static final int MAX_NAME_BYTES = 48;

  /** The reason of a step that is uncertain because its task or message is gone. */
  public static final String WORK_LOST = "WORK_LOST";

  private static final Pattern NAME = Pattern.compile("[^#\\p{Cc}\\p{Cs}]+");

  /** What a step does. */
  public enum Kind { TASK, CALL, SLEEP, SIGNAL, COMMIT, CHILD, FIRST }

  /** Only a step with an effect can be uncertain, and only a termination cancels one. Only a task gives up. */
  public enum State { OPEN, SUCCEEDED, REFUSED, UNCERTAIN, CANCELLED, GAVE_UP }

  public final int number; // from 1, in the order of beginning
  public final String name; // unique in its run
  public final Kind kind;
  public final String partition; // of a call or a child
  private final String givenName;
  public String method; // of a step with an effect
  public String task; // the method under its interface's stored name; null for other steps, and where that is not known
  public String digest; // of the Arguments of a task or a call; null in an undo, and where code of level 12 has written
  public String values; // the Scalars of those arguments, or of a wait's length
  public String content; // of those arguments in any order, if they have a list
  public String order; // the InputOrder at the step's beginning, if the input has one of those values
  public String cause; // the item, signal or digest from which ids by arguments follow; null for the step's name
  public StoredUndo undo; // null until its arguments are known
  public String undoService; // the class of the undo's interface, in a named run
  public Instant began;
  public long revision; // of the turn that began the step; tells its callbacks from those before a drop or a rewind
  public Instant until; // of a sleep, a timeout, or a task that may give up
  public boolean undoable;
  public boolean nothingToUndo; // its undo has seen the result and made no call, so it is not undoable any more
  public int undoes; // the number of the step that this one undoes, or 0
  public boolean detached; // of an undo that cannot be made, or whose step has given up: only the run's end awaits it
  public boolean undoSkipped; // the step has given up, and its undo needs the result
  public List<Integer> rivals = List.of(); // the numbers of the steps whose first this open step awaits
  public int winner; // one of the rivals, or 0
  public String report; // what has arrived of a child's outcome that takes several messages, or null
  public State state = State.OPEN;
  public Instant ended;
  public Buffer result; // JSON, of a task or a call that has succeeded and is no undo
  public WorkflowFailure failure;
  public int signal; // the number of the signal that the step has taken, or 0
  public boolean holds; // the signal came before the method asked for it, so a wait that it asks for first gets it
  public String taskId; // of a task that has been uncertain
  public boolean settled;
  public Class<?> service; // not stored; the interface of a step with an effect, once it is known
  public int place; // not stored; the index among the steps of the method, which are all but the undos
  public Duration limit; // not stored; after which a task that has not begun yet is to give up
  public boolean isUndoBegun; // not stored
  public boolean isResultChecked; // not stored
  public String digestOfSameItem; // of other arguments that are for the step's item of the input, or null; not stored
  public Arguments arguments; // not stored; spares later replays their encoding
  public int outcomeBytes; // not stored
  public final DecodedResult decoded = new DecodedResult(); // not stored

  public StepRow(int number, String name, Kind kind, String method, String partition) {
    this.number = number;
    this.name = name;
    this.kind = kind;
    this.method = method;
    this.partition = partition;
    int suffix = name == null ? -1 : name.indexOf('#');
    this.givenName = suffix < 0 ? name : name.substring(0, suffix);
  }

  public static boolean isValidName(String name) {
    return name != null && NAME.matcher(name).matches() && Buffer.buffer(name).length() <= MAX_NAME_BYTES;
  }

  /** Returns the length of a name up to its first character that no name may have. */
  static int validPrefixLength(String name) {
    Matcher valid = NAME.matcher(name);
    return valid.lookingAt() ? valid.end() : 0;
  }

  /** Returns the {@link #method} of a step. A task has no partition, so its interface tells who receives it. */
  public static String methodOf(Kind kind, Class<?> service, DescribedCall<?> call) {
    return kind == Kind.TASK ? service.getSimpleName() + "." + call.method() : call.method();
  }

  /** Returns the row of this step's undo. Without a call, it has this step's method. */
  public StepRow newUndo(int undoNumber, DescribedCall<?> call) {
    StepRow undoRow = new StepRow(undoNumber, name + "#undo", kind == Kind.CHILD ? Kind.CALL : kind,
        call == null ? method : methodOf(kind, service, call), partition);
    undoRow.undoes = number;
    undoRow.detached = state == State.GAVE_UP;
    undoRow.cause = cause == null ? null : cause + "#undo";
    return undoRow;
  }

  /** Returns the key of a step's or a signal's row, which is readable and sorts by the number. */
  public static String keyOf(int number) {
    String digits = Integer.toString(number);
    return "0".repeat(4 - digits.length()) + digits;
  }

  /** Returns the name that the method has given, which for a wait is its signal's. */
  public String givenName() {
    return givenName;
  }

  public boolean hasNameOf(StepRow other) {
    return givenName.equals(other.givenName);
  }

  /** Returns whether another step has the same kind, method and receiver. A task may keep either of its names. */
  public boolean hasTargetOf(StepRow other) {
    return Objects.equals(partition, other.partition) && hasMethodOf(other);
  }

  public boolean hasMethodOf(StepRow other) {
    return kind == other.kind
        && (Objects.equals(method, other.method) || Objects.equals(storedMethod(), other.storedMethod()));
  }

  /** Returns whether the step calls a method of this stored name, in whichever interface. */
  public boolean calls(String storedName) {
    return method.equals(storedName) || kind == Kind.TASK && method.endsWith("." + storedName);
  }

  private String storedMethod() {
    return task != null ? task : method;
  }

  /** Returns whether the step takes the outcome of its work. Lost work may come back, as a dead letter does. */
  public boolean awaitsWork() {
    return state == State.OPEN || state == State.UNCERTAIN && failure.reason().equals(WORK_LOST);
  }

  /** Returns whether the step is a task, a call or a child. */
  public boolean hasEffect() {
    return kind == Kind.TASK || kind == Kind.CALL || kind == Kind.CHILD;
  }

  /** One turn may end several waits that are overdue. Their times then decide. */
  public boolean hasEndedBefore(StepRow other) {
    boolean bothOverdue = ended.equals(other.ended) && hasTimedOut() && other.hasTimedOut();
    return bothOverdue ? until.isBefore(other.until) : ended.isBefore(other.ended);
  }

  private boolean hasTimedOut() {
    return until != null && signal == 0 && !ended.isBefore(until);
  }

  /** Returns whether this step would have the signal that another wait holds, had that wait never begun. */
  public boolean claimsSignalOf(StepRow holder) {
    return kind == Kind.SIGNAL && hasNameOf(holder) && (state == State.OPEN
        || state == State.SUCCEEDED && (signal != 0 ? holder.signal < signal : holder.ended.isBefore(until)));
  }

  public boolean lacksUndo() {
    return state == State.SUCCEEDED && undoable && undo == null;
  }

  public boolean needsDetachedUndo() {
    return state == State.GAVE_UP && undoable && !isUndoBegun && !undoSkipped;
  }

  public boolean mayGiveUp() {
    return kind == Kind.TASK && until != null;
  }

  /** Returns whether an await of the step throws its failure. */
  public boolean hasFailed() {
    return state == State.REFUSED || state == State.GAVE_UP;
  }

  /** Returns whether an await of the step returns or throws. */
  public boolean hasOutcome() {
    return state == State.SUCCEEDED || hasFailed();
  }

  public boolean needsOperator() {
    return state == State.UNCERTAIN || state == State.REFUSED && undoes != 0;
  }

  public boolean needsOutcome() {
    return state == State.OPEN || needsOperator();
  }

  public void end(State outcome, Instant at, Buffer json, WorkflowFailure why) {
    state = outcome;
    ended = at;
    result = json;
    failure = why;
    report = null;
    outcomeBytes = json != null ? json.length()
        : why != null ? new RecordJson(null).with("failure", why).toBuffer().length() : 0;
  }

  public Buffer toBuffer() {
    RecordJson json = new RecordJson(result).with("name", name).with("kind", kind).with("method", method)
        .with("partition", partition).with("state", state).with("began", began).with("revision", revision)
        .with("until", until).with("ended", ended).with("undoable", undoable).with("undoes", undoes)
        .with("signal", signal).with("taskId", taskId).with("settled", settled).with("failure", failure)
        .with("digest", digest).with("values", values).with("order", order).with("cause", cause).with("task", task)
        .with("content", content).with("detached", detached).with("rivals", rivals.isEmpty() ? null : rivals)
        .with("winner", winner).with("report", report).with("undoSkipped", undoSkipped)
        .with("undoService", undoService).with("holds", holds).with("nothingToUndo", nothingToUndo);
    if (undo != null) {
      json.with("undoMethod", undo.method()).with("undoDigest", undo.digest())
          .with("undoArguments", Objects.toString(undo.arguments(), null));
    }
    return json.toBuffer();
  }

  public static StepRow read(int number, Buffer stored) {
    RecordJson json = RecordJson.read(stored);
    JsonObject fields = json.fields();
    StepRow row = new StepRow(number, json.required("name"), Kind.valueOf(json.required("kind")),
        fields.getString("method"), fields.getString("partition"));
    row.task = fields.getString("task");
    row.digest = fields.getString("digest");
    row.values = fields.getString("values");
    row.content = fields.getString("content");
    row.order = fields.getString("order");
    row.cause = fields.getString("cause");
    if (fields.containsKey("undoMethod")) {
      String arguments = fields.getString("undoArguments");
      row.undo = new StoredUndo(json.required("undoMethod"), json.required("undoDigest"),
          arguments == null ? null : Buffer.buffer(arguments));
    }
    row.undoService = fields.getString("undoService");
    row.began = json.time("began");
    row.revision = fields.getLong("revision");
    row.until = json.time("until");
    row.undoable = fields.getBoolean("undoable", false);
    row.nothingToUndo = fields.getBoolean("nothingToUndo", false);
    row.undoes = fields.getInteger("undoes", 0);
    row.signal = fields.getInteger("signal", 0);
    row.holds = fields.getBoolean("holds", false);
    row.taskId = fields.getString("taskId");
    row.settled = fields.getBoolean("settled", false);
    row.end(State.valueOf(json.required("state")), json.time("ended"), json.result(), json.failure("failure"));
    row.detached = fields.getBoolean("detached", false);
    row.undoSkipped = fields.getBoolean("undoSkipped", false);
    row.rivals = fields.getJsonArray("rivals", JsonArray.of()).stream().map(Integer.class::cast).toList();
    row.winner = fields.getInteger("winner", 0);
    row.report = fields.getString("report");
    return row;
  }

  @Override
  public String toString() {
    String receiver = partition == null ? "" : " of " + partition;
    return kind + " " + name + (method == null ? "" : " (" + method + receiver + ")");
  }
}
