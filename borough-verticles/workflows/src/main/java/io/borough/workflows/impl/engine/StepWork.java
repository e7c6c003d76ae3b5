package io.borough.workflows.impl.engine;

import io.borough.Internal;
import io.borough.Turn;
import io.borough.workflows.Workflow;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.engine.Replay.NewStep;
import io.vertx.core.Future;
import java.util.function.Consumer;

/** Creates and cancels the tasks, messages and timers of steps. Thread: that of the turn. */
public final class StepWork {
  private static final String TIMERS = "step:";

  /** Names {@link Workflow#stepEnded} for callbacks, which need an interface without type parameters. */
  interface Callbacks {
    @Internal
    Future<Void> stepEnded(int number, long revision);
  }

  private StepWork() {}

  /** Throws when the turn could not begin a step. */
  public static void check(Turn turn, NewStep step) {
    if (step.row().kind == Kind.TASK) {
      step.call().checkTask(turn);
    } else if (step.row().hasEffect()) {
      step.call().checkQuestion(turn, step.row().partition);
    }
    if (step.row().kind == Kind.CHILD) {
      ChildMessages.checkWorkflow(turn, step.row().partition);
    }
  }

  public static void write(Turn turn, RunRow run, Run.Changes<?, ?> changes) {
    for (StepRow step : changes.abandoned) {
      if (step.kind == Kind.TASK) {
        turn.cancelTask(step.name);
      } else {
        turn.cancelTimer(TIMERS + step.name);
      }
    }
    for (StepRow step : changes.rows) {
      if (step.mayGiveUp() && !step.needsOutcome()) {
        turn.cancelTimer(TIMERS + step.name);
      }
    }
    changes.begun.forEach(step -> begin(turn, run, step));
    turn.setCause(null);
    changes.cancelledChildren.forEach(step -> ChildMessages.cancel(turn, step)); // behind a start of this turn
  }

  /** The run's id and the step's cause or name determine the ids of the step's work, whichever event begins it. */
  private static void begin(Turn turn, RunRow run, NewStep begun) {
    StepRow step = begun.row();
    Consumer<Callbacks> ended = self -> self.stepEnded(step.number, step.revision);
    boolean isByPosition = run.hasIdsOfLevel12() || step.cause == null;
    String cause = run.id + " " + (isByPosition ? step.name : step.cause);
    turn.setCause(cause);
    if (step.hasEffect() && run.hasKeysByName()) {
      cause += turn.partition().equals(run.home) ? "" : "\n" + turn.partition(); // a copy of a run is other work
      turn.deriveNextId("step " + cause);
    }
    if (step.kind == Kind.TASK) {
      begun.call().startTask(turn, step.name, isByPosition ? step.name : step.givenName())
          .onSuccess(Callbacks.class, ended).onFailure(Callbacks.class, ended);
    } else if (step.kind == Kind.CALL) {
      begun.call().ask(turn, step.partition).onSuccess(Callbacks.class, ended).onFailure(Callbacks.class, ended);
    } else if (step.kind == Kind.CHILD) {
      ChildMessages.start(turn, run, begun, cause).onRefusal(Callbacks.class, ended);
    }
    if (step.until != null) {
      turn.setTimer(TIMERS + step.name, step.until, Callbacks.class, ended);
    }
  }
}
