package io.borough.workflows;

import io.borough.error.HandlerException;
import io.borough.testing.InferredRow;
import io.borough.workflows.impl.Inbox;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.engine.Replay.NewStep;
import io.borough.workflows.impl.engine.Run;
import io.borough.workflows.impl.engine.RunAction;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Gives a run its events without a node, and keeps the entries and the work that its turns would write. */
final class RunInMemory {
  static final Signal<String> NOTE = Signal.of("note", String.class);
  static final Signal<String> OTHER = Signal.of("other", String.class);
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  final SortedMap<String, Buffer> entries = new TreeMap<>();
  /** All tasks, messages and timers, in the order of their beginning. */
  final List<NewStep> begun = new ArrayList<>();
  /** Those that have neither ended nor been cancelled. */
  final List<StepRow> underWay = new ArrayList<>();
  Run<String, String> run;
  /** Those of the last turn. */
  Run.Changes<String, String> written;
  private long turns;

  /** Starts a run. */
  RunInMemory(BiFunction<Flow, String, String> method) {
    this(named(method));
  }

  RunInMemory(WorkflowDeclaration<String, String> code) {
    this(code, Run.rowOfNew(code.code(), "id", START));
  }

  private RunInMemory(WorkflowDeclaration<String, String> code, RunRow row) {
    run = new Run<>(code.code(), () -> "input", row, entries);
    advance();
  }

  /** Continues a stored run that has no step yet, and whose rules are inferred. */
  static RunInMemory inferred(BiFunction<Flow, String, String> method) {
    return new RunInMemory(named(method), RunRow.read(InferredRow.OF_LEVEL_12.of("id", START)));
  }

  static RunInMemory of(boolean isNamed, BiFunction<Flow, String, String> method) {
    return isNamed ? new RunInMemory(method) : inferred(method);
  }

  static WorkflowDeclaration<String, String> named(BiFunction<Flow, String, String> method) {
    return WorkflowDeclaration.named(String.class, String.class, method).signals(NOTE, OTHER);
  }

  /** Reads the run from its entries, as an actor with this code does. */
  void load(BiFunction<Flow, String, String> method) {
    load(named(method));
  }

  void load(WorkflowDeclaration<String, String> code) {
    run = new Run<>(code.code(), run.input, RunRow.read(entries.get(RunRow.KEY)), entries);
  }

  WorkflowState state() {
    return run.row.state;
  }

  /** Ends a step well. The result of a task or a call is its name, and a wait ends by its timer. */
  void succeed(StepRow step) {
    succeed(step, step.name);
  }

  void succeed(StepRow step, String result) {
    succeedWithJson(step, Json.encodeToBuffer(result));
  }

  void succeedWithJson(StepRow step, Buffer result) {
    if (step.hasEffect()) {
      run.succeeded(take(step), result, now());
    } else {
      run.timeIsUp(take(step), now());
    }
    advance();
  }

  void refuse(StepRow step) {
    run.refused(take(step), new HandlerException(409, "NO", "refused"), null, now());
    advance();
  }

  private StepRow take(StepRow step) {
    underWay.remove(step);
    return run.awaiting(step.number, step.revision);
  }

  void signal(String text) {
    signal(NOTE, text);
  }

  void signal(Signal<String> signal, String text) {
    Buffer json = Json.encodeToBuffer(text);
    entries.put(Inbox.KEYS + signal.name() + "/" + StepRow.keyOf(run.signal(signal.name(), json)), json);
    advance();
  }

  /** Lets time pass without any timer. */
  void pass(Duration time) {
    turns += time.toSeconds();
  }

  /** Takes an operator's retry. */
  void retrySteps() {
    RunAction.RETRY.take(run, Buffer.buffer(RunAction.RETRY.orderFor(run.row).<String>body()), moment());
    advance();
  }

  void cancel() {
    if (run.cancel(now())) {
      advance();
    }
  }

  void retry() {
    write(run.retry(moment()));
  }

  /** Lets all steps succeed until none is under way. */
  void finish() {
    while (!underWay.isEmpty()) {
      succeed(underWay.get(0));
    }
  }

  private Instant now() {
    return START.plusSeconds(turns);
  }

  private Run.Moment moment() {
    return new Run.Moment(now(), turns + 1, step -> { });
  }

  private void advance() {
    write(run.advance(moment()));
  }

  private void write(Run.Changes<String, String> changes) {
    turns++;
    written = changes;
    entries.put(RunRow.KEY, run.toBuffer());
    changes.rows.forEach(step -> entries.put(StepRow.KEYS + StepRow.keyOf(step.number), step.toBuffer()));
    changes.abandoned.forEach(step -> underWay.removeIf(each -> each.number == step.number));
    changes.begun.forEach(step -> underWay.add(step.row()));
    begun.addAll(changes.begun);
  }
}
