package io.borough.workflows.impl.engine;

import io.borough.Payload;
import io.borough.error.HandlerException;
import io.borough.impl.recording.DescribedCall;
import io.borough.workflows.WorkflowFailure;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.impl.RecordJson;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.StepRow.State;
import io.borough.workflows.impl.engine.Replay.NewStep;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** What an operator does to a whole run. A timer brings the order to the run, as it brings a settlement. */
public enum RunAction {
  RETRY, RESTART, TERMINATE;

  private static final String TERMINATED = "TERMINATED";

  /** Returns the id of the order's timer. */
  public String timer() {
    return SettledOutcome.TIMERS + name().toLowerCase(Locale.ROOT);
  }

  /** Returns the payload of that timer. */
  public Payload orderFor(RunRow run) {
    return Payload.of(new RecordJson(null).with("run", run.id).toBuffer().toString());
  }

  /** Returns the action that a timer orders, or null. */
  public static RunAction ofTimer(String id) {
    return Stream.of(values()).filter(action -> action.timer().equals(id)).findFirst().orElse(null);
  }

  /** Returns whether a run's stored refusal, which may be null or another order's, can be one of this action. */
  public boolean mayBeRefusedBy(WorkflowFailure refusal) {
    return refusal != null && switch (refusal.reason()) {
      case "NOT_RETRYABLE" -> this == RETRY;
      case "NOT_RESTARTABLE" -> this == RESTART;
      case "RUN_ENDED" -> this != RESTART;
      case "OTHER_RUN" -> false; // the ids tell that
      default -> true;
    };
  }

  /** Takes an order and returns true, or shows its refusal in the status. The caller begins a restart's round. */
  public boolean take(Run<?, ?> run, Buffer order, Run.Moment at) {
    try {
      String id = runOf(order);
      if (this == RESTART ? !run.row.id.equals(id) : !RunRow.areRoundsOfOneRun(run.row.id, id)) {
        throw new HandlerException(409, "OTHER_RUN", "the partition has the run " + run.row.id + " now");
      }
      switch (this) {
        case RETRY -> retry(run, at);
        case RESTART -> requireRestartable(run);
        default -> terminate(run, at);
      }
      run.row.refusedSettlement = null;
      return true;
    } catch (HandlerException refusal) {
      run.row.refusedSettlement = RunRefusals.failureOf(null, refusal);
      return false;
    }
  }

  private static String runOf(Buffer order) {
    try {
      return RecordJson.read(order).required("run");
    } catch (RuntimeException e) { // also for a field of another type
      throw SettledOutcome.invalid("the order cannot be read: " + e.getMessage());
    }
  }

  /** Refuses before it changes a step. The steps that do not fit into one turn are left for a further retry. */
  private static void retry(Run<?, ?> run, Run.Moment at) {
    if (run.row.state.hasEnded()) {
      throw run.ended();
    }
    Replay<?, ?> replay = Replay.of(run);
    List<StepRow> waiting = run.open().stream().filter(StepRow::needsOperator).toList();
    List<StepRow> needless = waiting.stream().filter(step -> isNeedlessUndo(step, run)).toList();
    List<NewStep> found = waiting.stream().filter(step -> !needless.contains(step)).map(step -> {
      DescribedCall<?> call = callOf(step, run, replay);
      return new NewStep(step, call, call.arguments().length());
    }).toList();
    WorkflowFailure obstacle = Run.obstacleTo(found, at);
    if (obstacle != null) {
      throw notRetryable(obstacle.message());
    }
    needless.forEach(undo -> run.succeeded(undo, null, at.now()));
    for (NewStep again : found) {
      if (run.hasRoom()) {
        run.reopen(again, at);
      }
    }
  }

  /** Returns whether a step is an undo that was missing, and for which the code makes no call. */
  private static boolean isNeedlessUndo(StepRow step, Run<?, ?> run) {
    return run.row.named && step.undoes != 0 && step.detached && (run.step(step.undoes).nothingToUndo
        || NamedUndos.needsNone(run, run.step(step.undoes)));
  }

  private static DescribedCall<?> callOf(StepRow step, Run<?, ?> run, Replay<?, ?> replay) {
    if (step.kind == Kind.CALL && step.state == State.UNCERTAIN) {
      throw notRetryable(step + " may have had its effect, which a second message would repeat. Settle the step");
    } else if (step.undoes == 0) {
      DescribedCall<?> call = replay.callOf(step);
      if (call == null || replay.hasOtherCallFor(step)) {
        throw notRetryable("the method does not have " + step + " as it has begun. Correct that, or settle the step");
      }
      return call;
    } else if (run.row.named) {
      DescribedCall<?> call = NamedUndos.callOf(run, run.step(step.undoes));
      if (call == null) {
        throw notRetryable(NamedUndos.missing(run.step(step.undoes)).getMessage());
      }
      return call;
    }
    Replay<?, ?> undoing = Replay.undoing(run, run.step(step.undoes));
    if (undoing.blockage() != null || undoing.undo() == null || !step.calls(undoing.undo().call().method())) {
      throw notRetryable("the method does not have the undo " + step + ". Correct that, or settle the step");
    }
    return undoing.undo().call();
  }

  private static HandlerException notRetryable(String why) {
    return new HandlerException(409, "NOT_RETRYABLE", why);
  }

  private static void requireRestartable(Run<?, ?> run) {
    String why = run.row.state != WorkflowState.FAILED ? "the run is " + run.row.state + ", and not FAILED"
        : run.hasCommitted() ? "the run has committed, so a restart would repeat steps that were not undone"
        : run.steps.stream().anyMatch(step -> step.undoSkipped || isTermination(step.failure))
            ? "a step has given up or was terminated, and may have had an effect that was not undone"
        : isTermination(run.row.failure) ? "the run was terminated, and its steps were not undone"
        : run.row.parent != null ? "the run is a child, and " + run.row.parent.partition() + " has its failure" : null;
    if (why != null) {
      throw new HandlerException(409, "NOT_RESTARTABLE", why);
    }
  }

  private static void terminate(Run<?, ?> run, Run.Moment at) {
    if (!run.row.state.hasEnded()) {
      WorkflowFailure cause = run.row.blockedBy != null ? run.row.blockedBy : run.row.failure;
      String after = cause == null ? "" : " after " + cause.reason() + ": " + cause.message();
      run.terminate(RunRefusals.failureOf(null,
          new HandlerException(409, TERMINATED, "an operator has terminated the run" + after)), at.now());
    } else if (!isTermination(run.row.failure)) {
      throw run.ended();
    }
  }

  private static boolean isTermination(WorkflowFailure failure) {
    return failure != null && failure.reason().equals(TERMINATED);
  }
}
