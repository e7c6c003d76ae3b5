package io.borough.examples.peers.harness;

import java.util.List;

/** Reads a number for each name from a system's storage, and waits for that. */
interface Stored {
  /** The most names that a check reads at once: a million would fill the driver's heap. */
  int MAX_NAMES = 10_000;

  List<Long> read(List<String> names) throws Exception;
}
