package io.borough.workflows;

import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.HandlerException;
import io.borough.impl.recording.RecordingWarnings;
import io.borough.testing.UnitTest;
import io.borough.workflows.UndoableStep.Undo;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An undo that takes its step's result may do nothing, in named runs and in inferred ones. */
@UnitTest
class ConditionalUndoTest {
  interface Till {
    String charge(String person);

    void refund(String receipt);
  }

  private static BiFunction<Flow, String, String> charging(Undo<Till, String> undo) {
    return (flow, _) -> {
      for (String person : List.of("ann", "bob", "cat")) {
        flow.callBlockingTask(person, Till.class, till -> till.charge(person)).undo(undo).await();
      }
      return flow.signal(RunInMemory.NOTE).await();
    };
  }

  private static void refundIfPaid(Till till, String receipt) {
    if (!receipt.equals("declined")) {
      till.refund(receipt);
    }
  }

  private static RunInMemory charged(boolean isNamed, Undo<Till, String> undo, String... results) {
    RunInMemory memory = RunInMemory.of(isNamed, charging(undo));
    List.of(results).forEach(result -> memory.succeed(memory.underWay.getFirst(), result));
    return memory;
  }

  private static void finishTasks(RunInMemory memory) {
    while (memory.underWay.stream().anyMatch(StepRow::hasEffect)) {
      memory.succeed(memory.underWay.stream().filter(StepRow::hasEffect).findFirst().orElseThrow());
    }
  }

  private static List<String> refunds(RunInMemory memory) {
    return memory.begun.stream().filter(step -> step.row().undoes != 0 && step.call() != null)
        .map(step -> step.call().arguments().toString()).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyWhatWasPaidIsRefundedAndNothingIsDoubted(boolean isNamed) {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Runnable unwatch = RecordingWarnings.watch(warnings::add);
    try {
      RunInMemory memory = charged(isNamed, ConditionalUndoTest::refundIfPaid, "declined", "paid", "declined");
      memory.load(charging(ConditionalUndoTest::refundIfPaid));
      assertThat(memory.run.check()).isNull();
      memory.cancel();
      finishTasks(memory);

      assertThat(memory.state()).isEqualTo(CANCELLED);
      assertThat(refunds(memory)).containsExactly("[\"paid\"]");
      assertThat(warnings).noneMatch(warning -> warning.contains("Till.charge"));
    } finally {
      unwatch.run();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunThatFailsOnADeclinedChargeEndsWithoutARefund(boolean isNamed) {
    RunInMemory memory = RunInMemory.of(isNamed, (flow, _) -> {
      String receipt = flow.callBlockingTask("pay", Till.class, till -> till.charge("ann")).undo((till, charge) -> {
        if (!charge.equals("declined")) {
          till.refund(charge);
        }
      }).await();
      throw new HandlerException(402, "DECLINED", receipt);
    });
    memory.succeed(memory.underWay.getFirst(), "declined");

    assertThat(memory.state()).isEqualTo(FAILED);
    assertThat(refunds(memory)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLaterReleaseChangesNeitherDecision(boolean isNamed) {
    RunInMemory memory = charged(isNamed, ConditionalUndoTest::refundIfPaid, "declined", "paid", "declined");
    memory.load(charging((till, receipt) -> {
      if (receipt.equals("declined")) {
        till.refund(receipt);
      }
    }));
    memory.cancel();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(refunds(memory)).containsExactly("[\"paid\"]");
  }

  /** Release 14 takes a function without a call for one that throws, so both leave the same entries. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRunThatRelease14HasBlockedEndsAfterARetry(boolean isNamed) {
    RunInMemory memory = charged(isNamed, (till, receipt) -> {
      if (receipt.equals("declined")) {
        throw new IllegalStateException("no call");
      }
      till.refund(receipt);
    }, "declined", "paid", "declined");
    memory.cancel();
    finishTasks(memory);
    assertThat(memory.state()).isEqualTo(BLOCKED);

    memory.load(charging(ConditionalUndoTest::refundIfPaid));
    memory.retrySteps();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(refunds(memory)).containsExactly("[\"paid\"]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOpenRunOfRelease14DecidesWhenItIsUndone(boolean isNamed) {
    RunInMemory memory = charged(isNamed, ConditionalUndoTest::refundIfPaid, "declined", "paid", "paid too");
    memory.cancel();
    JsonObject first = memory.entries.get(":steps/0001").toJsonObject().put("undoable", true);
    first.remove("nothingToUndo");
    memory.entries.put(":steps/0001", Buffer.buffer(first.encode()));
    memory.load(charging(ConditionalUndoTest::refundIfPaid));
    assertThat(memory.run.check()).isNull();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(refunds(memory)).containsExactly("[\"paid too\"]", "[\"paid\"]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUndoThatCanNeverMakeACallBlocksItsRun(boolean isNamed) {
    List<BiFunction<Flow, String, Step<?>>> mistakes = List.of(
        (flow, input) -> {
          Undo<Till, String> kept = (till, receipt) -> receipt.concat(input);
          return flow.callBlockingTask("pay", Till.class, till -> till.charge("ann")).undo(kept);
        },
        (flow, input) -> flow.callBlockingTask("pay", Till.class, till -> till.charge("ann"))
            .undo((till, receipt) -> receipt.concat(input)),
        (flow, _) -> flow.callBlockingTask("pay", Till.class, till -> till.charge("ann")).undo(till -> { }));
    for (BiFunction<Flow, String, Step<?>> mistake : mistakes) {
      RunInMemory memory = RunInMemory.of(isNamed, (flow, input) -> {
        mistake.apply(flow, input).await();
        return flow.signal(RunInMemory.NOTE).await();
      });
      memory.succeed(memory.underWay.getFirst());
      memory.cancel();

      assertThat(memory.state()).isEqualTo(BLOCKED);
    }
  }
}
