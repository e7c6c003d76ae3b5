package io.borough.verticles.shard.task;

import io.borough.Partition;
import io.borough.impl.error.Failures;
import io.borough.impl.log.LogLimiter;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Stores when the last attempt of a slow rate began, so that a restart of all nodes earns no attempt. Running nodes
 * know that time from each other, so tasks go on when the entry cannot be read or written. The entry {@code
 * attempt/NAME} is:
 *
 * <pre>
 * int8 version, int64 milliseconds since 1970
 * </pre>
 *
 * <p>Thread: the event loop.
 */
final class LastAttempts {
  private static final Logger LOG = EscapingLogger.of(LastAttempts.class);
  private static final byte VERSION = 1;

  private final Supplier<Partition> partition;
  private final LogLimiter warnings = new LogLimiter(1, Duration.ofMinutes(1));

  LastAttempts(Supplier<Partition> partition) {
    this.partition = partition;
  }

  /** Returns the time of a name's last attempt, or 0 when none is known. Never fails. */
  Future<Long> read(String name) {
    return partition.get().get(keyOf(name)).map(LastAttempts::timeOf).onFailure(cause -> warn(name, "read", cause))
        .otherwise(0L);
  }

  void write(String name, long timeMs) {
    partition.get().put(keyOf(name), Buffer.buffer().appendByte(VERSION).appendLong(timeMs))
        .onFailure(cause -> warn(name, "stored", cause));
  }

  private static long timeOf(Buffer stored) {
    if (stored != null && (stored.length() != 1 + Long.BYTES || stored.getByte(0) != VERSION)) {
      throw new IllegalArgumentException("its entry has an unknown format");
    }
    return stored == null ? 0 : stored.getLong(1);
  }

  private static Buffer keyOf(String name) {
    return Buffer.buffer("attempt/" + name);
  }

  private void warn(String name, String verb, Throwable cause) {
    if (warnings.allows()) {
      LOG.warn("The time of the last attempt of the tasks {} cannot be {}, so one attempt may begin early after a"
          + " restart of all nodes: {}", name, verb, Failures.messageOf(cause));
    }
  }
}
