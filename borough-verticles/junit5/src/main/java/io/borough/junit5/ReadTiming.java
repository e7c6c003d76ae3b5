package io.borough.junit5;

import io.borough.impl.async.CallerContext;
import io.borough.verticles.actor.data.ReadableData;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes the reads of one call early or late. Its first run reads from the disk, so every read is late. A further run
 * gets the same values at once for the keys that the first has written, and for a random half of the others.
 *
 * <p>Thread: any.
 */
final class ReadTiming {
  private static final int EARLY_IN_A_ROW = 63; // a loop of completed futures fills the stack

  private final Map<Buffer, Optional<Buffer>> early = new ConcurrentHashMap<>();
  private final Vertx vertx;

  ReadTiming(Vertx vertx) {
    this.vertx = vertx;
  }

  /** Returns the reads of the first run. */
  ReadableData.StoredReads recording() {
    return (keys, store) -> {
      List<Buffer> asked = keys.stream().map(Buffer::copy).toList();
      return late(store.get().map(values -> {
        for (int i = 0; i < asked.size(); i++) {
          early.put(asked.get(i), Optional.ofNullable(values.get(i)).map(Buffer::copy));
        }
        return values;
      }));
    };
  }

  /** Returns reads that are all late. */
  ReadableData.StoredReads allLate() {
    return (keys, store) -> late(store.get());
  }

  /** Chooses the keys that are read early, after the first run. */
  void choose(Outcome first, Random random) {
    Set<Buffer> written = first.writtenKeys();
    early.keySet().removeIf(key -> !written.contains(key) && random.nextBoolean());
  }

  boolean hasEarlyReads() {
    return !early.isEmpty();
  }

  /** Returns the reads of a further run. */
  ReadableData.StoredReads mixed() {
    AtomicInteger reads = new AtomicInteger();
    return (keys, store) -> !early.keySet().containsAll(keys) || reads.incrementAndGet() % (EARLY_IN_A_ROW + 1) == 0
        ? late(store.get())
        : CallerContext.succeeded(vertx,
            keys.stream().map(key -> early.get(key).map(Buffer::copy).orElse(null)).toList());
  }

  private <T> Future<T> late(Future<T> read) {
    return CallerContext.later(CallerContext.of(vertx), read);
  }
}
