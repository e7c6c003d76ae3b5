package io.borough.verticles.release;

import io.borough.Task;
import io.borough.options.TaskOptions;
import io.borough.verticles.cli.node.PreparedNode;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.util.List;

/** A workflow that pays one person after the other. All its classes but the named actors run on the release too. */
@SuppressWarnings("deprecation") // WorkflowDeclaration.of
public interface Payroll extends Workflow<Payroll.Staff, Void> {
  /** Begins the line that the bank logs for each attempt, before the transfer and the task's id. */
  String TRANSFER = "transfer ";
  /** The bank's replies for this person are lost. */
  String UNANSWERED = "una";
  Signal<Boolean> NEXT = Signal.of("next", Boolean.class);

  /** Lets the run go on after a payment. */
  Future<Void> next();

  /** The input. */
  record Staff(List<String> persons) {}

  /** The tasks. */
  interface Bank {
    Future<Void> pay(String person);

    Future<Void> reclaim(String person);
  }

  /** What all versions of the application share. */
  abstract class Actor extends WorkflowActor<Staff, Void> implements Payroll {
    Actor(WorkflowDeclaration<Staff, Void> declaration) {
      super(declaration.signals(NEXT));
    }

    static Void run(Flow flow, Staff staff) {
      for (String person : staff.persons()) {
        flow.task("pay-" + person, Bank.class, bank -> bank.pay(person)).undo(bank -> bank.reclaim(person)).await();
        flow.signal(NEXT).await();
      }
      return null;
    }

    @Override
    public Future<Void> next() {
      return deliver(NEXT, true);
    }
  }

  /** The application on the release. */
  final class Former extends Actor {
    public Former() {
      super(WorkflowDeclaration.of(Staff.class, Void.class, Actor::run));
    }
  }

  /** The application on this build. */
  final class Named extends Actor {
    public Named() {
      super(WorkflowDeclaration.named(Staff.class, Void.class, Actor::run));
    }
  }

  /** The application on this build, if it has added a version. */
  final class NamedVersion extends Actor {
    public NamedVersion() {
      super(WorkflowDeclaration.named(Staff.class, Void.class, Actor::run).versions(1, 2));
    }
  }

  /** A node that has the bank. */
  record Node(Task task) implements Bank {
    public static void main(String[] arguments) {
      PreparedNode.run(node -> node.tasks(Bank.class, Node::new, new TaskOptions().setMaxAttempts(1)), arguments);
    }

    @Override
    public Future<Void> pay(String person) {
      System.err.println(TRANSFER + "+" + person + " " + task.id());
      return person.equals(UNANSWERED) ? Future.failedFuture("the reply is lost") : Future.succeededFuture();
    }

    @Override
    public Future<Void> reclaim(String person) {
      System.err.println(TRANSFER + "-" + person + " " + task.id());
      return Future.succeededFuture();
    }
  }
}
