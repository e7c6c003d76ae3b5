package io.borough.examples.delivery;

import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.examples.delivery.Delivery.Parcel;
import io.borough.examples.delivery.Delivery.Receipt;
import io.borough.workflows.Flow;
import io.borough.workflows.Signal;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;

/** Has a step of each kind, and can be deployed by {@code borough node}. */
public final class DeliveryActor extends WorkflowActor<Parcel, Receipt> implements Delivery {
  private static final Signal<String> SIGNATURE = Signal.of("signature", String.class);
  private static final WorkflowDeclaration<Parcel, Receipt> DELIVERY =
      WorkflowDeclaration.named(Parcel.class, Receipt.class, DeliveryActor::run).signals(SIGNATURE);

  /** Implements the tasks. */
  public record Van(Task task) implements Courier {
    @Override
    public Future<String> user() {
      return Future.succeededFuture(task.principal().name());
    }
  }

  /** Declares the workflow. */
  public DeliveryActor() {
    super(DELIVERY);
  }

  private static Receipt run(Flow flow, Parcel parcel) {
    String collecting = flow.callTask("collect", Courier.class, Courier::user).await();
    String storing = flow.call("store", Delivery.class, "delivery/depot", Delivery::user).await();
    flow.sleep("rest", Duration.ofMillis(1)).await();
    String carrying = flow.callTask("carry", Courier.class, Courier::user).await();
    String signature = flow.signal(SIGNATURE).await();
    String handing = flow.callTask("hand over", Courier.class, Courier::user).await();
    return new Receipt(parcel, signature, List.of(collecting, storing, carrying, handing));
  }

  @Override
  public Future<Void> start(Parcel parcel) {
    if (parcel != null && parcel.grams() < 1) {
      throw new HandlerException(400, "WEIGHTLESS", "a parcel has at least one gram");
    }
    return super.start(parcel);
  }

  @Override
  public Future<Void> sign(String signature) {
    return deliver(SIGNATURE, signature);
  }

  @Override
  public Future<String> user() {
    return Future.succeededFuture(turn().principal().name());
  }

  @Override
  public Future<Void> jam() {
    throw new IllegalStateException("planted");
  }
}
