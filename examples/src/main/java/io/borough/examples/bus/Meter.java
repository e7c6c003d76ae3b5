package io.borough.examples.bus;

import io.borough.ServiceActor;
import io.borough.Shared;
import io.borough.Value;
import io.borough.error.HandlerException;

/** A meter that adds up what is consumed. */
public interface Meter {
  /** Adds an amount, and returns the total. */
  long note(long amount);

  @Shared
  long total();

  /** The actor of one meter. */
  final class Actor extends ServiceActor implements Meter {
    private final Value<Long> total = declareValue("total", Long.class, 0L);

    @Override
    public long note(long amount) {
      if (amount < 0) {
        throw new HandlerException(422, "NEGATIVE", "a meter does not run backwards");
      }
      return total.update(before -> before + amount);
    }

    @Override
    public long total() {
      return total.get();
    }
  }
}
