package io.borough.examples.peers.harness;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** The operation that a loop repeats. */
interface Load {
  /** Seeds the choice of keys and values, so that every system gets the same. */
  int SEED = 11;

  /** Begins one operation, which may end at once; draws what it is about from the random number generator. */
  CompletableFuture<?> begin(SplittableRandom random);

  /** Begins one operation; a client that refuses it by throwing fails the future. */
  default CompletableFuture<?> tryBegin(SplittableRandom random) {
    try {
      return begin(random);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
