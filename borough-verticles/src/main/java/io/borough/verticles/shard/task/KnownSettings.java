package io.borough.verticles.shard.task;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.error.Failures;
import io.borough.impl.log.LogLimiter;
import io.borough.info.TaskLimits.Limits;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * This node's copy of the operators' settings. Whoever changes them has every live node read them. A node may miss
 * that, so it also reads them when a task needs a copy that has grown old. A node without tasks reads nothing by
 * itself. The last copy stays in force while reads fail.
 *
 * <p>No attempt begins without a copy if the ring says that there may be settings. Otherwise attempts wait for no read,
 * but the node still reads, because its ring may be old or an import may have brought settings.
 *
 * <p>Thread: the event loop. Bound: one read, so that no older result replaces a newer one.
 */
final class KnownSettings {
  private static final Logger LOG = EscapingLogger.of(KnownSettings.class);
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Supplier<Future<TaskSettings>> reader;
  private final BooleanSupplier mayExist;
  private final Ticker ticker;
  private final Runnable changed;
  private final LogLimiter warnings = new LogLimiter(1, Duration.ofMinutes(1));
  private TaskSettings known; // null before the first read
  private long dueNanos;
  private boolean reading;
  private boolean doubted; // no task has needed the copy for long, so attempts wait for the open read
  private Promise<Void> next; // of those who need a read that begins after the open one

  /**
   * Creates a copy that is not known yet.
   *
   * @param mayExist returns whether the ring says that there may be settings
   * @param changed called when attempts that have waited may be able to begin
   */
  KnownSettings(Supplier<Future<TaskSettings>> reader, BooleanSupplier mayExist,
      Ticker ticker, Runnable changed) {
    this.reader = reader;
    this.mayExist = mayExist;
    this.ticker = ticker;
    this.changed = changed;
    this.dueNanos = ticker.nanos();
  }

  /** Returns the setting of a stored name, or null while attempts wait for a read. Begins a read if one is due. */
  TaskSetting of(String name) {
    if (!reading && ticker.nanos() - dueNanos >= 0) {
      doubted = ticker.nanos() - dueNanos > FRESH_NANOS;
      read();
    }
    if ((known == null || doubted) && mayExist.getAsBoolean()) {
      return null;
    } else if (known == null) {
      return TaskSetting.NONE;
    }
    Limits limits = known.get(name).limits();
    return new TaskSetting(known.get(name).paused(), limits.rate(), limits.per().toMillis(), limits.running());
  }

  /** Completes when every change that was stored before this call is in force. */
  Future<Void> read() {
    next = next == null ? Promise.promise() : next;
    Future<Void> result = next.future();
    readIfWanted();
    return result;
  }

  private void readIfWanted() {
    if (reading || next == null) {
      return;
    }
    Promise<Void> waiting = next;
    next = null;
    reading = true;
    reader.get().recover(this::noneIfUnusable).onComplete(read -> {
      reading = false;
      dueNanos = ticker.nanos() + (read.succeeded() ? FRESH_NANOS : RETRY_NANOS);
      if (doubted || read.succeeded() && !read.result().equals(known)) {
        doubted = false;
        known = read.succeeded() ? read.result() : known;
        changed.run();
      }
      if (read.failed() && mayExist.getAsBoolean() && warnings.allows()) {
        LOG.warn("The operators' settings for tasks cannot be read, so {}: {}",
            known == null ? "this node begins no attempt" : "the last ones stay in force",
            Failures.messageOf(read.cause()));
      }
      waiting.handle(read.mapEmpty());
      readIfWanted();
    });
  }

  /** No retry would help with an entry that somebody else has written, or with a tiny {@code maxKeyBytes}. */
  private Future<TaskSettings> noneIfUnusable(Throwable cause) {
    ErrorCode code = Failures.of(cause).code();
    if (code != ErrorCode.INVALID_ARGUMENT && code != ErrorCode.KEY_TOO_LARGE) {
      return Future.failedFuture(cause);
    }
    if (warnings.allows()) {
      LOG.warn("No setting of an operator applies to tasks: {}", Failures.messageOf(cause));
    }
    return Future.succeededFuture(TaskSettings.NONE);
  }
}
