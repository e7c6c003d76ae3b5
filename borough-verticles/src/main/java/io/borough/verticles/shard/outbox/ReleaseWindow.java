package io.borough.verticles.shard.outbox;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Bounds the bytes of the delayed messages that a shard's leader releases for senders at once. Their writes are small,
 * so one entry may have all of them, and every replica holds the released messages in its heap.
 *
 * <p>Thread: the event loop. Bound: each open turn has at most one waiting write.
 */
final class ReleaseWindow {
  /** The bytes of one write's messages, and those of the open writes at which further ones wait. */
  static final int MAX_BYTES = 1 << 20;

  private final Queue<Promise<Void>> waiting = new ArrayDeque<>();
  private long openBytes;
  private boolean admitting; // so that writes which end at once do not fill the stack

  /** Begins a write when the open ones leave room. */
  Future<?> run(long bytes, Supplier<Future<?>> write) {
    Promise<Void> room = Promise.promise();
    waiting.add(room);
    Future<?> written = room.future().compose(now -> {
      Future<?> begun = write.get();
      openBytes += bytes;
      return begun.andThen(done -> {
        openBytes -= bytes;
        admit();
      });
    });
    admit();
    return written;
  }

  private void admit() {
    if (!admitting) {
      admitting = true;
      while (openBytes < MAX_BYTES && !waiting.isEmpty()) {
        waiting.remove().complete();
      }
      admitting = false;
    }
  }
}
