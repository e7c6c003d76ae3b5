package io.borough.cluster.impl.lock;

import io.borough.cluster.FencedLock;
import io.borough.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.ref.WeakReference;

/**
 * A lock from its acquisition until it is released or lost: renews it, and watches the end of its lease.
 *
 * <p>The shard counts the lease from when it logs a write, and ends it at most one percent early, whatever elections
 * and clocks do. The holder counts nine tenths of it from when it <em>sent</em> that write, and so gives up first.
 * Thread: the {@link LockLoop}, except for the methods of the interface.
 */
final class HeldLock implements FencedLock {
  private static final long RETRY_MS = 100;

  private final LockLoop loop;
  private final LockQueue queue;
  private final Claim claim;
  private final long token;
  private final long leaseMs;
  private final Promise<Void> lost = Promise.promise();
  private long validUntilMs; // guarded by this
  private boolean over; // guarded by this; once true, it stays
  private long renewal = -1;
  private long expiry = -1;
  private boolean ended;
  private Future<Void> removed;
  private volatile Watch watch; // null unless the application has the lock, and once it has dropped it

  /** What the application holds. The renewals refer to the lock itself, so that only this can become unreachable. */
  private record Handle(HeldLock lock) implements FencedLock {
    @Override
    public long token() {
      return lock.token();
    }

    @Override
    public boolean isHeld() {
      return lock.isHeld();
    }

    @Override
    public Future<Void> lost() {
      return lock.lost();
    }

    @Override
    public Future<Void> unlock() {
      return lock.unlock();
    }
  }

  private record Watch(WeakReference<Handle> handle, Runnable onDropped) {}

  HeldLock(LockLoop loop, LockQueue queue, Claim claim, long token, long leaseMs) {
    this.loop = loop;
    this.queue = queue;
    this.claim = claim;
    this.token = token;
    this.leaseMs = leaseMs;
  }

  /** Returns for how long a holder relies on a write, counted from its sending. */
  static long validMs(long leaseMs) {
    return leaseMs * 9 / 10;
  }

  /** Returns how long a holder may take to stop after a loss: what is left of the lease, less a margin. */
  static long stoppingMs(long leaseMs) {
    return leaseMs * 8 / 100;
  }

  /**
   * Returns the lock for the application. A dropped lock stays held, since a program may mean to keep it for its life.
   *
   * @param onDropped called once, at the first renewal after the garbage collector has found the result unreachable
   */
  FencedLock handOut(Runnable onDropped) {
    Handle handle = new Handle(this);
    watch = new Watch(new WeakReference<>(handle), onDropped);
    return handle;
  }

  /** Begins a lease, for a write that was sent at the given time and has succeeded. */
  void extend(long sentMs) {
    synchronized (this) {
      validUntilMs = sentMs + validMs(leaseMs);
    }
    long passedMs = loop.nowMs() - sentMs;
    loop.cancel(expiry);
    expiry = loop.after(validMs(leaseMs) - passedMs, this::lose);
    renewal = loop.after(validMs(leaseMs) / 3 - passedMs, this::renew);
  }

  private void renew() {
    if (!isHeld()) {
      return;
    }
    if (watch != null && watch.handle().refersTo(null)) {
      watch.onDropped().run();
      watch = null;
    }
    long sentMs = loop.nowMs();
    claim.write().onComplete(written -> {
      if (!isHeld()) {
        return; // released, or the expiry's timer is due
      }
      if (written.succeeded()) {
        extend(sentMs);
      } else if (Claim.has(written.cause(), ErrorCode.REVISION_MISMATCH)) {
        // A renewal with an unknown outcome may have changed the revision.
        claim.find().otherwise(true).onSuccess(own -> {
          if (own) {
            renewal = loop.after(RETRY_MS, this::renew);
          } else {
            lose();
          }
        });
      } else {
        renewal = loop.after(RETRY_MS, this::renew);
      }
    });
  }

  /** Tells the holder to stop. The entry stays for the rest of its lease, which is the holder's time to do so. */
  void lose() {
    if (end()) {
      lost.complete();
      queue.vacate(Future.succeededFuture());
    }
  }

  /** Stops the renewals, and deletes the entry. */
  Future<Void> giveBack() {
    if (removed == null) {
      removed = claim.remove();
      if (end()) {
        queue.vacate(removed);
      }
    }
    return removed;
  }

  /** Tells the holder to stop, and deletes the entry at once. */
  void revoke() {
    disown();
    lost.complete();
    giveBack();
  }

  private boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    disown();
    loop.cancel(renewal);
    loop.cancel(expiry);
    return true;
  }

  private synchronized void disown() {
    over = true;
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public synchronized boolean isHeld() {
    over |= loop.nowMs() >= validUntilMs;
    return !over;
  }

  @Override
  public Future<Void> lost() {
    return LockLoop.onCaller(lost.future());
  }

  @Override
  public Future<Void> unlock() {
    disown();
    return loop.call(this::giveBack);
  }
}
