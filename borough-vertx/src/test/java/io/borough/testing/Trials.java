package io.borough.testing;

import java.util.Random;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Repeats a test with random values. Each try has another seed, which follows from that of the build.
 *
 * <p>A failure names the seed of its try; {@code -Dborough.seed=} with that number runs this try alone.
 */
public final class Trials {
  private Trials() {
  }

  /** Runs the test so many times. */
  public static void run(int tries, ThrowingConsumer<Values> test) {
    Long only = Long.getLong(Seeds.OF_TEST);
    if (only != null) {
      attempt(only, test);
      return;
    }
    Random seeds = new Random(Seeds.forTest());
    for (int i = 0; i < tries; i++) {
      attempt(seeds.nextLong(), test);
    }
  }

  private static void attempt(long seed, ThrowingConsumer<Values> test) {
    try {
      test.accept(new Values(seed));
    } catch (Throwable failure) {
      throw new AssertionError("-D" + Seeds.OF_TEST + "=" + seed + " repeats it: " + failure, failure);
    }
  }
}
