package io.borough.impl.memory;

import io.vertx.core.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Bytes that are reserved on an account until the first {@link #release}. Several paths may therefore each release the
 * reservation, and none needs to know its size. {@link ByteBudget.Account#tryReservation} returns one.
 *
 * <p>A reservation costs an allocation and has a fixed size. A holder on the path of every put or get, or one whose
 * bytes grow and shrink, reserves and releases on the account itself.
 *
 * <p>Thread: any.
 */
public final class Reservation {
  private final ByteBudget.Account account;
  private final long bytes;
  private final AtomicBoolean released = new AtomicBoolean();

  Reservation(ByteBudget.Account account, long bytes) {
    this.account = account;
    this.bytes = bytes;
  }

  /** Returns the bytes to the account. Further calls do nothing. */
  public void release() {
    if (released.compareAndSet(false, true)) {
      account.release(bytes);
    }
  }

  /**
   * Begins some work at once, and releases the reservation when the work succeeds, fails or throws.
   *
   * @return completes as the work does, after the release; fails with what the work throws
   */
  public <T> Future<T> releaseAfter(Supplier<Future<T>> work) {
    return Future.succeededFuture().compose(now -> work.get()).andThen(ended -> release());
  }
}
