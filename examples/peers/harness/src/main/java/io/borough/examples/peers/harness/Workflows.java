package io.borough.examples.peers.harness;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Runs of a durable workflow with three blocking steps, each of which takes the result of the step before. The steps
 * append the digits 1, 2 and 3 to the run's number, so the result shows their order.
 *
 * <p>Thread: any; futures complete on whichever the client uses.
 */
public interface Workflows {
  /** Begins the name of a run, which its number ends. */
  String PREFIX = "order/";
  /** Stands for the result of a run that has stored none. */
  long NO_RESULT = 0;

  /** Starts a run with a new number; completes with its result when that is durable. */
  CompletableFuture<Long> run(long number);

  /** Reads the results of runs from the system's storage, and waits for that. */
  List<Long> results(List<String> names) throws Exception;
}
