package io.borough.examples.peers.runner;

import io.borough.examples.peers.harness.Counters;

/**
 * A system of the report. Those with equal setups share their processes.
 *
 * @param counterPrefix begins the names of its counters
 */
record Contender(String name, Setup setup, String counterPrefix) {
  /** Returns whether it can be measured with a row. Pekko's services are typed, and so lack {@code persistAsync}. */
  boolean supports(Row row) {
    return setup.supports(row) && !(row.work().needsServices() && counterPrefix.equals(Counters.ASYNC));
  }
}
