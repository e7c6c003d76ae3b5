package io.borough.verticles.simulation.workload.workflow;

import io.borough.Shared;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowState;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;

/** The service of a {@link MemberActor}, which is a root or a child in one of the {@link Families}. */
interface Member extends Workflow<Member.Input, Member.Notes> {
  String PREFIX = "family/";

  /**
   * The input of a round.
   *
   * @param generations how many may follow below this run
   * @param before the notes of the round that has continued, or null
   * @param token of a named parent, or null
   */
  record Input(int generations, int furtherRounds, Notes before, String token) {}

  /** What the method has seen in a round: the results or reasons of steps, and the signals. */
  record Notes(String round, Map<String, String> outcomes, List<String> signals) {}

  /**
   * The last status of a round.
   *
   * @param signalsBefore how many the partition had accepted when the round began
   * @param firstReason that of the failure which a child may have reported before it was terminated
   */
  record Round(String id, Input input, int signalsBefore, WorkflowState state, String firstReason, String reason,
      String failedStep) {
    boolean wasTerminated() {
      return "TERMINATED".equals(reason) && failedStep == null;
    }
  }

  /** What the actor stores beside its run, and keeps over all rounds. */
  record Diary(List<Round> rounds, List<String> signals, int revocations) {
    Round last() {
      return rounds.get(rounds.size() - 1);
    }
  }

  Future<Void> tell(String signal);

  /** Is the undo of a child that has succeeded. */
  Future<Void> revoke();

  @Shared
  Future<Diary> diary();
}
