package io.borough.examples.peers.pekko;

import io.borough.examples.peers.harness.Database;
import io.borough.examples.peers.harness.Driver;
import java.util.List;

/** The driver of Pekko. */
public final class PekkoDriver {
  private PekkoDriver() {}

  /**
   * Runs it.
   *
   * @param arguments host:port of all servers, separated by commas; the database's JDBC URL; its number of standbys
   */
  public static void main(String[] arguments) {
    Driver.serve(() -> new PekkoCounters(
        List.of(arguments[0].split(",")), new Journal(new Database(arguments[1], Integer.parseInt(arguments[2])))));
  }
}
