package io.borough.workflows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.impl.recording.RecordingWarnings;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Logic in the function of a step or an undo blocks the run until the code is corrected. */
@UnitTest
class StepFunctionsTest {
  interface Bank {
    String pay();

    Boolean isOpen();

    boolean payBack(String receipt);

    Future<String> find();

    Future<Void> reverse(String id);
  }

  private static String payAndDecide(Flow flow, String input) {
    return flow.callBlockingTask("pay", Bank.class, bank -> {
      String receipt = bank.pay();
      return "declined".equals(receipt) ? "unpaid" : receipt;
    }).undo(bank -> bank.reverse("ann")).await();
  }

  private static String pay(Flow flow, String input) {
    return flow.callBlockingTask("pay", Bank.class, Bank::pay).undo(bank -> bank.reverse("ann")).await();
  }

  private static void assertBlocked(RunInMemory memory) {
    assertEquals(WorkflowState.BLOCKED, memory.state());
    String message = memory.run.row.blockedBy.message();
    assertTrue(message.contains("after a step's await()"), message);
  }

  private static List<String> methods(RunInMemory memory) {
    return memory.begun.stream().map(step -> step.call().method()).toList();
  }

  @Test
  void theMethodCannotTakeARefusedFunctionForAFailedStep() {
    RunInMemory memory = new RunInMemory((flow, input) -> {
      try {
        return payAndDecide(flow, input);
      } catch (RuntimeException e) {
        return "declined";
      }
    });

    assertBlocked(memory);
    assertEquals(List.of(), methods(memory));
  }

  @Test
  void anOpenRunWaitsForCorrectedCodeAndDoesNotPayAgain() {
    RunInMemory memory = new RunInMemory(StepFunctionsTest::pay);
    memory.load(StepFunctionsTest::payAndDecide);
    memory.finish();
    assertBlocked(memory);

    memory.load(StepFunctionsTest::pay);
    memory.retry();

    assertEquals(WorkflowState.SUCCEEDED, memory.state());
    assertEquals(List.of("pay"), methods(memory));
  }

  @Test
  void aStepThatComparesWithTrueGivesFalseForNull() {
    List<Boolean> seen = new ArrayList<>();
    for (String result : List.of("true", "false", "null")) {
      RunInMemory memory = new RunInMemory((flow, input) -> {
        seen.add(flow.callBlockingTask("open", Bank.class, bank -> Boolean.TRUE.equals(bank.isOpen())).await());
        return "done";
      });
      assertEquals(List.of("isOpen"), methods(memory));
      memory.succeedWithJson(memory.underWay.get(0), Buffer.buffer(result));
      assertEquals(WorkflowState.SUCCEEDED, memory.state());
    }
    assertEquals(List.of(true, false, false), seen);
  }

  // The replay's own catch lies around the undo's function, and is read with it.
  @Test
  void anUndoMayUseItsStepsOutcomeWithoutAWarning() {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Runnable unwatch = RecordingWarnings.watch(warnings::add);
    try {
      RunInMemory memory = new RunInMemory((flow, input) -> flow.callBlockingTask("pay", Bank.class, Bank::pay)
          .undo((bank, receipt) -> bank.payBack(receipt == null ? "" : receipt.trim())).await());
      memory.cancel();
      memory.succeed(memory.underWay.get(0));

      assertEquals(List.of("pay", "payBack"), methods(memory));
      assertEquals(List.of(), warnings.stream().filter(each -> each.contains("Bank.payBack")).toList());
    } finally {
      unwatch.run();
    }
  }

  @Test
  void anInferredRunsUndoWithASequenceOfCallsWaitsForCorrectedCode() {
    RunInMemory memory = RunInMemory.inferred((flow, input) -> flow.callBlockingTask("pay", Bank.class, Bank::pay)
        .undo(bank -> bank.find().compose(bank::reverse)).await());
    memory.cancel();
    memory.finish();
    assertBlocked(memory);

    memory.load(StepFunctionsTest::pay);
    memory.retry();
    memory.finish();

    assertEquals(WorkflowState.CANCELLED, memory.state());
    assertEquals(List.of("pay", "reverse"), methods(memory));
  }
}
