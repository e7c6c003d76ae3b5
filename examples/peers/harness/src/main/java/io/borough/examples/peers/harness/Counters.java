package io.borough.examples.peers.harness;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Durable counters, each an actor on a server. Thread: any; futures complete on whichever the client uses. */
public interface Counters extends Client {
  /** Begins the name of an ordinary counter, which a number ends. */
  String ORDINARY = "count/";
  /** Begins the name of a counter that is asked to take its next request while its last write is on its way. */
  String ASYNC = "async/";

  /** Adds one to a counter; completes with its new value when that is durable. */
  CompletableFuture<Long> increment(String name);

  /** Reads counters from the system's storage and not from its actors, and waits for that. An unused counter is 0. */
  List<Long> stored(List<String> names) throws Exception;
}
