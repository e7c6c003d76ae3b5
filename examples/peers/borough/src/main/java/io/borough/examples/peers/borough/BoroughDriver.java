package io.borough.examples.peers.borough;

import io.borough.examples.peers.harness.Driver;
import io.borough.options.Transport;
import java.util.List;
import java.util.Locale;

/** The driver of Borough. */
public final class BoroughDriver {
  private BoroughDriver() {}

  /**
   * Runs it.
   *
   * @param arguments the nodes' transport, and host:port of all nodes, separated by commas
   */
  public static void main(String[] arguments) {
    Driver.serve(() -> new BoroughClient(
        Transport.valueOf(arguments[0].toUpperCase(Locale.ROOT)), List.of(arguments[1].split(","))));
  }
}
