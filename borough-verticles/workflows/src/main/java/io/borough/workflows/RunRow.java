package io.borough.workflows;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;

/** A run as the value {@code run} stores it. docs/reference/workflows.md has the format. One thread. */
final class RunRow {
  static final String VALUE = "run";
  static final String KEY = ":" + VALUE;

  /** From this feature level on, a new run gives its steps {@link StepRow#cause causes}, and renames one timer. */
  static final int LEVEL_13 = 13;

  private static final int FORMAT = 1; // of this value and of the steps

  final String id;
  final int version;
  final Instant started;
  int level; // LEVEL_13, or 0 for a run that has started below it and keeps the ids of level 12
  long number; // of events
  WorkflowState state = WorkflowState.RUNNING;
  Instant deadline; // null when there is none, or when it is void
  Instant ended;
  boolean cancelled;
  WorkflowFailure failure; // from the moment at which the run stops
  WorkflowFailure blockedBy;
  WorkflowFailure refusedSettlement;

  RunRow(String id, int version, Instant started) {
    this.id = id;
    this.version = version;
    this.started = started;
  }

  /** Encodes the run, with the names of its open steps for those who read this value alone. */
  Buffer toBuffer(List<String> open) {
    return new RecordJson(null).with("format", FORMAT).with("id", id).with("version", version).with("state", state)
        .with("number", number).with("started", started).with("deadline", deadline).with("ended", ended)
        .with("open", open).with("cancelled", cancelled).with("failure", failure).with("blockedBy", blockedBy)
        .with("refusedSettlement", refusedSettlement).with("level", level).toBuffer();
  }

  static RunRow read(Buffer stored) {
    RecordJson json = RecordJson.read(stored);
    JsonObject fields = json.fields();
    if (!Integer.valueOf(FORMAT).equals(fields.getValue("format"))) {
      throw new IllegalArgumentException(
          "the value " + VALUE + " has the format " + fields.getValue("format") + ", and this code reads " + FORMAT);
    }
    RunRow row = new RunRow(json.required("id"), fields.getInteger("version"), json.time("started"));
    row.level = fields.getInteger("level", 0);
    row.number = fields.getLong("number");
    row.state = WorkflowState.valueOf(json.required("state"));
    row.deadline = json.time("deadline");
    row.ended = json.time("ended");
    row.cancelled = fields.getBoolean("cancelled", false);
    row.failure = json.failure("failure");
    row.blockedBy = json.failure("blockedBy");
    row.refusedSettlement = json.failure("refusedSettlement");
    return row;
  }
}
