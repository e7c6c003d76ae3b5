package io.borough.verticles.simulation.loop;

import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/** What a seed chooses, by name. A choice depends on its name alone, so a new one changes no other. */
public record Choices(long seed) {
  /** Returns the random numbers of a name, from their beginning. */
  public Random of(String name) {
    long mixed = seed;
    for (char each : name.toCharArray()) {
      mixed = new SplittableRandom(mixed).nextLong() + each;
    }
    return new Random(new SplittableRandom(mixed).nextLong());
  }

  /** Returns true for a share of the seeds, between 0 and 1. */
  public boolean isOn(String name, double share) {
    return of(name).nextDouble() < share;
  }

  /** Returns one of some values. One that is listed twice is twice as likely. */
  public <T> T oneOf(String name, List<T> values) {
    return values.get(of(name).nextInt(values.size()));
  }
}
