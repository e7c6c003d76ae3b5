package io.borough.examples.peers.dbos;

import io.borough.examples.peers.harness.Database;
import io.borough.examples.peers.harness.Driver;

/** The driver of DBOS. */
public final class DbosDriver {
  private DbosDriver() {}

  /**
   * Runs it.
   *
   * @param arguments the database's JDBC URL; its number of standbys
   */
  public static void main(String[] arguments) {
    Driver.serve(() -> new DbosWorkflows(new Database(arguments[0], Integer.parseInt(arguments[1]))));
  }
}
