package io.borough.workflows;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.regex.Pattern;

/** A step as the table {@code steps} stores it. docs/reference/workflows.md has the format. One thread. */
final class StepRow {
  static final String TABLE = "steps";
  static final String KEYS = ":" + TABLE + "/";

  /** With the suffixes of a repetition and an undo, a name must fit the 64 bytes of a task's key and a timer's id. */
  static final int MAX_NAME_BYTES = 48;

  private static final Pattern NAME = Pattern.compile("[^#\\p{Cc}\\p{Cs}]+");

  enum Kind { TASK, CALL, SLEEP, SIGNAL, COMMIT }

  /** Only a task can be uncertain, and only a sleep or a wait for a signal is cancelled. */
  enum State { OPEN, SUCCEEDED, REFUSED, UNCERTAIN, CANCELLED }

  final int number; // from 1, in the order of beginning; the undos follow all other steps
  final String name; // unique in its run
  final Kind kind;
  final String method; // of a task or a call
  final String partition; // of a call
  Instant began;
  long revision; // of the turn that began the step, which tells its callbacks from those before a drop or a rewind
  Instant until; // of a sleep or a timeout
  boolean undoable;
  int undoes; // the number of the step that this one undoes, or 0
  State state = State.OPEN;
  Instant ended;
  Buffer result; // JSON, of a task or a call that has succeeded and is no undo
  WorkflowFailure failure;
  int signal; // the number of the signal that the step has taken, or 0
  String taskId; // of a task that has been uncertain
  boolean settled;
  int outcomeBytes; // not stored
  final DecodedResult decoded = new DecodedResult(); // not stored

  StepRow(int number, String name, Kind kind, String method, String partition) {
    this.number = number;
    this.name = name;
    this.kind = kind;
    this.method = method;
    this.partition = partition;
  }

  static boolean isValidName(String name) {
    return name != null && NAME.matcher(name).matches() && Buffer.buffer(name).length() <= MAX_NAME_BYTES;
  }

  /** Returns the key of a step's or a signal's row, which is readable and sorts by the number. */
  static String keyOf(int number) {
    String digits = Integer.toString(number);
    return "0".repeat(4 - digits.length()) + digits;
  }

  /** Returns the name that the method has given, which for a wait is its signal's. */
  String givenName() {
    int suffix = name.indexOf('#');
    return suffix < 0 ? name : name.substring(0, suffix);
  }

  /** Returns whether the step is a task or a call. */
  boolean hasEffect() {
    return kind == Kind.TASK || kind == Kind.CALL;
  }

  boolean needsOperator() {
    return state == State.UNCERTAIN || state == State.REFUSED && undoes != 0;
  }

  boolean needsOutcome() {
    return state == State.OPEN || needsOperator();
  }

  void end(State outcome, Instant at, Buffer json, WorkflowFailure why) {
    state = outcome;
    ended = at;
    result = json;
    failure = why;
    outcomeBytes = json != null ? json.length()
        : why != null ? new StoredJson(null).with("failure", why).toBuffer().length() : 0;
  }

  Buffer toBuffer() {
    return new StoredJson(result).with("name", name).with("kind", kind).with("method", method)
        .with("partition", partition).with("state", state).with("began", began).with("revision", revision)
        .with("until", until).with("ended", ended).with("undoable", undoable).with("undoes", undoes)
        .with("signal", signal).with("taskId", taskId).with("settled", settled).with("failure", failure).toBuffer();
  }

  static StepRow read(int number, Buffer stored) {
    StoredJson json = StoredJson.read(stored);
    JsonObject fields = json.fields();
    StepRow row = new StepRow(number, json.required("name"), Kind.valueOf(json.required("kind")),
        fields.getString("method"), fields.getString("partition"));
    row.began = json.time("began");
    row.revision = fields.getLong("revision");
    row.until = json.time("until");
    row.undoable = fields.getBoolean("undoable", false);
    row.undoes = fields.getInteger("undoes", 0);
    row.signal = fields.getInteger("signal", 0);
    row.taskId = fields.getString("taskId");
    row.settled = fields.getBoolean("settled", false);
    row.end(State.valueOf(json.required("state")), json.time("ended"), json.result(), json.failure("failure"));
    return row;
  }

  @Override
  public String toString() {
    String receiver = partition == null ? "" : " of " + partition;
    return kind + " " + name + (method == null ? "" : " (" + method + receiver + ")");
  }
}
