package io.borough.workflows.impl;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowState;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** A run as the value {@code run} stores it. docs/reference/workflows.md has the format. One thread. */
public final class RunRow {
  public static final String VALUE = "run";
  public static final String KEY = ":" + VALUE;

  /** The ids of an inferred run of this level may follow its steps' {@link StepRow#cause causes}. */
  public static final int LEVEL_13 = 13;

  private static final int FORMAT = 1; // of this value and of the steps
  private static final int OWN_DIGITS = 20; // of a round's id; all rounds of a run share the other twelve

  /** The stored level of a named run. The release of level 13 keeps that field, and would drop a new one. */
  private static final int NAMED = 1_000;

  public final String id;
  public final int version;
  public final Instant started;
  public int level; // LEVEL_13, or 0 for a run that has started below it and keeps the ids of level 12
  public boolean idsByPosition; // whether a run of level 13 keeps those ids too
  public boolean named; // false in an inferred run, which an earlier release has begun under WorkflowDeclaration.of
  public String home; // the partition in which the run has started; null in a run that keeps the keys of level 13
  public boolean keepsOrder; // false in a run that release 14 may have replayed, which reads sets in hash order
  public long number; // of events
  public WorkflowState state = WorkflowState.RUNNING;
  public Instant deadline; // null when there is none, or when it is void
  public Instant ended;
  public boolean cancelled;
  public WorkflowFailure failure; // from the moment at which the run stops
  public WorkflowFailure blockedBy;
  public WorkflowFailure refusedSettlement;
  public long round = 1; // rises with each continuation and restart
  public String firstInput; // the digest of the start's input, once a round has replaced that input; otherwise null
  public Parent parent; // null unless the run is a child
  public boolean reported; // whether a child has sent its outcome to its parent
  public boolean cancelsNextRound; // whether the parent has cancelled a child that has committed
  /** The numbers of this round's waits that have taken a signal, and that the method has not got past. */
  public final SortedSet<Integer> unreadWaits = new TreeSet<>();
  /** Counts the signals that the ended rounds have neither read nor passed on, by their names. */
  public final SortedMap<String, Long> unreadSignals = new TreeMap<>();

  /** The step of another run that awaits this one. */
  public record Parent(String partition, int step, long revision) {}

  public RunRow(String id, int version, Instant started) {
    this.id = id;
    this.version = version;
    this.started = started;
  }

  /** Returns whether the ids of the run's work follow the names of its steps, and not their causes. */
  public boolean hasIdsOfLevel12() {
    return level < LEVEL_13 || idsByPosition;
  }

  /** Returns whether the keys of the run's steps follow from its id and their names alone. */
  public boolean hasKeysByName() {
    return named && home != null;
  }

  /** Runs code that reads the run's values, whose sets must have the same order in each replay. */
  public <T> T reading(Supplier<T> code) {
    return keepsOrder ? code.get() : DescribedCall.readAsRelease14(code);
  }

  /** Returns an id that a restored cluster repeats. Its first digits are new, since applications may shorten it. */
  public String idOfNextRound() {
    return Arguments.digestOf("round after " + id).substring(0, OWN_DIGITS) + id.substring(OWN_DIGITS);
  }

  public static boolean areRoundsOfOneRun(String id, String other) {
    return id.equals(other) || id.length() > OWN_DIGITS && other.endsWith(id.substring(OWN_DIGITS));
  }

  /** Encodes the run, with the names of its open steps for those who read this value alone. */
  public Buffer toBuffer(List<String> open) {
    RecordJson json = new RecordJson(null).with("format", FORMAT).with("id", id).with("version", version)
        .with("state", state).with("number", number).with("started", started).with("deadline", deadline)
        .with("ended", ended).with("open", open).with("cancelled", cancelled).with("failure", failure)
        .with("blockedBy", blockedBy).with("refusedSettlement", refusedSettlement).with("level", named ? NAMED : level)
        .with("round", round > 1 && level >= LEVEL_13 ? round : null).with("firstInput", firstInput)
        .with("idsByPosition", idsByPosition || named).with("home", home).with("keepsOrder", keepsOrder)
        .with("unreadWaits", unreadWaits.isEmpty() ? null : List.copyOf(unreadWaits))
        .with("unreadSignals", unreadSignals.isEmpty() ? null : new JsonObject(new TreeMap<>(unreadSignals)));
    if (parent != null) {
      json.with("parent", parent.partition()).with("parentStep", parent.step())
          .with("parentRevision", parent.revision()).with("reported", reported)
          .with("cancelsNextRound", cancelsNextRound);
    }
    return json.toBuffer();
  }

  public static RunRow read(Buffer stored) {
    RecordJson json = RecordJson.read(stored);
    JsonObject fields = json.fields();
    if (!Integer.valueOf(FORMAT).equals(fields.getValue("format"))) {
      throw new IllegalArgumentException(
          "the value " + VALUE + " has the format " + fields.getValue("format") + ", and this code reads " + FORMAT);
    }
    RunRow row = new RunRow(json.required("id"), fields.getInteger("version"), json.time("started"));
    row.named = fields.getInteger("level", 0) == NAMED;
    row.level = row.named ? LEVEL_13 : fields.getInteger("level", 0);
    row.idsByPosition = fields.getBoolean("idsByPosition", false);
    row.home = fields.getString("home");
    row.keepsOrder = fields.getBoolean("keepsOrder", false);
    row.number = fields.getLong("number");
    row.state = WorkflowState.valueOf(json.required("state"));
    row.deadline = json.time("deadline");
    row.ended = json.time("ended");
    row.cancelled = fields.getBoolean("cancelled", false);
    row.failure = json.failure("failure");
    row.blockedBy = json.failure("blockedBy");
    row.refusedSettlement = json.failure("refusedSettlement");
    row.round = fields.getLong("round", 1L);
    row.firstInput = fields.getString("firstInput");
    row.reported = fields.getBoolean("reported", false);
    row.cancelsNextRound = fields.getBoolean("cancelsNextRound", false);
    fields.getJsonArray("unreadWaits", JsonArray.of()).forEach(number -> row.unreadWaits.add((Integer) number));
    JsonObject unread = fields.getJsonObject("unreadSignals", JsonObject.of());
    unread.fieldNames().forEach(name -> row.unreadSignals.put(name, unread.getLong(name)));
    if (fields.containsKey("parent")) {
      row.parent =
          new Parent(json.required("parent"), fields.getInteger("parentStep"), fields.getLong("parentRevision"));
    }
    return row;
  }
}
