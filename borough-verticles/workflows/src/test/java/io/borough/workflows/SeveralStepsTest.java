package io.borough.workflows;

import static io.borough.workflows.RunInMemory.NOTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.HandlerException;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Races, joint awaits and giving up, without a node. */
@UnitTest
class SeveralStepsTest {
  private static final Duration DAY = Duration.ofDays(1);

  interface Provider {
    Future<String> perform(String what);
  }

  private static UndoableStep<Provider, String> task(Flow flow, String what) {
    return flow.callTask(what, Provider.class, provider -> provider.perform(what));
  }

  private static List<String> open(RunInMemory memory) {
    return memory.run.open().stream().map(step -> step.name).toList();
  }

  @Test
  void theWinnerStaysAfterItsRivalsHaveEndedAndALosersRefusalFailsNothing() {
    BiFunction<Flow, String, String> method = (flow, input) -> {
      String winner = flow.first("race", List.of(task(flow, "a"), task(flow, "b"), task(flow, "c"))).await();
      flow.commit("final");
      return task(flow, "won-" + winner).await();
    };
    RunInMemory memory = new RunInMemory(method);
    memory.load(method);
    memory.succeed(memory.run.step(2));
    memory.succeed(memory.run.step(1));
    memory.load(method);
    memory.refuse(memory.run.step(3));
    assertThat(open(memory)).containsExactly("won-b");
    memory.succeed(memory.run.open().get(0));
    assertThat(memory.state()).isEqualTo(WorkflowState.SUCCEEDED);
  }

  @Test
  void losingWaitsEndAndLeaveTheirSignalsToLaterWaits() {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      task(flow, "before").await();
      flow.first("race", flow.signal(NOTE), flow.signal(NOTE), flow.sleep("limit", DAY));
      return task(flow, flow.signal(NOTE).await()).await();
    });
    memory.signal("one");
    memory.signal("two");
    memory.succeed(memory.run.step(1));
    assertThat(open(memory)).containsExactly("two");
    assertThat(memory.begun).map(step -> step.row().name).doesNotContain("limit");
  }

  @Test
  void oneCatchHandlesTheRefusalsOfAllStepsThatWereAwaitedTogether() {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      try {
        flow.awaitAll(task(flow, "a"), task(flow, "b"));
        return "both";
      } catch (HandlerException refusal) {
        return task(flow, "otherwise").await();
      }
    });
    memory.refuse(memory.run.step(1));
    assertThat(open(memory)).containsExactly("b");
    memory.refuse(memory.run.step(2));
    assertThat(open(memory)).containsExactly("otherwise");
    memory.finish();
    assertThat(memory.state()).isEqualTo(WorkflowState.SUCCEEDED);
  }

  @Test
  void anInferredRunLeavesOutAnUndoThatNeedsTheResultWhenItsStepGivesUp() {
    RunInMemory memory = RunInMemory.inferred((flow, input) ->
        task(flow, "pay").giveUpAfter(DAY).undo((provider, receipt) -> provider.perform(receipt)).await());
    memory.cancel();
    assertThat(memory.state()).isEqualTo(WorkflowState.CANCELLED);
    assertThat(memory.underWay).isEmpty();
  }

  @Test
  void whatCouldNeverEndOrBeReadBlocksTheRunAndSaysWhy() {
    assertFaulty("has no steps", flow -> flow.first("race"));
    assertFaulty("more than zero", flow -> task(flow, "pay").giveUpAfter(Duration.ZERO));
    assertFaulty("must be of class java.lang.String", flow -> flow.continueWith(7));
    assertFaulty("only a task can",
        flow -> flow.call("ask", Provider.class, "other", other -> other.perform("it")).giveUpAfter(DAY));
    assertFaulty("has lost", flow -> {
      Step<Void> limit = flow.sleep("limit", DAY);
      flow.first("race", flow.signal(NOTE), limit);
      flow.first("race", flow.signal(NOTE), limit);
    });
  }

  private static void assertFaulty(String message, Consumer<Flow> steps) {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      steps.accept(flow);
      return "done";
    });
    memory.signal("one");
    assertThat(memory.run.row.blockedBy.reason()).isEqualTo("FAULTY_CODE");
    assertThat(memory.run.row.blockedBy.message()).contains(message);
  }
}
