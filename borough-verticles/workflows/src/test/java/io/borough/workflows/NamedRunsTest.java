package io.borough.workflows;

import static io.borough.workflows.RunInMemory.NOTE;
import static io.borough.workflows.RunInMemory.named;
import static io.borough.workflows.WorkflowState.BLOCKED;
import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.RUNNING;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.HandlerException;
import io.borough.testing.UnitTest;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A step is its name, and a run is undone from what it has stored. */
@UnitTest
class NamedRunsTest {
  private static final BiFunction<Flow, String, String> BROKEN = (flow, input) -> {
    throw new IllegalStateException("a faulty release");
  };

  interface Bank {
    Future<String> pay(String person, int cents);

    Future<Void> refund(String receipt);
  }

  private static Step<String> pay(Flow flow, String person) {
    return flow.callTask("pay-" + person, Bank.class, bank -> bank.pay(person, 5)).undo(Bank::refund);
  }

  private static WorkflowDeclaration<String, String> payroll(String... persons) {
    return named((flow, input) -> {
      Map<String, String> receipts = new TreeMap<>();
      for (String person : persons) {
        receipts.put(person, pay(flow, person).await());
      }
      flow.signal(NOTE).await();
      return receipts.toString();
    });
  }

  private static List<String> calls(RunInMemory memory) {
    return memory.begun.stream().filter(step -> step.call() != null)
        .map(step -> step.call().method() + step.call().arguments()).toList();
  }

  private static void succeed(RunInMemory memory, int steps) {
    for (int i = 0; i < steps; i++) {
      memory.succeed(memory.underWay.get(0));
    }
  }

  private static void finishTasks(RunInMemory memory) {
    while (memory.underWay.stream().anyMatch(StepRow::hasEffect)) {
      memory.succeed(memory.underWay.stream().filter(StepRow::hasEffect).findFirst().orElseThrow());
    }
  }

  @Test
  void aFinishedLoopInAnotherOrderGivesEachStepItsOwnOutcome() {
    RunInMemory memory = new RunInMemory(payroll("ann", "bob", "cat"));
    succeed(memory, 3);

    memory.load(payroll("cat", "ann", "bob"));
    memory.signal("go");

    assertThat(memory.written.result).isEqualTo("{ann=pay-ann, bob=pay-bob, cat=pay-cat}");
    assertThat(calls(memory)).hasSize(3);
  }

  @Test
  void aLoopThatMissesAStoredStepBeginsNothingAndIsUndoneByACancellation() {
    RunInMemory memory = new RunInMemory(payroll("ann", "bob", "cat"));
    succeed(memory, 1);

    memory.load(payroll("bob", "cat", "ann"));
    succeed(memory, 1);
    assertThat(memory.run.row.blockedBy.reason()).isEqualTo("CHANGED_CODE");
    memory.cancel();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(calls(memory))
        .containsExactly("pay[\"ann\",5]", "pay[\"bob\",5]", "refund[\"pay-bob\"]", "refund[\"pay-ann\"]");
  }

  @Test
  void aRunIsUndoneWithoutItsMethodAndWithoutItsVersion() {
    RunInMemory memory = new RunInMemory(payroll("ann", "bob"));
    succeed(memory, 2);

    memory.load(named(BROKEN).versions(2));
    assertThat(memory.run.check().reason()).isEqualTo("UNKNOWN_VERSION");
    memory.cancel();
    assertThat(memory.run.check()).isNull();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(calls(memory)).endsWith("refund[\"pay-bob\"]", "refund[\"pay-ann\"]");
  }

  @Test
  void anUndoWhoseResultCameUnderOtherCodeHoldsUpNoOtherAndBeginsAtARetry() {
    RunInMemory memory = new RunInMemory(payroll("ann", "bob"));
    succeed(memory, 1);
    memory.run.row.parent = new RunRow.Parent("parent/1", 1, 1);
    memory.entries.put(RunRow.KEY, memory.run.toBuffer());
    memory.load(named(BROKEN));
    succeed(memory, 1);

    memory.cancel();
    finishTasks(memory);
    assertThat(memory.run.row.reported).as("its parent takes it for undone").isFalse();
    assertThat(calls(memory)).endsWith("pay[\"bob\",5]", "refund[\"pay-ann\"]");
    assertThat(memory.run.row.blockedBy).extracting(WorkflowFailure::reason, WorkflowFailure::step)
        .containsExactly("UNDO_REFUSED", "pay-bob#undo");

    memory.load(payroll("ann", "bob"));
    memory.retrySteps();
    assertThat(memory.run.open()).extracting(step -> step.method).containsExactly("Bank.refund");
    finishTasks(memory);
    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(calls(memory)).endsWith("refund[\"pay-ann\"]", "refund[\"pay-bob\"]");
  }

  @Test
  void aStepThatGivesUpIsUndoneWithTheRandomValueThatItHasSent() {
    AtomicInteger chance = new AtomicInteger();
    RunInMemory memory = new RunInMemory(named((flow, input) -> {
      String reference = "r" + chance.incrementAndGet();
      return flow.callTask("pay", Bank.class, bank -> bank.pay(reference, 5)).giveUpAfter(Duration.ofHours(1))
          .undo(bank -> bank.refund(reference)).await();
    }));

    memory.load(named(BROKEN));
    memory.cancel();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(calls(memory)).containsExactly("pay[\"r1\",5]", "refund[\"r1\"]");
  }

  @Test
  void anUncertainStepThatTheMethodNoLongerReachesIsSettledAndUndone() {
    RunInMemory memory = new RunInMemory(named((flow, input) ->
        flow.callTask("pay", Bank.class, bank -> bank.pay("ann", 5)).undo(bank -> bank.refund("ann")).await()));
    memory.underWay.clear();
    memory.load(named(BROKEN));
    StepRow payment = memory.run.step(1);
    memory.run.checkedUp(List.of(payment), payment.began);
    memory.cancel();

    memory.run.settle(Settlement.succeeded("receipt").outcome.toBuffer(payment), payment.began);
    memory.retry();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(calls(memory)).endsWith("refund[\"ann\"]");
  }

  @Test
  void anUndoThatAReleaseHasAddedRuns() {
    RunInMemory memory = new RunInMemory(named((flow, input) -> {
      flow.callTask("pay-ann", Bank.class, bank -> bank.pay("ann", 5)).await();
      return flow.signal(NOTE).await();
    }));
    succeed(memory, 1);

    memory.load(payroll("ann"));
    memory.cancel();

    assertThat(calls(memory)).endsWith("refund[\"pay-ann\"]");
  }

  @Test
  void aTaskThatMayGiveUpDoesNotBeginWithAnUndoThatNeedsItsResult() {
    RunInMemory memory = new RunInMemory(named((flow, input) -> flow
        .callTask("pay", Bank.class, bank -> bank.pay("ann", 5))
        .giveUpAfter(Duration.ofHours(1)).undo(Bank::refund).await()));

    assertThat(memory.run.row.blockedBy.message()).contains("its undo must not take one");
    assertThat(memory.begun).isEmpty();
  }

  @Test
  void nothingBeforeACommitIsUndone() {
    RunInMemory memory = new RunInMemory(named((flow, input) -> {
      pay(flow, "ann").await();
      flow.commit("final");
      pay(flow, "bob").await();
      throw new HandlerException(409, "NO", "fails on purpose");
    }));

    finishTasks(memory);

    assertThat(calls(memory)).containsExactly("pay[\"ann\",5]", "pay[\"bob\",5]", "refund[\"pay-bob\"]");
  }

  @Test
  void aRepeatedNameBlocksBeforeAnyOfItsStepsBeginsAndShowsTheRemedy() {
    RunInMemory memory = new RunInMemory(named((flow, input) -> {
      List.of("ann", "bob").forEach(person -> flow.callTask("pay", Bank.class, bank -> bank.pay(person, 5)));
      return "paid";
    }));

    assertThat(memory.run.row.blockedBy.message()).contains("\"pay-\" + person.id()");
    assertThat(memory.begun).isEmpty();
  }

  @Test
  void aWaitMayRepeatItsOwnNameButNotThatOfATask() {
    RunInMemory memory = new RunInMemory(named((flow, input) -> {
      flow.sleep("rest", Duration.ofHours(1)).await();
      flow.sleep("rest", Duration.ofHours(1)).await();
      pay(flow, "ann").await();
      flow.sleep("pay-ann", Duration.ofHours(1)).await();
      return "rested";
    }));

    succeed(memory, 3);

    assertThat(memory.run.steps).extracting(step -> step.name).containsExactly("rest", "rest#2", "pay-ann");
    assertThat(memory.run.row.blockedBy.reason()).isEqualTo("FAULTY_CODE");
  }

  @Test
  void anotherCallUnderAStoredNameBlocksUntilTheStoredOneIsBack() {
    RunInMemory memory = new RunInMemory(payroll("ann"));
    succeed(memory, 1);

    memory.load(named((flow, input) -> flow.callTask("pay-ann", Bank.class, bank -> bank.pay("ann", 6)).await()));
    memory.signal("go");
    assertThat(memory.run.row.blockedBy.message()).contains("other arguments");
    memory.load(payroll("ann"));
    memory.retry();

    assertThat(memory.state()).isEqualTo(SUCCEEDED);
  }

  /** Otherwise Ann's approval would count for Bob. */
  @Test
  void aSignalKeepsItsPlaceAmongTheSteps() {
    Function<List<String>, WorkflowDeclaration<String, String>> approvals = persons -> named((flow, input) -> {
      persons.forEach(person -> {
        pay(flow, person).await();
        flow.signal(NOTE).await();
      });
      return "approved";
    });
    RunInMemory memory = new RunInMemory(approvals.apply(List.of("ann", "bob")));
    succeed(memory, 1);
    memory.signal("for ann");
    finishTasks(memory);

    memory.load(approvals.apply(List.of("bob", "ann")));
    memory.signal("for bob");

    assertThat(memory.state()).isEqualTo(BLOCKED);
  }

  @Test
  void aNameOfAnyLengthAndAnyCharactersHasAStoredForm() {
    String[] persons = {"x".repeat(60) + "1", "x".repeat(60) + "2", "room#7", "\u00e4".repeat(40), "a\nb"};
    RunInMemory memory = new RunInMemory(payroll(persons));
    succeed(memory, persons.length);
    memory.load(payroll(persons));

    assertThat(memory.run.check()).isNull();
    assertThat(memory.run.steps).extracting(step -> step.name).allMatch(StepRow::isValidName)
        .contains("pay-room~8edc92d8a504f63c5c8ba6c4");
  }

  @Test
  void theUndosOfManyLargeStepsAreAllStoredAndBounded() {
    String large = "x".repeat(60_000);
    RunInMemory memory = new RunInMemory(named((flow, input) -> {
      for (int i = 0; i < 30; i++) {
        flow.callTask("pay-" + i, Bank.class, bank -> bank.pay("ann", 5)).undo(bank -> bank.refund(large)).await();
      }
      return "paid";
    }));
    finishTasks(memory);
    assertThat(memory.run.row.blockedBy.reason()).isEqualTo("BOUND_PASSED");
    int paid = calls(memory).size();

    memory.load(named(BROKEN));
    memory.cancel();
    finishTasks(memory);

    assertThat(memory.state()).isEqualTo(CANCELLED);
    assertThat(calls(memory)).hasSize(2 * paid);
  }

  @Test
  void anInferredRunKeepsItsRules() {
    BiFunction<Flow, String, String> repeating = (flow, input) -> {
      List.of("ann", "bob").forEach(person -> flow.callTask("pay", Bank.class, bank -> bank.pay(person, 5)).await());
      return "paid";
    };
    RunInMemory memory = RunInMemory.inferred(repeating);

    memory.load(named(repeating));
    succeed(memory, 1);
    assertThat(memory.state()).isEqualTo(RUNNING);
    succeed(memory, 1);

    assertThat(memory.state()).isEqualTo(SUCCEEDED);
  }

  @Test
  void aRunIsStillNamedAfterTheReleaseOfLevel13HasWrittenIt() {
    RunInMemory memory = new RunInMemory(payroll("ann", "ann"));
    JsonObject row = memory.entries.get(RunRow.KEY).toJsonObject();
    row.fieldNames().retainAll(List.of("format", "id", "version", "state", "number", "started", "open", "level",
        "idsByPosition")); // the release drops the fields that it does not know
    memory.entries.put(RunRow.KEY, row.toBuffer());

    memory.load(payroll("ann", "ann"));
    succeed(memory, 1);

    assertThat(calls(memory)).containsExactly("pay[\"ann\",5]");
    assertThat(memory.run.row.blockedBy.message()).contains("two steps have the name pay-ann");
    assertThat(row.getBoolean("idsByPosition")).as("whether the release gives it ids by names").isTrue();
  }
}
