package io.borough.workflows.impl.inferred;

import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.impl.Arguments;
import io.borough.workflows.impl.Blockage;
import io.borough.workflows.impl.StepMatching;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StoredUndo;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ForkJoinTask;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Knows a step by its place, name and arguments, and gives a new step the ids of its {@link LoopItems item}. */
final class InferredSteps implements StepMatching {
  private static final String CHANGE_WARNING = "a workflow's step has begun with other arguments than the method has"
      + " for it now, and its run goes on with the stored outcome. " + StepMatcher.CAUSES
      + ". Workflows.check names such runs";
  private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final InferredRun run;
  private final LoopItems items;
  private final StepMatcher matcher;

  InferredSteps(InferredRun run) {
    this.run = run;
    this.items = new LoopItems(run);
    this.matcher = new StepMatcher(run, items);
  }

  @Override
  public String storedName(String given) {
    return given;
  }

  @Override
  public Arguments argumentsOf(StepRow wanted, DescribedCall<?> call, List<Instant> times) {
    return matcher.argumentsOf(wanted, call, times);
  }

  @Override
  public Match next(StepRow wanted, Arguments arguments) {
    return matcher.firstUnmet() == null ? Match.NEW : matcher.next(wanted, arguments);
  }

  @Override
  public StepRow firstUnmet() {
    return matcher.firstUnmet();
  }

  @Override
  public String advice() {
    return "";
  }

  @Override
  public WorkflowFailure admit(StepRow row, String given, DescribedCall<?> call, Arguments arguments,
      Stream<StepRow> begun) {
    if (!StepRow.isValidName(given)) {
      return Blockage.FAULTY_CODE.at(null, "the name of a step has 1 to " + StepRow.MAX_NAME_BYTES
          + " bytes without # and control characters, and is not " + given);
    }
    if (arguments != null) {
      Set<Integer> values = ArgumentValues.of(arguments);
      setValues(row, values);
      row.content = ArgumentValues.content(arguments);
      List<StepRow> rounds = Stream.concat(run.stored.stepsOfMethod().stream(), begun).filter(row::hasNameOf).toList();
      row.cause = items.causeOf(row, call, arguments, values, rounds);
    }
    return matcher.obstacleTo(row);
  }

  private void setValues(StepRow row, Set<Integer> values) {
    row.values = Scalars.format(values);
    row.order = run.inputOrder().fingerprintFor(values);
  }

  @Override
  public DescribedCall<?> callOf(StoredUndo undo, Class<?> service) {
    return undo.toCall(service, Scalars::in);
  }

  /** A parallel stream gives a part of its work to the calling thread, and sometimes all of it. */
  @Override
  public boolean hasLostOrder() {
    return STACK.walk(frames -> frames
        .takeWhile(frame -> frame.getDeclaringClass() != run.stored.getClass())
        .anyMatch(frame -> frame.getDeclaringClass() == ForkJoinTask.class));
  }

  @Override
  public WorkflowFailure meetWait(StepRow row, Instant from, Instant until) {
    if (row.began == null) {
      setValues(row, run.inputOrder().valuesOfWait(from, until));
    } else if (!run.code.matchesByPosition() && row.order != null && run.inputOrder().hasChangedSince(row)) {
      return matcher.obstacleToWait(row, run.inputOrder(), run.inputOrder().valuesOfWait(from, until));
    }
    return null;
  }

  @Override
  public void awaited(StepRow row) {
    items.add(row);
  }

  @Override
  public void read(StepRow row, Buffer json, Supplier<?> decoder) {
    items.addOutcome(row, json, decoder);
  }

  @Override
  public WorkflowFailure obstacleToResult(StepRow row) {
    return matcher.obstacleToResult(row);
  }

  @Override
  public WorkflowFailure changeOf(StepRow row) {
    return !matcher.hasChanged(row) ? null : Blockage.CHANGED_ARGUMENTS.at(row.name, StepMatcher.otherArguments(row)
        + ". The run goes on with the stored step, unless the method repeats that step's name or call");
  }

  @Override
  public String warningOfChanges() {
    return CHANGE_WARNING;
  }

  @Override
  public boolean isDoubtful(StepRow row) {
    return matcher.isDoubtful(row);
  }

  @Override
  public boolean fitsWhatWasDone(StepRow row, DescribedCall<?> undo) {
    return matcher.fitsWhatWasDone(row, undo);
  }
}
