package io.borough.examples.tickets;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestClock;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.InferredRow;
import io.borough.testing.NodeTest;
import io.borough.workflows.Flow;
import io.borough.workflows.ReplayReport;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Runs the steps of docs/operating/upgrading.md by which a workflow with open runs changes to named steps. */
@NodeTest
@BoroughTest(nodes = 1, strict = true, callSeconds = 60)
class ChangeToNamedTest {
  // snippet: change-to-named
  static final WorkflowDeclaration<Staff, Void> PAYROLL =
      WorkflowDeclaration.named(Staff.class, Void.class, ChangeToNamedTest::pay).versions(1, 2);

  static Void pay(Flow flow, Staff staff) {
    for (String person : staff.persons()) {
      String step = flow.version() == 1 ? "pay" : "pay-" + person; // version 1 has begun under of
      flow.callTask(step, Bank.class, bank -> bank.pay(person)).undo(bank -> bank.reclaim(person)).await();
      flow.sleep("pause", Duration.ofHours(1)).await();
    }
    return null;
  }
  // end

  private final List<String> transfers = new CopyOnWriteArrayList<>();

  record Staff(List<String> persons) {}

  interface Payroll extends Workflow<Staff, Void> {}

  public interface Bank {
    Future<Void> pay(String person);

    Future<Void> reclaim(String person);
  }

  private record RecordingBank(List<String> transfers) implements Bank {
    @Override
    public Future<Void> pay(String person) {
      transfers.add("+" + person);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> reclaim(String person) {
      transfers.add("-" + person);
      return Future.succeededFuture();
    }
  }

  private static final class PayrollActor extends WorkflowActor<Staff, Void> implements Payroll {
    private final boolean isFormer;

    PayrollActor(WorkflowDeclaration<Staff, Void> declaration) {
      super(declaration);
      this.isFormer = declaration != PAYROLL;
    }

    /** The former code stands for an application on an earlier release, and stores its runs as that release does. */
    @Override
    public Future<Void> start(Staff staff) {
      return isFormer ? InferredRow.IDS_BY_ARGUMENTS.start(this, turn(), staff) : super.start(staff);
    }
  }

  private static Void payAs(Flow flow, Staff staff, boolean namesPersons) {
    for (String person : staff.persons()) {
      flow.callTask(namesPersons ? "pay-" + person : "pay", Bank.class, bank -> bank.pay(person))
          .undo(bank -> bank.reclaim(person)).await();
      flow.sleep("pause", Duration.ofHours(1)).await();
    }
    return null;
  }

  private void roll(BoroughCluster cluster, WorkflowDeclaration<Staff, Void> code) {
    cluster.roll(node -> {
      node.tasks(Bank.class, task -> new RecordingBank(transfers), new TaskOptions());
      return node.deployService("payroll/*", Payroll.class, () -> new PayrollActor(code), new ActorOptions());
    });
  }

  private static Payroll start(Borough borough, String month, String... persons) {
    Payroll run = borough.service(Payroll.class, "payroll/" + month);
    run.start(new Staff(List.of(persons))).await();
    return run;
  }

  private static void passHours(BoroughCluster cluster, TestClock clock, int hours) {
    cluster.awaitDrained();
    for (int hour = 0; hour < hours; hour++) {
      clock.advance(Duration.ofHours(1));
      cluster.awaitDrained();
    }
  }

  @Test
  void openRunsThatRepeatANameEndOrAreUndoneBesideNamedRuns(Borough borough, BoroughCluster cluster, TestClock clock) {
    roll(cluster, WorkflowDeclaration.named(Staff.class, Void.class, (flow, staff) -> payAs(flow, staff, false)));
    Payroll open = start(borough, "may", "ann", "bob", "cat");
    Payroll cancelled = start(borough, "june", "dan", "eve", "fay");
    passHours(cluster, clock, 1);
    assertThat(transfers).containsExactlyInAnyOrder("+ann", "+bob", "+dan", "+eve");

    WorkflowDeclaration<Staff, Void> withoutVersion =
        WorkflowDeclaration.named(Staff.class, Void.class, (flow, staff) -> payAs(flow, staff, true));
    assertThat(Workflows.check(borough, "payroll/", withoutVersion).await().blocked()).isEqualTo(2);
    assertThat(Workflows.check(borough, "payroll/", PAYROLL).await()).isEqualTo(new ReplayReport(2, 0, Map.of()));

    roll(cluster, PAYROLL);
    cancelled.cancel().await();
    Payroll named = start(borough, "july", "gus", "hal");
    Payroll repeating = start(borough, "august", "ida", "ida");
    passHours(cluster, clock, 2);

    assertThat(open.status().await().state()).isEqualTo(WorkflowState.SUCCEEDED);
    assertThat(cancelled.status().await().state()).isEqualTo(WorkflowState.CANCELLED);
    assertThat(named.status().await().state()).isEqualTo(WorkflowState.SUCCEEDED);
    assertThat(repeating.status().await().blockedBy().message()).contains("two steps have the name pay-ida");
    repeating.cancel().await();
    cluster.awaitDrained();
    assertThat(cluster.takeFindings()).allSatisfy(finding -> assertThat(finding).contains("payroll/august"));
    assertThat(transfers).containsExactlyInAnyOrder("+ann", "+bob", "+cat", "+dan", "+eve", "-eve", "-dan", "+gus",
        "+hal", "+ida", "-ida");
  }
}
