package io.borough.examples.peers.harness;

import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** A system, as its client sees it. Thread: any; futures complete on whichever the client uses. */
public interface Store extends AutoCloseable {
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

  @Override
  void close();

  /** Connects to a system. */
  interface Opener {
    /** Opens it; may be called before the system serves, if its client waits for that by itself. */
    Store open() throws Exception;
  }
}
