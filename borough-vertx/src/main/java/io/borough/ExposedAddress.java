package io.borough;

import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** An address of the event bus at which a node or a client serves a pattern: see {@link Borough#expose}. */
public interface ExposedAddress {
  /** {@return the address on the event bus} */
  String address();

  /** {@return the pattern of the partitions that the address reaches} */
  String pattern();

  /**
   * Stops serving the address. Messages that have arrived get some seconds to finish. After that each request fails,
   * and each send is counted and logged as failed. Any thread; a second call does nothing more.
   *
   * @return completes when no message is open
   */
  Future<@Nullable Void> close();
}
