package io.borough.examples.peers.harness;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A system of keys and values. Thread: any; futures complete on whichever the client uses. */
public interface Store extends Client {
  /** Writes a value; completes when the system acknowledges it. */
  CompletableFuture<?> put(byte[] key, byte[] value);

  /** Reads the last value that was acknowledged; null when there is none. */
  CompletableFuture<byte[]> get(byte[] key);

  /**
   * Reads a value and writes the next one, unless another client has written meanwhile.
   *
   * @param key one that has a value
   * @return completes with whether the next value was written
   */
  CompletableFuture<Boolean> update(byte[] key, UnaryOperator<byte[]> next);

  /**
   * Returns a view that keeps each key in one of so many partitions, chosen by the key's last four bytes. A system
   * without partitions returns itself. The view is not closed.
   */
  default Store spread(int partitions) {
    return this;
  }
}
