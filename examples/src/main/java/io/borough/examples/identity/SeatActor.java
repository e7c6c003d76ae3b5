package io.borough.examples.identity;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import io.vertx.core.Future;
import java.time.Duration;

/** Keeps the name of the user who holds a seat. */
public final class SeatActor extends ServiceActor implements Seat {
  private final Value<String> holder = declareValue("holder", String.class, "");

  // snippet: identity-actor
  @Override
  public Future<Void> hold() {
    if (!holder.get().isEmpty()) {
      throw new HandlerException(409, "HELD", "the seat is held");
    }
    holder.set(turn().principal().name());
    turn().setTimer("lapse", Duration.ofMinutes(10), Seat.class, Seat::lapse);
    return Future.succeededFuture();
  }
  // end

  @Override
  public Future<String> holder() {
    return Future.succeededFuture(holder.get());
  }

  @Override
  public Future<Void> lapse() {
    holder.delete();
    return Future.succeededFuture();
  }
}
