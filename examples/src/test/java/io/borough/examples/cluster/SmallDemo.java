package io.borough.examples.cluster;

import java.time.Duration;

/** The demo's process for a test: a small scale, and a killed node starts again after a second. */
final class SmallDemo {
  private SmallDemo() {}

  public static void main(String[] arguments) {
    Main.run(Scale.SMALL, Duration.ofSeconds(1));
  }
}
