package io.borough.verticles.simulation.workload.workflow;

import static io.borough.workflows.WorkflowState.FAILED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.simulation.workload.workflow.Member.Diary;
import io.borough.verticles.simulation.workload.workflow.Member.Notes;
import io.borough.verticles.simulation.workload.workflow.Member.Round;
import io.borough.verticles.simulation.workload.workflow.Move.Action;
import io.borough.verticles.simulation.workload.workflow.Move.Join;
import io.borough.verticles.simulation.workload.workflow.Move.Kind;
import io.borough.verticles.simulation.workload.workflow.Provider.Work;
import io.borough.workflows.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Compares the ended runs of {@link Families} with their effects.
 *
 * @param runs by their partitions, without the erased ones
 * @param journal of the stock
 * @param erased the partitions that may have forgotten what they had done
 */
record FamilyAudit(Map<String, Ended> runs, List<Effect> journal, Provider provider, Set<String> erased) {
  /** A run, with the result, the stored signals and the commit of its last round. */
  record Ended(Diary diary, Notes result, List<String> storedSignals, boolean hasCommitted) {}

  /** What must have become of a step's effect. A termination leaves it as it is. */
  private enum Fate { KEPT, UNDONE, LEFT }

  void check() {
    runs.forEach(this::checkRun);
  }

  private void checkRun(String partition, Ended run) {
    List<Round> rounds = run.diary.rounds();
    String what = partition + " with " + run;
    assertThat(rounds).as("the rounds of %s", what).extracting(Round::id).doesNotHaveDuplicates();
    List<String> waiting = run.diary.signals();
    for (int index = 0; index < rounds.size() - 1; index++) {
      Round round = rounds.get(index);
      Round next = rounds.get(index + 1);
      if (round.reason() == null) {
        assertThat(next.input().furtherRounds()).as("the rounds of %s", what)
            .isEqualTo(round.input().furtherRounds() - 1);
        checkRound(round, next.input().before(), false);
        waiting = take(waiting, next.input().before(), what);
      } else {
        assertThat(round.state() == FAILED && !round.wasTerminated() && next.input().equals(round.input()))
            .as("a failed round of %s is restarted with its input", what).isTrue();
        checkRound(round, null, false);
        waiting = run.diary.signals().subList(next.signalsBefore(), run.diary.signals().size());
      }
    }
    assertThat(run.storedSignals).as("the signals in the last round of %s", what).isEqualTo(waiting);
    assertThat(run.result != null).as("%s has a result", what).isEqualTo(run.diary.last().state() == SUCCEEDED);
    checkRound(run.diary.last(), run.result, run.hasCommitted);
    if (run.result != null) {
      take(waiting, run.result, what);
    }
  }

  /** Requires that a round has seen the oldest signals in their order, and returns the later ones. */
  private List<String> take(List<String> waiting, Notes notes, String what) {
    List<String> later = waiting;
    for (String signal : notes.signals()) {
      int missed = later.indexOf(signal);
      assertThat(missed).as("the signals that a round has missed before %s in %s", signal, what).isZero();
      later = later.subList(missed + 1, later.size());
    }
    return later;
  }

  /** The notes are null if the round has stopped. */
  private void checkRound(Round round, Notes notes, boolean hasCommitted) {
    if (notes == null) {
      assertThat(round.reason()).as("the failure of %s", round)
          .isIn(Provider.DECLINED, Step.GAVE_UP, "CANCELLED", "DEADLINE_PASSED", "TERMINATED");
    } else {
      assertThat(notes.round()).as("the notes of %s", round).isEqualTo(round.id());
    }
    boolean isFinal = hasCommitted;
    for (Move move : Move.of(round.id(), round.input().generations() > 0)) {
      isFinal &= move.join() != Join.COMMIT;
      Fate fate = round.wasTerminated() ? Fate.LEFT : notes != null || isFinal ? Fate.KEPT : Fate.UNDONE;
      for (Action action : move.actions()) {
        String what = action + ", which is " + fate + " in " + round;
        assertThat(move.catches() && action.step().equals(round.failedStep())).as("a catch misses %s", what).isFalse();
        List<String> possible = switch (action.kind()) {
          case TASK, TASK_THAT_GIVES_UP -> checkTask(action, fate, what);
          case CALL -> checkCall(action, fate, what);
          case CHILD -> checkChild(action, fate, what);
        };
        if (fate == Fate.KEPT && !erased.contains(action.child())) {
          assertThat(possible).as("the outcomes that fit the effects of %s", what).isNotEmpty();
          if (notes != null && move.inspects()) {
            assertThat(notes.outcomes().get(action.note())).as("the outcome of %s", what).isIn(possible);
          }
          assertThat(move.join() == Join.ALL && !move.catches() && action.declines())
              .as("awaitAll hides the refusal of %s", what).isFalse();
        }
      }
    }
  }

  /** Returns the outcomes that the step can have had if it is kept, as the next two methods do. */
  private List<String> checkTask(Action action, Fate fate, String what) {
    Work supply = new Work(action, false);
    Work undo = new Work(action, true);
    if (fate == Fate.UNDONE && provider.ofCluster().contains(supply)) {
      assertThat(provider.hasDone(undo)).as("the undo of %s", what).isTrue();
    }
    List<String> possible = new ArrayList<>();
    if (provider.ofCluster().contains(undo)) {
      assertThat(action.kind() != Kind.TASK || provider.hasDone(supply)).as("the effect of %s", what).isTrue();
    } else if (action.declines() || provider.hasDone(supply)) {
      possible.add(action.declines() ? Provider.DECLINED : MemberActor.DONE);
    }
    if (action.kind() == Kind.TASK_THAT_GIVES_UP && provider.hasDone(undo)) {
      possible.add(Step.GAVE_UP);
    }
    return possible;
  }

  private List<String> checkCall(Action action, Fate fate, String what) {
    List<String> found = journal.stream()
        .filter(each -> each.run().equals(action.round()) && each.step().equals(action.step()))
        .map(each -> each.undoes() ? "undo" : "do").toList();
    assertThat(String.join(" ", found)).as("the effects of %s", what).isIn(switch (fate) {
      case KEPT -> List.of("do");
      case UNDONE -> List.of("", "do undo");
      case LEFT -> List.of("", "do", "do undo");
    });
    return List.of(MemberActor.DONE);
  }

  private List<String> checkChild(Action action, Fate fate, String what) {
    Ended child = runs.get(action.child());
    if (child == null) {
      return List.of();
    }
    int due = child.result == null || fate == Fate.KEPT ? 0 : 1;
    assertThat(child.diary.revocations()).as("the undos of %s", what).isBetween(fate == Fate.LEFT ? 0 : due, due);
    Round last = child.diary.last();
    return child.result != null ? List.of(child.result.round()) : List.of(last.firstReason(), last.reason());
  }
}
