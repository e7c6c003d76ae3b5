package io.borough.examples.identity;

import io.borough.ServiceActor;
import io.borough.Value;
import io.borough.error.HandlerException;
import java.time.Duration;

/** Keeps the name of the user who holds a seat. */
public final class SeatActor extends ServiceActor implements Seat {
  private final Value<String> holder = declareValue("holder", String.class, "");

  // snippet: identity-actor
  @Override
  public void hold() {
    if (!holder.get().isEmpty()) {
      throw new HandlerException(409, "HELD", "the seat is held");
    }
    holder.set(turn().principal().name());
    turn().setTimer("lapse", Duration.ofMinutes(10), Seat.class, Seat::lapse);
  }
  // end

  @Override
  public String holder() {
    return holder.get();
  }

  @Override
  public void lapse() {
    holder.delete();
  }
}
