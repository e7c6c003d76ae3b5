package io.borough.testing;

/**
 * The seeds of random tests. They are fixed, so that a build makes the same choices each time.
 *
 * <p>{@code -Dborough.test.seed} gives the whole build another seed, also the clusters of the test kit.
 * {@code -Dborough.seed} repeats one test with the seed that its failure has named.
 */
public final class Seeds {
  static final String OF_TEST = "borough.seed";
  private static final String OF_BUILD = "borough.test.seed";
  private static final long BUILD = Long.getLong(OF_BUILD, 1);

  static {
    System.out.println("The seed of the random tests: -D" + OF_BUILD + "=" + BUILD);
  }

  private Seeds() {
  }

  /** Returns whether {@code -Dborough.seed} asks for one seed alone. */
  public static boolean isRepetition() {
    return Long.getLong(OF_TEST) != null;
  }

  /** Returns the flag that gives a test the same seeds again. */
  static String asFlag() {
    return "-D" + (isRepetition() ? OF_TEST : OF_BUILD) + "=" + forTest();
  }

  /** Returns the seed for a test's random choices. */
  public static long forTest() {
    return Long.getLong(OF_TEST, BUILD);
  }
}
