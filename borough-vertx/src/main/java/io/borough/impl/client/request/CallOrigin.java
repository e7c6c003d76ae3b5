package io.borough.impl.client.request;

import io.borough.Principal;
import io.borough.impl.command.WriteId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Supplier;

/**
 * The turn from which a request or a direct write is sent. It decides when the call may leave the node, and is told
 * what it waits for.
 *
 * <p>Thread: any.
 */
public interface CallOrigin {
  /** Returns on whose behalf the turn runs, or null. */
  Principal principal();

  /**
   * Completes on the caller's context when a call that may change data can be sent. Fails with an
   * {@code UnavailableException} when the call must not be sent.
   */
  Future<Void> awaitClearance(long timeoutMs);

  /** Notes a request that is open until its reply completes. */
  void requested(String partition, Buffer requestId, Future<?> reply);

  /**
   * Notes a direct write that is open until its reply completes.
   *
   * @param id returns the id of the write's last attempt, or null before the first
   */
  void wrote(String partition, Supplier<WriteId> id, Future<?> reply);
}
