package io.borough.verticles.cli;

import io.borough.verticles.bench.ThreadCounter;

/** The main class of the nodes of {@code borough bench --counts}: the command, beside a {@link ThreadCounter}. */
public final class CountedNode {
  private CountedNode() {}

  public static void main(String[] arguments) {
    ThreadCounter.serve(System.in, System.out);
    BoroughCommand.main(arguments);
  }
}
