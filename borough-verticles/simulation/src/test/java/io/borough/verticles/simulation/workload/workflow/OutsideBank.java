package io.borough.verticles.simulation.workload.workflow;

import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.workflow.Order.Trouble;
import io.borough.workflows.Settlement;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** A bank outside the cluster, which no fault or restore touches. It removes duplicates by the task's id alone. */
final class OutsideBank {
  static final String DECLINED = "DECLINED";
  static final String VOID = "VOID";

  private final Users users;
  private final LongSupplier ticks;
  private final Map<String, String> idsByStep = new HashMap<>();
  private final Map<String, String> stepsById = new HashMap<>();
  private final Set<String> booked = new HashSet<>(); // ids
  private final Set<String> voided = new HashSet<>();
  private final List<Effect> journal = new ArrayList<>();
  private long cents;

  /** The tasks of a checkout. */
  interface Payments {
    /** Returns the task's id as the receipt. The token, which may be null, does not tell what is charged. */
    Future<String> charge(String run, Order order, String token);

    Future<Void> refund(String run, Order order, String receipt);
  }

  OutsideBank(Users users, LongSupplier ticks) {
    this.users = users;
    this.ticks = ticks;
  }

  Payments attempt(Vertx vertx, Task task) {
    return new Payments() {
      @Override
      public Future<String> charge(String run, Order order, String token) {
        return serve(vertx, task, run, order, false).map(task.id());
      }

      @Override
      public Future<Void> refund(String run, Order order, String receipt) {
        require(receipt.equals(receiptOf(run)), task + " has the receipt of another charge");
        return serve(vertx, task, run, order, true);
      }
    };
  }

  private Future<Void> serve(Vertx vertx, Task task, String run, Order order, boolean refunds) {
    identify(task.id(), run, refunds);
    Trouble trouble = refunds ? order.refund() : order.charge();
    Future<Void> arrival = order.bankMs() == 0 ? users.perhapsLater(Future.succeededFuture())
        : vertx.timer(order.bankMs());
    return arrival.compose(arrived -> {
      if (trouble == Trouble.UNREACHABLE) {
        return Future.failedFuture("the bank is unreachable");
      } else if (trouble == Trouble.DECLINED || voided.contains(task.id())) {
        return Future.failedFuture(new HandlerException(402, trouble == Trouble.DECLINED ? DECLINED : VOID, "no"));
      }
      book(task.id(), run, order, refunds);
      return trouble == Trouble.ALL_REPLIES_LOST || trouble == Trouble.FIRST_REPLY_LOST && task.attempt() == 1
          ? Future.failedFuture("the bank's reply is lost") : Future.succeededFuture();
    });
  }

  /**
   * Does what a person does about a task whose effect is unknown. A refund is completed. A charge that is not booked is
   * made void, because a deposed leader's attempt may still arrive. So the answer for an id never changes.
   */
  Settlement inquire(String id, String run, Order order, boolean refunds) {
    identify(id, run, refunds);
    if (refunds) {
      book(id, run, order, true);
      return Settlement.succeeded(null);
    } else if (booked.contains(id)) {
      return Settlement.succeeded(id);
    }
    voided.add(id);
    return Settlement.refused(new HandlerException(402, VOID, "the charge has not arrived"));
  }

  /** Requires that steps and ids correspond one to one, also across a restore. */
  private void identify(String id, String run, boolean refunds) {
    String step = (refunds ? "the refund of " : "the charge of ") + run;
    require(idsByStep.computeIfAbsent(step, first -> id).equals(id), step + " has a second id, " + id);
    require(stepsById.computeIfAbsent(id, first -> step).equals(step), step + " has the id of " + stepsById.get(id));
  }

  private void book(String id, String run, Order order, boolean refunds) {
    if (booked.add(id)) {
      cents += refunds ? -order.cents() : order.cents();
      journal.add(new Effect(ticks.getAsLong(), run, order.number(), Effect.PAY, refunds));
    }
  }

  /** Fails the run from a task, whose own failure would only be retried. */
  private void require(boolean holds, String otherwise) {
    if (!holds) {
      users.cluster().world().fail(new AssertionError(otherwise));
    }
  }

  /** Returns the receipt of a run's charge, or null when none is booked. */
  String receiptOf(String run) {
    String id = idsByStep.get("the charge of " + run);
    return booked.contains(id) ? id : null;
  }

  List<Effect> journal() {
    return journal;
  }

  long cents() {
    return cents;
  }
}
