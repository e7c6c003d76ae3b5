package io.borough.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A run begins anew, as after a restore, and makes a payment for each signal. */
@UnitTest
class SignalledTaskIdsTest {
  private static final Run.Moment NOW = new Run.Moment(Instant.EPOCH, 1, RunRow.LEVEL_13, step -> { });
  private static final Signal<Approval> APPROVED = Signal.of("approved", Approval.class);

  record Approval(String person, long cents) {}

  interface Bank {
    Future<Void> pay(String account, long cents, String token);
  }

  /** Returns what the ids of the payments follow from. */
  private static List<String> causes(String token, UnaryOperator<String> accountOf, String... persons) {
    WorkflowDeclaration<String, Void> code = WorkflowDeclaration.of(String.class, Void.class, (flow, input) -> {
      while (true) {
        Approval approval = flow.signal(APPROVED).await();
        String account = accountOf.apply(approval.person());
        flow.task("pay", Bank.class, bank -> bank.pay(account, approval.cents(), token));
      }
    }).signals(APPROVED);
    Run<String, Void> run = new Run<>(code, () -> "payroll", Run.rowOfNew(code, "id", Instant.EPOCH), new TreeMap<>());
    run.row.level = RunRow.LEVEL_13;
    for (String person : persons) {
      run.signal(APPROVED.name(), Json.encodeToBuffer(new Approval(person, 100)));
      run.advance(NOW);
    }
    return run.steps.stream().filter(StepRow::hasEffect).map(step -> step.cause).toList();
  }

  @Test
  void theTaskForASignalKeepsItsIdWhateverItsOtherArgumentsAndItsPositionAre() {
    List<String> first = causes("old token", person -> person, "ann", "bob");

    assertThat(causes("new token", person -> person, "bob", "ann")).containsExactly(first.get(1), first.get(0));
  }

  @Test
  void theTasksForOtherSignalsAndForRepeatedOnesHaveOtherIds() {
    assertThat(causes("token", person -> person, "bob", "bob", "bob")).hasSize(3).doesNotHaveDuplicates()
        .doesNotContainAnyElementsOf(causes("token", person -> person, "ann"));
  }

  @Test
  void anEqualAmountDoesNotMakeTheTaskOfAnotherPersonTheSame() {
    assertThat(causes("token", person -> "account/" + person, "bob")).hasSize(1)
        .doesNotContainAnyElementsOf(causes("token", person -> "account/" + person, "ann"));
  }
}
