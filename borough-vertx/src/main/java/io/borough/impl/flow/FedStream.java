package io.borough.impl.flow;

import io.vertx.core.streams.ReadStream;

/**
 * A stream that the application may feed from other streams, as it does a channel or a publisher. While such a stream
 * is a turn's reply, the scans that the turn has begun to read stay open.
 */
public interface FedStream {
  /** Returns the fed stream that a stream is or wraps, or null. */
  static FedStream originOf(ReadStream<?> stream) {
    return stream instanceof FedStream fed ? fed.origin() : null;
  }

  /** Returns this stream or, for a wrapper, the fed stream behind it; null when it wraps another kind. */
  default FedStream origin() {
    return this;
  }
}
