package io.borough.cluster.impl.lock;

import io.borough.Borough;
import io.borough.cluster.impl.CallWarnings;
import io.borough.cluster.impl.ClockAndIds;
import io.borough.cluster.impl.PartitionNames;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.Json;
import io.vertx.core.shareddata.Lock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The locks of one shared data. A lock is an expiring entry in a partition of its own ({@link Claim}), and its token is
 * the revision of the write that took it. Each lock that is held or awaited here has a {@link LockQueue}.
 *
 * <p>Thread: any; the fields belong to the {@link LockLoop}.
 */
public final class Locks {
  /** A wait of a hundred years or more has no end. */
  static final long FOR_EVER_MS = Duration.ofDays(36_500).toMillis();

  private final LockLoop loop;
  private final Borough borough;
  private final PartitionNames names;
  private final Duration lease;
  private final Map<String, LockQueue> queues = new HashMap<>(); // by partition
  private final CallWarnings log = new CallWarnings();
  private boolean closed;

  /** Creates the locks of a namespace; does no I/O. */
  public Locks(Vertx vertx, Borough borough, PartitionNames names, Duration lease, ClockAndIds given) {
    this.loop = new LockLoop(vertx, given);
    this.borough = borough;
    this.names = names;
    this.lease = lease;
  }

  Duration lease() {
    return lease;
  }

  /**
   * Does what {@link io.borough.cluster.BoroughSharedData#fencedLock(String, Duration, Future)} says.
   *
   * @param type that of the caller's future, which must not be a derived one: it would hide the caller's timeout
   * @param giveUp may be null
   */
  public <T extends Lock> Future<T> acquire(Class<T> type, String name, Duration wait, Future<?> giveUp) {
    if (wait == null || wait.isNegative()) {
      return Future.failedFuture(ErrorCode.INVALID_ARGUMENT.failure(
          "the wait for the lock " + Json.encode(name) + " is " + wait + ", not 0 or more"));
    }
    boolean endless = wait.compareTo(Duration.ofMillis(FOR_EVER_MS)) >= 0;
    long waitMs = endless ? FOR_EVER_MS : wait.plusNanos(999_999).toMillis();
    LockWait<T> result = new LockWait<>();
    queue(result, type, name, waitMs, giveUp == null ? Promise.promise().future() : giveUp);
    return result;
  }

  /** A caller whose turn passes while it does not listen queues again when it does, for the rest of its wait. */
  private <T extends Lock> void queue(LockWait<T> result, Class<T> type, String name, long waitMs, Future<?> giveUp) {
    long sinceMs = loop.nowMs();
    acquire("lock", name, waitMs, result.whileOpen(giveUp), result::isAbandoned).compose(lock -> {
      if (lock != null && !giveUp.isComplete()
          && result.offer(type.cast(lock.handOut(() -> warnOfDropped(name))))) {
        return Future.succeededFuture();
      } else if (lock != null) {
        lock.release();
      }
      if (giveUp.isComplete()) {
        return Future.failedFuture(LockQueue.cancelled("the lock " + Json.encode(name)));
      }
      result.whenWanted(() -> queue(result, type, name, Math.max(0, waitMs - (loop.nowMs() - sinceMs)), giveUp));
      return Future.succeededFuture();
    }).onFailure(cause -> result.tryFail(Failures.metIn("the lock " + Json.encode(name), Failures.of(cause))));
  }

  private void warnOfDropped(String name) {
    log.warn("Nobody can release the lock " + Json.encode(name), "until its shared data is closed: the application has"
        + " no reference to it. Has it stopped waiting by a timeout on a derived future, or ended without a release?");
  }

  /** Waits for the lock of a kind and a name, as {@link LockQueue#add} does. */
  Future<HeldLock> acquire(String kind, String name, long waitMs, Future<?> withdrawn, BooleanSupplier abandoned) {
    return loop.call(
        () -> closed ? Future.failedFuture(stopped()) : queueOf(kind, name).add(waitMs, withdrawn, abandoned));
  }

  private LockQueue queueOf(String kind, String name) {
    return queues.computeIfAbsent(names.of(kind, name), partition -> {
      LockQueue queue =
          new LockQueue(loop, borough.partition(partition), "the " + kind + " " + Json.encode(name), lease);
      queue.drained().onComplete(drained -> queues.remove(partition));
      return queue;
    });
  }

  /** Fails the waiters and releases the locks. Never fails: a lock that cannot be released ends with its lease. */
  public Future<Void> close() {
    return loop.call(() -> {
      closed = true;
      List<LockQueue> open = List.copyOf(queues.values());
      open.forEach(queue -> queue.close(stopped()));
      return Future.join(open.stream().map(LockQueue::drained).toList()).<Void>mapEmpty();
    }).otherwiseEmpty();
  }

  static BoroughException stopped() {
    return ErrorCode.STOPPED.failure("the shared data is closed");
  }
}
