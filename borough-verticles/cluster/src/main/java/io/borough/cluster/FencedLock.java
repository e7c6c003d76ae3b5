package io.borough.cluster;

import io.vertx.core.Future;
import io.vertx.core.shareddata.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A lock that its shared data renews until it is released, and that is freed a lease after its holder has fallen
 * silent. So a holder that is paused can lose the lock without knowing it: send the {@link #token()} with each write,
 * and refuse old tokens by {@link Fences}.
 *
 * <p>Thread: any. Futures complete on the caller's context.
 */
public interface FencedLock extends Lock {
  /** {@return 1 or more, and greater than the token of every previous holder of this lock} */
  long token();

  /** {@return false from the moment at which the lock is released or lost, also when {@link #lost()} is late} */
  boolean isHeld();

  /**
   * Tells when the holder must stop its work: when a renewal finds that the lock is gone, when nine tenths of the lease
   * have passed since the last successful renewal was sent, or when the shared data is closed.
   *
   * @return never fails, and never completes if the lock is released first
   */
  Future<@Nullable Void> lost();

  /**
   * Releases the lock. Releasing it again, or after it was lost, is no error and never frees another holder's lock.
   *
   * @return completes when others can take the lock. Fails as a write does; the lock is then freed when its lease ends
   */
  Future<@Nullable Void> unlock();

  /** Calls {@link #unlock()}, and does not wait for it. */
  @Override
  default void release() {
    unlock();
  }
}
