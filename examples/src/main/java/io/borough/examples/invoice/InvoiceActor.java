package io.borough.examples.invoice;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.TaskResult;
import io.borough.Value;
import io.vertx.core.Future;

/** Starts the task "charge", and stores what has come of it. */
public final class InvoiceActor extends ServiceActor implements Invoice {
  // snippet: task-actor
  private final Value<String> status = declareValue("status", String.class, "open");

  @Override
  public Future<Void> pay(long cents) {
    if (status.get().equals("open")) { // a second start would be another task, with another id
      status.set("paying");
      turn().startTask("payment", "charge", Payload.of(Long.toString(cents)));
    }
    return Future.succeededFuture();
  }

  @Override
  protected Future<Void> taskEnded(TaskResult result) {
    status.set(result.succeeded() ? "paid: " + result.payload().body() : "failed: " + result.failure().reason());
    return Future.succeededFuture();
  }
  // end

  /** Called by the node for each partition. */
  public InvoiceActor() {}

  @Override
  public Future<String> status() {
    return Future.succeededFuture(status.get());
  }
}
