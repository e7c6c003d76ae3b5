package io.borough.impl.spi;

/**
 * A stream that the application may feed from other streams, as it does a channel or a publisher. While such a stream
 * is a turn's reply, the scans that the turn has begun to read stay open.
 */
public interface FedStream {
  /** Returns false for a wrapper of another kind of stream. */
  default boolean isFed() {
    return true;
  }
}
