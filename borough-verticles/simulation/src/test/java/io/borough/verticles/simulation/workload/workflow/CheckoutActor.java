package io.borough.verticles.simulation.workload.workflow;

import io.borough.error.HandlerException;
import io.borough.verticles.simulation.workload.workflow.Order.Item;
import io.borough.verticles.simulation.workload.workflow.OutsideBank.Payments;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.Step;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Reserves the items of an order, waits for its approval, pays, sleeps, commits and ships. It pays with a
 * token that follows from the time of the approval, which a restore changes.
 */
final class CheckoutActor extends WorkflowActor<Order, String> implements Checkout {
  static final String LAPSED = "LAPSED";
  static final String REJECTED = "REJECTED";
  private static final Signal<Boolean> APPROVAL = Signal.of("approval", Boolean.class);

  CheckoutActor(WorkflowDeclaration<Order, String> declaration) {
    super(declaration);
  }

  static WorkflowDeclaration<Order, String> declare() {
    return WorkflowDeclaration.named(Order.class, String.class, CheckoutActor::run).signals(APPROVAL);
  }

  private static String run(Flow flow, Order order) {
    IntFunction<Step<Void>> reserve = index -> reserve(flow, "reserve-" + index, order, index);
    IntStream.range(0, order.together()).mapToObj(reserve).toList().forEach(Step::await);
    IntStream.range(order.together(), order.items().size()).forEach(index -> reserve.apply(index).await());
    if (!flow.signal(APPROVAL, Duration.ofMillis(order.waitMs())).await()
        .orElseThrow(() -> new HandlerException(408, LAPSED, "nobody has decided"))) {
      throw new HandlerException(403, REJECTED, "the order is not approved");
    }
    String token = "token-" + flow.now().hashCode();
    String receipt = flow.callTask(Effect.PAY, Payments.class, bank -> bank.charge(flow.id(), order, token))
        .undo((bank, charged) -> bank.refund(flow.id(), order, charged)).await();
    flow.sleep("pack", Duration.ofMillis(order.sleepMs())).await();
    flow.commit("packed");
    flow.call(Effect.SHIP, Stock.class, order.items().get(0).stock(),
        stock -> stock.take(flow.id(), order.number(), Effect.SHIP, 0)).await();
    return receipt;
  }

  private static Step<Void> reserve(Flow flow, String name, Order order, int index) {
    Item item = order.items().get(index);
    String step = Effect.item(index);
    return flow.call(name, Stock.class, item.stock(),
            stock -> stock.take(flow.id(), order.number(), step, item.count()))
        .undo(stock -> stock.take(flow.id(), order.number(), step, -item.count()));
  }

  @Override
  public Future<Void> decide(boolean approved) {
    return deliver(APPROVAL, approved);
  }
}
