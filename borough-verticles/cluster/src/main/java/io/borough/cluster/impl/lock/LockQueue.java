package io.borough.cluster.impl.lock;

import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.error.UnknownOutcomeException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Those who hold or await one lock through one shared data. The queue has one attempt in flight for all its waiters,
 * and the first of them gets the lock.
 *
 * <p>While the lock is held elsewhere, the queue follows the feed of its partition, and makes an attempt as soon as the
 * entry is removed. It also reads the entry once a second, because a feed may be refused or lag. A waiter whose time
 * has ended gets a last attempt, so that a short wait does not fail for a free lock. Thread: the {@link LockLoop}.
 */
final class LockQueue {
  /** 100,000: far more than one lock serves within a usual wait. */
  static final int MAX_WAITERS = 100_000;

  private static final long POLL_MS = 1_000;

  private final LockLoop loop;
  private final Partition partition;
  private final String description;
  private final Duration lease;
  private final Set<Waiter> waiters = new LinkedHashSet<>();
  private final Set<Waiter> overdue = new LinkedHashSet<>(); // the waiters whose time has ended
  private final Promise<Void> drained = Promise.promise();
  private HeldLock held;
  private boolean writing; // an attempt or a release is in flight
  private boolean maybeFree = true; // whether an attempt is worth its write
  private long takenRevision; // the lock was held at this revision, so earlier removals are no news
  private long freedRevision; // of the last removal that the feed has delivered
  private ChangeStream feed;
  private long poll = -1;

  private static final class Waiter {
    private final Promise<HeldLock> promise = Promise.promise();
    private BooleanSupplier abandoned;
    private long waitMs;
    private long timer = -1;
  }

  /** Creates a queue; the description names the lock in failures. */
  LockQueue(LockLoop loop, Partition partition, String description, Duration lease) {
    this.loop = loop;
    this.partition = partition;
    this.description = description;
    this.lease = lease;
  }

  /** Completes when nobody holds or awaits the lock, and no write is in flight. The queue is not used after that. */
  Future<Void> drained() {
    return drained.future();
  }

  /**
   * Adds a waiter. It leaves with {@code STOPPED} when {@code withdrawn} completes, which may be null, and with null
   * when it is {@code abandoned} at its turn.
   */
  Future<HeldLock> add(long waitMs, Future<?> withdrawn, BooleanSupplier abandoned) {
    if (waiters.size() >= MAX_WAITERS) {
      dropAbandoned();
    }
    if (waiters.size() >= MAX_WAITERS) {
      return Future.failedFuture(ErrorCode.OVERLOADED.failure(MAX_WAITERS + " callers wait for " + description));
    }
    Waiter waiter = new Waiter();
    waiter.waitMs = waitMs;
    waiter.abandoned = abandoned;
    waiters.add(waiter);
    if (waitMs == 0) {
      overdue.add(waiter);
    } else if (waitMs < Locks.FOR_EVER_MS) {
      waiter.timer = loop.after(waitMs, () -> {
        overdue.add(waiter);
        advance();
      });
    }
    if (withdrawn != null) {
      withdrawn.onComplete(now -> loop.call(() -> {
        fail(List.of(waiter), cancelled(description));
        advance();
        return Future.succeededFuture();
      }));
    }
    advance();
    return waiter.promise.future();
  }

  static BoroughException cancelled(String description) {
    return ErrorCode.STOPPED.failure("the wait for " + description + " was cancelled");
  }

  /** Removes the abandoned waiters before the first one that still waits. */
  private void dropAbandoned() {
    for (Waiter gone : waiters.stream().takeWhile(waiter -> waiter.abandoned.getAsBoolean()).toList()) {
      remove(gone);
      gone.promise.complete();
    }
  }

  /** Takes note that the holder is gone; the next attempt follows the removal of its entry. */
  void vacate(Future<Void> removal) {
    held = null;
    maybeFree = true;
    advanceAfter(removal);
  }

  /** Fails the waiters, and takes the lock from its holder. */
  void close(Throwable cause) {
    fail(List.copyOf(waiters), cause);
    if (held != null) {
      held.revoke();
    }
    advance();
  }

  private void advanceAfter(Future<?> write) {
    writing = true;
    write.onComplete(ended -> {
      writing = false;
      advance();
    });
  }

  private void advance() {
    if (writing) {
      return;
    }
    if (held != null) {
      if (held.isHeld()) { // otherwise its release or its loss is about to be handled
        timeOut(List.copyOf(overdue));
      }
    } else if (!waiters.isEmpty() && (maybeFree || freedRevision > takenRevision || !overdue.isEmpty())) {
      advanceAfter(attempt());
    } else if (!waiters.isEmpty() && poll == -1) {
      watch();
    }
    if (waiters.isEmpty()) {
      unwatch();
      if (held == null && !writing) {
        drained.tryComplete();
      }
    }
  }

  private Future<Void> attempt() {
    maybeFree = false;
    takenRevision = Math.max(takenRevision, freedRevision);
    List<Waiter> last = List.copyOf(overdue);
    Claim claim = new Claim(partition, lease, loop.newId());
    long sentMs = loop.nowMs();
    return claim.write().compose(token -> grant(claim, token, sentMs), cause -> {
      if (Claim.has(cause, ErrorCode.REVISION_MISMATCH)) {
        takenRevision = Math.max(takenRevision, ((RejectedException) cause).currentRevision().orElse(0));
        timeOut(last);
      } else {
        boolean lasting = cause instanceof RejectedException || Claim.has(cause, ErrorCode.STOPPED);
        fail(List.copyOf(lasting ? waiters : overdue), cause);
      }
      return cause instanceof UnknownOutcomeException ? claim.remove() : Future.succeededFuture();
    });
  }

  private Future<Void> grant(Claim claim, long token, long sentMs) {
    takenRevision = token;
    dropAbandoned();
    long tookMs = loop.nowMs() - sentMs;
    if (waiters.isEmpty() || tookMs >= HeldLock.validMs(lease.toMillis())) {
      fail(List.copyOf(overdue),
          ErrorCode.UNAVAILABLE.failure("taking " + description + " took " + tookMs + " ms, and used up its lease"));
      maybeFree = true;
      return claim.remove();
    }
    held = new HeldLock(loop, this, claim, token, lease.toMillis());
    held.extend(sentMs);
    Waiter first = waiters.iterator().next();
    remove(first);
    first.promise.complete(held);
    return Future.succeededFuture();
  }

  private void watch() {
    poll = loop.after(POLL_MS, () -> {
      poll = -1;
      if (held == null) {
        look();
      }
      advance();
    });
    if (feed == null) {
      feed = partition.changes(new ChangeOptions().setValues(false));
      feed.started().onSuccess(started -> look()); // for a removal between the attempt and the feed's start
      feed.exceptionHandler(cause -> feed = null).handler(this::changed); // the next poll opens another
    }
  }

  private void changed(Change change) {
    if (change.kind() == Change.Kind.PUT) {
      takenRevision = Math.max(takenRevision, change.revision());
    } else {
      freedRevision = Math.max(freedRevision, change.revision());
      advance();
    }
  }

  /** Reads the entry. A read that fails leads to an attempt too, which tells the waiters of a lasting failure. */
  private void look() {
    partition.get(Claim.KEY).onComplete(read -> {
      if (read.result() == null) {
        maybeFree = true;
        advance();
      }
    });
  }

  private void unwatch() {
    loop.cancel(poll);
    poll = -1;
    if (feed != null) {
      feed.close();
      feed = null;
    }
  }

  private void timeOut(List<Waiter> late) {
    late.forEach(waiter -> fail(List.of(waiter),
        ErrorCode.UNAVAILABLE.failure(description + " is still held after a wait of " + waiter.waitMs + " ms")));
  }

  private void fail(List<Waiter> failing, Throwable cause) {
    failing.stream().filter(this::remove).forEach(waiter -> waiter.promise.fail(cause));
  }

  private boolean remove(Waiter waiter) {
    loop.cancel(waiter.timer);
    overdue.remove(waiter);
    return waiters.remove(waiter);
  }
}
