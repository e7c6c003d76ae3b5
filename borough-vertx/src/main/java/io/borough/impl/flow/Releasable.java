package io.borough.impl.flow;

import io.vertx.core.streams.ReadStream;

/** A stream of Borough's that holds something, or has a writer, until it ends. See {@link Sources}. */
public interface Releasable {
  /**
   * Frees what the stream holds, and tells its writer, because nobody reads on. The stream may never have had a
   * handler, and may have ended. Thread: any.
   */
  void release(Throwable cause);

  /** Returns whether an application may use the stream again after a failed call that has read nothing of it. */
  default boolean isReusable() {
    return false;
  }

  /** Returns the stream of which this one passes on each element, or null. */
  default ReadStream<?> wrapped() {
    return null;
  }
}
