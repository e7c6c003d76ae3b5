package io.borough.verticles.handler;

import io.borough.impl.command.GeneratedId;
import io.vertx.core.buffer.Buffer;
import java.util.UUID;

/**
 * Tells whether the first attempt of a request may have been overtaken by its retry, so that its turn must search for a
 * stored reply. Sessions share slots by a hash, which only causes needless searches. Memory suffices, because an
 * attempt that was sent to the leader of another term searches in any case.
 *
 * <p>Thread: the dispatcher's event loop.
 */
final class SeenRetries {
  private final long[] highest = new long[16_384]; // the highest number that a session of the slot has repeated

  void add(Buffer requestId) {
    GeneratedId id = numbered(requestId);
    highest[slotOf(id)] = Math.max(highest[slotOf(id)], id.sequence());
  }

  boolean mayContain(Buffer requestId) {
    GeneratedId id = numbered(requestId);
    return id.sequence() <= highest[slotOf(id)];
  }

  /** An id without a session counts as the first of a session of its own. */
  private static GeneratedId numbered(Buffer requestId) {
    GeneratedId id = GeneratedId.of(requestId);
    return id != null ? id : new GeneratedId(new UUID(0, requestId.hashCode()), 1);
  }

  private int slotOf(GeneratedId id) {
    return Math.floorMod(id.session().hashCode(), highest.length);
  }
}
