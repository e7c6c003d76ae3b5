package io.borough.examples.peers.runner;

/**
 * A system of the report. Those with equal setups share their processes.
 *
 * @param counterPrefix begins the names of its counters
 */
record Contender(String name, Setup setup, String counterPrefix) {}
